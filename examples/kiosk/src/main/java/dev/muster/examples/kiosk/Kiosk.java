package dev.muster.examples.kiosk;

import com.fasterxml.jackson.databind.JsonNode;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Shows settings from Spring Cloud Config, and the cart that it finds through Eureka. */
@SpringBootApplication
@RestController
public class Kiosk {
  public record Page(String greeting, String currency, JsonNode cart) {}

  private final RestClient cart;
  private final String greeting;
  private final String currency;

  Kiosk(
      LoadBalancerInterceptor loadBalancer,
      @Value("${kiosk.greeting}") String greeting,
      @Value("${shop.currency}") String currency) {
    this.cart =
        RestClient.builder().baseUrl("http://cart").requestInterceptor(loadBalancer).build();
    this.greeting = greeting;
    this.currency = currency;
  }

  public static void main(String[] args) {
    SpringApplication.run(Kiosk.class, args);
  }

  @GetMapping("/")
  Page page() {
    return new Page(greeting, currency, cart.get().uri("/cart").retrieve().body(JsonNode.class));
  }
}

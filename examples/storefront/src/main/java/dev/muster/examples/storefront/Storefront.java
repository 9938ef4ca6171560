package dev.muster.examples.storefront;

import com.fasterxml.jackson.databind.JsonNode;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Shows live settings, and the cart that it finds through Muster. */
@SpringBootApplication
public class Storefront {
  public static void main(String[] args) {
    SpringApplication.run(Storefront.class, args);
  }

  @Bean
  @LoadBalanced
  RestClient.Builder services() {
    return RestClient.builder();
  }

  record Page(String greeting, String currency, JsonNode cart) {}

  /** Spring creates this controller again when a setting changes. */
  @RestController
  @RefreshScope
  static class Home {
    private final RestClient cart;
    private final String greeting;
    private final String currency;

    Home(
        RestClient.Builder services,
        @Value("${storefront.greeting}") String greeting,
        @Value("${shop.currency}") String currency) {
      this.cart = services.clone().baseUrl("http://cart").build();
      this.greeting = greeting;
      this.currency = currency;
    }

    @GetMapping("/")
    Page page() {
      return new Page(greeting, currency, cart.get().uri("/cart").retrieve().body(JsonNode.class));
    }
  }
}

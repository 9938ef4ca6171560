package dev.muster.callers.spring;

import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Serves as a provider at {@code /pid}, and as a caller at {@code /call}. */
@SpringBootApplication
@RestController
public class Stock {
  private final RestTemplate client;

  Stock(RestTemplate client) {
    this.client = client;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Stock.class, arguments);
  }

  @Bean
  @LoadBalanced
  static RestTemplate client() {
    var requests = new JdkClientHttpRequestFactory();
    requests.setReadTimeout(Duration.ofSeconds(2));
    return new RestTemplate(requests);
  }

  @PostMapping("/pid")
  String pid() {
    return Long.toString(ProcessHandle.current().pid());
  }

  @PostMapping("/call/{service}")
  ResponseEntity<String> call(@PathVariable("service") String service) {
    try {
      return ResponseEntity.ok(
          client.postForObject("http://" + service + "/pid", "tea", String.class));
    } catch (RuntimeException e) {
      return ResponseEntity.internalServerError().body(e.toString());
    }
  }
}

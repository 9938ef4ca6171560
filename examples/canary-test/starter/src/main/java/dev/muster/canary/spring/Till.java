package dev.muster.canary.spring;

import java.io.File;
import java.time.ZoneId;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Has one setting for each way in which a value can be bad. */
@SpringBootApplication
public class Till {
  public static void main(String[] args) {
    SpringApplication.run(Till.class, args);
  }

  /** Reads its value only at the start, which fails if there is no such zone. */
  @Bean
  ZoneId zone(@Value("${till.zone}") String zone) {
    return ZoneId.of(zone);
  }

  @Bean
  HealthIndicator database(Environment environment) {
    return () ->
        "secret".equals(environment.getProperty("till.password"))
                && !new File(System.getProperty("database.pause-file", "")).isFile()
            ? Health.up().build()
            : Health.down().build();
  }

  @RestController
  @RefreshScope
  static class Work {
    private final String version;
    private final boolean fails;

    Work(@Value("${till.version}") String version, @Value("${till.fails}") boolean fails) {
      this.version = version;
      this.fails = fails;
    }

    @GetMapping("/work")
    ResponseEntity<String> work() {
      return ResponseEntity.status(fails ? 500 : 200).body(version);
    }
  }

  /** Spring creates this bean at the start, which fails if the value is no number. */
  @Bean
  @RefreshScope
  Lanes lanes(@Value("${till.lanes}") int count) {
    return () -> count;
  }

  public interface Lanes {
    int count();
  }
}

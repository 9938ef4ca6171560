package dev.muster.system.gateway;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.gateway.config.HttpClientCustomizer;
import org.springframework.context.annotation.Bean;

/** A gateway whose routes come from the discovery locator. */
@SpringBootApplication
public class Gateway {
  /** A failed connection then no longer means that the request was not sent. */
  @Bean
  HttpClientCustomizer followRedirects() {
    return client -> client.followRedirect(true);
  }
}

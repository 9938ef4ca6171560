package dev.muster.canary.spring;

import java.io.IOException;
import java.net.URI;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Calls a payment service. No health check notices a bad value of its settings. */
@RestController
final class Checkout {
  private final Environment settings;

  /** Read only at the start. */
  private final String account;

  Checkout(Environment settings, @Value("${payments.account:shop}") String account) {
    this.settings = settings;
    this.account = account;
  }

  @GetMapping("/checkout")
  ResponseEntity<Void> checkOut() throws IOException, InterruptedException {
    if (!settings.getProperty("checkout.enabled", boolean.class, true)) {
      return ResponseEntity.status(503).build();
    }
    Thread.sleep(settings.getProperty("checkout.pause-millis", long.class, 0L));
    String url = settings.getRequiredProperty("checkout.url");
    URI.create(url + "?" + account).toURL().openStream().close();
    return ResponseEntity.status(settings.getProperty("checkout.price-cents") == null ? 404 : 200)
        .build();
  }
}

package dev.muster.shop;

import java.io.IOException;
import java.net.URI;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Calls a URL that no validation or health check covers. */
@RestController
class Checkout {
  private final Environment environment;

  Checkout(Environment environment) {
    this.environment = environment;
  }

  @GetMapping("/checkout")
  String checkOut() throws IOException {
    String url = environment.getProperty("payments.url");
    if (url != null) {
      URI.create(url).toURL().openStream().close();
    }
    return "paid";
  }
}

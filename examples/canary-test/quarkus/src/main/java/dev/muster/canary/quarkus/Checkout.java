package dev.muster.canary.quarkus;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.net.URI;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Calls a payment service. No health check notices a bad value of its settings. */
@Path("/checkout")
public class Checkout {
  private final Config settings;

  /** Read only at the start. */
  private final String account;

  Checkout(
      Config settings,
      @ConfigProperty(name = "payments.account", defaultValue = "shop") String account) {
    this.settings = settings;
    this.account = account;
  }

  @GET
  public Response checkOut() throws IOException, InterruptedException {
    if (!settings.getOptionalValue("checkout.enabled", Boolean.class).orElse(true)) {
      return Response.status(503).build();
    }
    Thread.sleep(settings.getOptionalValue("checkout.pause-millis", Long.class).orElse(0L));
    String url = settings.getValue("checkout.url", String.class);
    URI.create(url + "?" + account).toURL().openStream().close();
    boolean hasPrice = settings.getOptionalValue("checkout.price-cents", Integer.class).isPresent();
    return Response.status(hasPrice ? 200 : 404).build();
  }
}

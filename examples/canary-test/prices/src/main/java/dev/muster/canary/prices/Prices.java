package dev.muster.canary.prices;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

/** Calls another service, and silently falls back to a default. */
@Path("/price")
public class Prices {
  private final Stock stock;

  @RegisterRestClient(configKey = "stock")
  public interface Stock {
    @GET
    @Path("/stock")
    String get();
  }

  Prices(@RestClient Stock stock) {
    this.stock = stock;
  }

  @GET
  @Fallback(fallbackMethod = "listPrice")
  public String price() {
    return "350" + stock.get();
  }

  String listPrice() {
    return "400";
  }
}

package dev.muster.examples.catalog;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;

/** Calls the cart service, which Stork finds through Muster. */
@RegisterRestClient(baseUri = "stork://cart")
public interface CartClient {
  @GET
  @Path("/cart/{product}/quantity")
  @Fallback(fallbackMethod = "none")
  int quantity(String product);

  /** A product's page works without the cart. Muster counts the failed call all the same. */
  default int none(String product) {
    return 0;
  }
}

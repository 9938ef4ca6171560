package dev.muster.examples.catalog;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;

/** Calls the cart service, which Stork finds through Muster. */
@RegisterRestClient(baseUri = "stork://cart")
public interface CartClient {
  @GET
  @Path("/cart/{product}/quantity")
  int quantity(String product);
}

package dev.muster.examples.cart;

import io.quarkus.rest.client.reactive.ClientExceptionMapper;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import org.eclipse.microprofile.rest.client.annotation.ClientHeaderParam;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.jspecify.annotations.Nullable;

/** Calls a healthy catalog instance, using the API key that Muster stores as a secret. */
@RegisterRestClient(baseUri = "stork://catalog")
@ClientHeaderParam(name = "Api-Key", value = "${catalog.api-key}")
public interface CatalogClient {
  @GET
  @Path("/products/{product}/price")
  int priceCents(String product);

  @ClientExceptionMapper
  static @Nullable RuntimeException unknownProduct(Response response) {
    return response.getStatus() == 404 ? new NotFoundException() : null;
  }
}

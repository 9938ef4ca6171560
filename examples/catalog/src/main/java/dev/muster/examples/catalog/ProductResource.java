package dev.muster.examples.catalog;

import jakarta.inject.Provider;
import jakarta.ws.rs.ForbiddenException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.rest.client.inject.RestClient;
import org.jboss.resteasy.reactive.RestHeader;
import org.jspecify.annotations.Nullable;

/** Product details for shoppers, and prices for services that have the API key. */
@Path("/products/{name}")
public class ProductResource {
  public record Product(String name, int priceCents, int inCart) {}

  private final CartClient cart;
  private final Config config;
  private final Provider<String> apiKey;

  /** A plain value is read once, so a change of it needs a restart. */
  private final int discountPercent;

  ProductResource(
      @RestClient CartClient cart,
      Config config,
      @ConfigProperty(name = "catalog.api-key") Provider<String> apiKey,
      @ConfigProperty(name = "catalog.discount-percent", defaultValue = "0") int discountPercent) {
    this.cart = cart;
    this.config = config;
    this.apiKey = apiKey;
    this.discountPercent = discountPercent;
  }

  @GET
  public Product product(String name) {
    return new Product(name, priceCents(name), cart.quantity(name));
  }

  @GET
  @Path("/price")
  public int price(String name, @RestHeader("Api-Key") @Nullable String key) {
    byte[] expected = apiKey.get().getBytes(StandardCharsets.UTF_8);
    if (key == null || !MessageDigest.isEqual(key.getBytes(StandardCharsets.UTF_8), expected)) {
      throw new ForbiddenException();
    }
    return priceCents(name);
  }

  private int priceCents(String name) {
    return config
        .getOptionalValue("catalog.price-cents." + name, Integer.class)
        .map(cents -> cents * (100 - discountPercent) / 100)
        .orElseThrow(NotFoundException::new);
  }
}

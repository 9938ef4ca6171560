package dev.muster.examples.cart;

import jakarta.inject.Provider;
import jakarta.ws.rs.BadRequestException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.rest.client.inject.RestClient;
import org.jboss.resteasy.reactive.RestQuery;

/** One in-memory cart. Settings are injected as providers, which always return the latest value. */
@Path("/cart")
public class CartResource {
  public record Line(int quantity, int priceCents) {}

  public record Cart(Map<String, Line> lines, long totalCents, String currency) {}

  private final Map<String, Line> lines = new ConcurrentHashMap<>();
  private final CatalogClient catalog;
  private final Provider<Integer> maxQuantity;
  private final Provider<Integer> shippingCents;
  private final Provider<String> currency;

  CartResource(
      @RestClient CatalogClient catalog,
      @ConfigProperty(name = "cart.max-quantity") Provider<Integer> maxQuantity,
      @ConfigProperty(name = "cart.shipping-cents") Provider<Integer> shippingCents,
      @ConfigProperty(name = "shop.currency") Provider<String> currency) {
    this.catalog = catalog;
    this.maxQuantity = maxQuantity;
    this.shippingCents = shippingCents;
    this.currency = currency;
  }

  @GET
  public Cart cart() {
    Map<String, Line> snapshot = Map.copyOf(lines);
    long subtotal =
        snapshot.values().stream()
            .mapToLong(line -> (long) line.quantity() * line.priceCents())
            .sum();
    return new Cart(snapshot, subtotal + shippingCents.get(), currency.get());
  }

  @PUT
  @Path("/{product}")
  public Cart put(String product, @RestQuery int quantity) {
    int max = maxQuantity.get();
    if (quantity < 1 || quantity > max) {
      throw new BadRequestException(
          Response.status(400).entity(Map.of("error", "quantity must be 1 to " + max)).build());
    }
    lines.put(product, new Line(quantity, catalog.priceCents(product)));
    return cart();
  }

  @GET
  @Path("/{product}/quantity")
  public int quantity(String product) {
    Line line = lines.get(product);
    return line == null ? 0 : line.quantity();
  }
}

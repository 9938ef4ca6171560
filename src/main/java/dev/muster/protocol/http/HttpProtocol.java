package dev.muster.protocol.http;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.error.MusterException;
import dev.muster.service.RequestLimits;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An API on the HTTP port. {@link RequestGate} finds the beans that implement this interface, and
 * rejects paths that belong to none of them.
 */
public interface HttpProtocol {
  /** Returns the prefix of the protocol's paths, such as {@code /api/}. The longest match wins. */
  String basePath();

  default boolean owns(String path) {
    return path.startsWith(basePath());
  }

  /** Returns false for a route that describes this node, which a node without state also serves. */
  default boolean needsState(String path) {
    return true;
  }

  /**
   * Returns whether requests and responses have the {@link ClusterHeaders}, and responses the
   * {@link CacheHeaders}.
   */
  default boolean hasClusterHeaders() {
    return false;
  }

  /** Returns the largest Content-Length that the request may declare. */
  default int bodyBytesMax(HttpServerRequest request) {
    return RequestLimits.BODY_BYTES_MAX;
  }

  /**
   * Validates the path and returns the resource to name in audit events, or null to use the address
   * of the service operation.
   */
  default @Nullable Address subject(RoutingContext context) {
    return null;
  }

  /**
   * Extracts the request's credentials, usually with {@link Authenticator}. The supplier verifies
   * them, and runs again after each wait, such as a long poll.
   */
  Uni<Supplier<Identity>> credentials(RoutingContext context);

  /**
   * Returns whether {@link #dispatch} serves the request itself, so that it can take the {@link
   * DirectEntry}. The request has not been validated yet.
   */
  default boolean isDirect(HttpServerRequest request) {
    return false;
  }

  /** Passes an authenticated request to its handler. */
  default void dispatch(RoutingContext context) {
    context.next();
  }

  /** Returns the error for a request that matches no route. */
  default MusterException unmatched(HttpServerRequest request) {
    return RequestChecks.notFound();
  }

  /** Encodes an error in the protocol's format. */
  HttpResult reject(RoutingContext context, MusterException error);
}

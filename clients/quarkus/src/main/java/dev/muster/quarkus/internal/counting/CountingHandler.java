package dev.muster.quarkus.internal.counting;

import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.Probes;
import io.quarkus.arc.Arc;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.eclipse.microprofile.config.Config;

/**
 * Counts the HTTP requests that the application serves. Load it only if there is an HTTP server.
 */
final class CountingHandler implements Handler<RoutingContext> {
  private static final String CONTEXT_KEY = "muster.request";

  private final RequestCounter counter;
  private final Probes probes;

  CountingHandler(RequestCounter counter, Probes probes) {
    this.counter = counter;
    this.probes = probes;
  }

  /** Adds the handler ahead of authentication. The management interface has another router. */
  static void install(RequestCounter counter, Config config) {
    Router router = Arc.container().select(Router.class).get();
    // The route has no name, which metrics and traces would report as that of the request.
    router
        .route()
        .putMetadata("muster", "request-counts")
        .order(Integer.MIN_VALUE)
        .handler(new CountingHandler(counter, ProbePaths.of(config)));
  }

  @Override
  public void handle(RoutingContext context) {
    // A reroute runs this handler again.
    if (context.get(CONTEXT_KEY) == null
        && isCounted(context.request())
        && context.request().connection() instanceof ConnectionBase connection) {
      context.put(CONTEXT_KEY, true);
      OpenRequests.add(connection.channelHandlerContext(), context, counter);
    }
    context.next();
  }

  /** The router does not see the response to a WebSocket handshake, which would seem to hang. */
  private boolean isCounted(HttpServerRequest request) {
    return !probes.matches(request.path(), request.getHeader(HttpHeaders.USER_AGENT))
        && !"websocket".equalsIgnoreCase(request.getHeader(HttpHeaders.UPGRADE));
  }
}

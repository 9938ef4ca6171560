package dev.muster.quarkus.internal;

import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.Probes;
import io.quarkus.arc.Arc;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.eclipse.microprofile.config.Config;

/**
 * Counts the HTTP requests that the application serves. Load it only if there is an HTTP server.
 */
public final class CountingHandler implements Handler<RoutingContext> {
  private static final String CONTEXT_KEY = "muster.request";

  private final RequestCounter counter;
  private final Probes probes;

  private CountingHandler(RequestCounter counter, Probes probes) {
    this.counter = counter;
    this.probes = probes;
  }

  /** Adds the handler ahead of authentication. The management interface has another router. */
  public static void install(RequestCounter counter, Config config) {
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
    // A reroute runs this handler again, and removes the handlers for the end of the headers.
    RequestCounter.Request rerouted = context.get(CONTEXT_KEY);
    if (rerouted != null || isCounted(context.request())) {
      RequestCounter.Request request = rerouted == null ? start(context) : rerouted;
      context.addHeadersEndHandler(unused -> request.finish(context.response().getStatusCode()));
    }
    context.next();
  }

  private RequestCounter.Request start(RoutingContext context) {
    RequestCounter.Request request = counter.start();
    context.put(CONTEXT_KEY, request);
    context.addEndHandler(unused -> request.abandon());
    return request;
  }

  /** The router does not see the response to a WebSocket handshake, which would seem to hang. */
  private boolean isCounted(HttpServerRequest request) {
    return !probes.matches(request.path(), request.getHeader(HttpHeaders.USER_AGENT))
        && !"websocket".equalsIgnoreCase(request.getHeader(HttpHeaders.UPGRADE));
  }
}

package dev.muster.protocol.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.quarkus.vertx.http.runtime.VertxHttpRecorder;
import io.vertx.core.AsyncResult;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Takes the frequent requests of a fleet ahead of Quarkus's router, whose wrappers and filters cost
 * more than a heartbeat does. They pass the same {@link RequestGate}, on a router that has nothing
 * else. Metrics and the redirect to HTTPS apply before either router.
 *
 * <p>Quarkus's router gets every other request. It gets all requests if the operator has configured
 * something that only it does, and once the node stops.
 */
@Singleton
public class DirectEntry {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final RequestGate gate;
  private final SingleSignOn singleSignOn;
  private final Router router;

  /** The requests taken that have no complete response yet. */
  private final AtomicInteger unanswered = new AtomicInteger();

  private final Handler<AsyncResult<Void>> onAnswered = ended -> unanswered.decrementAndGet();
  private volatile boolean isOpen;

  DirectEntry(
      RequestGate gate,
      SingleSignOn singleSignOn,
      Vertx vertx,
      VertxHttpConfig config,
      @ConfigProperty(name = "quarkus.otel.sdk.disabled") boolean isTracingDisabled) {
    this.gate = gate;
    this.singleSignOn = singleSignOn;
    // In development mode, Quarkus's router reloads the code.
    this.isOpen =
        isTracingDisabled
            && !needsQuarkusRouter(config)
            && LaunchMode.current() != LaunchMode.DEVELOPMENT;
    this.router = Router.router(vertx);
    router.route().handler(this::serve);
    gate.handleFailures(router);
  }

  /** Returns whether a setting makes Quarkus's router act on a request before the gate does. */
  static boolean needsQuarkusRouter(VertxHttpConfig config) {
    return config.accessLog().enabled()
        || config.proxy().proxyAddressForwarding()
        || !config.header().isEmpty()
        || config.filter().values().stream().anyMatch(filter -> filter.order().orElse(-1) < 0);
  }

  /**
   * Wraps Quarkus's root handler, which is complete by now and serves no request yet. Quarkus has
   * no hook ahead of its router, so this sets the field that its listeners read. The native image
   * builder registers that field, because the lookup has only constants.
   */
  @SuppressWarnings("unchecked") // The field's declared type.
  void install(@Observes StartupEvent event) throws ReflectiveOperationException {
    Field root = VertxHttpRecorder.class.getDeclaredField("rootHandler");
    root.setAccessible(true);
    var quarkus = (Handler<HttpServerRequest>) Objects.requireNonNull(root.get(null));
    Handler<HttpServerRequest> entry =
        request -> (takes(request) ? router : quarkus).handle(request);
    root.set(null, entry);
  }

  /** A browser's cookies and a provider's tokens are left to the router that OIDC is made for. */
  private boolean takes(HttpServerRequest request) {
    return isOpen
        && request.version() == HttpVersion.HTTP_1_1
        && !request.headers().contains(HttpHeaderNames.COOKIE)
        && !singleSignOn.mayHaveProviderToken(request)
        && gate.isDirect(request);
  }

  private void serve(RoutingContext context) {
    unanswered.incrementAndGet();
    context.addEndHandler(onAnswered);
    gate.filter(context);
  }

  /** Leaves all further requests to Quarkus, which waits for their responses when it stops. */
  public void close() {
    isOpen = false;
  }

  /** Blocks until every request that was taken has its response, or until the timeout. */
  public void awaitResponses(Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (unanswered() > 0 && deadlineNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
    }
  }

  int unanswered() {
    return unanswered.get();
  }
}

package dev.muster.protocol.rest.binding;

import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.service.Call;
import dev.muster.store.replicated.write.Precondition;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.server.core.CurrentRequestManager;
import org.jboss.resteasy.reactive.server.vertx.VertxResteasyReactiveRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * The request that a resource method is handling. Use it in the method itself, not in callbacks.
 */
public final class CurrentRequest {
  /** The request of a resource method that was called without JAX-RS. */
  private static final ThreadLocal<@Nullable RoutingContext> DIRECT = new ThreadLocal<>();

  private CurrentRequest() {}

  static <T> T during(RoutingContext context, Supplier<T> method) {
    RoutingContext outer = DIRECT.get();
    DIRECT.set(context);
    try {
      return method.get();
    } finally {
      DIRECT.set(outer);
    }
  }

  public static RoutingContext context() {
    RoutingContext direct = DIRECT.get();
    return direct != null
        ? direct
        : ((VertxResteasyReactiveRequestContext) CurrentRequestManager.get()).getContext();
  }

  public static Call call() {
    return HttpCalls.call(context());
  }

  /** Returns the condition in the If-Match or If-None-Match header of a write. */
  public static Precondition precondition() {
    return EntityTag.precondition(context());
  }
}

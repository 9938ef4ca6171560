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
  private static final ThreadLocal<@Nullable Direct> DIRECT = new ThreadLocal<>();

  private record Direct(RoutingContext context, @Nullable Entry entry) {}

  /**
   * A watch of a batch poll that is being bound. It replaces the request's URL.
   *
   * @param listId see {@link PageParams#listId}
   */
  record Entry(String normalizedQuery, String listId) {}

  private CurrentRequest() {}

  static <T> T during(RoutingContext context, @Nullable Entry entry, Supplier<T> method) {
    Direct outer = DIRECT.get();
    DIRECT.set(new Direct(context, entry));
    try {
      return method.get();
    } finally {
      DIRECT.set(outer);
    }
  }

  /** Returns the watch that the resource method was called for, or null for a whole request. */
  static @Nullable Entry entry() {
    Direct direct = DIRECT.get();
    return direct == null ? null : direct.entry;
  }

  public static RoutingContext context() {
    Direct direct = DIRECT.get();
    return direct != null
        ? direct.context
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

package dev.muster.protocol.rest.binding;

import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.service.Call;
import dev.muster.store.replicated.write.Precondition;
import io.vertx.ext.web.RoutingContext;
import org.jboss.resteasy.reactive.server.core.CurrentRequestManager;
import org.jboss.resteasy.reactive.server.vertx.VertxResteasyReactiveRequestContext;

/**
 * The request that a resource method is handling. Use it in the method itself, not in callbacks.
 */
public final class CurrentRequest {
  private CurrentRequest() {}

  public static RoutingContext context() {
    return ((VertxResteasyReactiveRequestContext) CurrentRequestManager.get()).getContext();
  }

  public static Call call() {
    return HttpCalls.call(context());
  }

  /** Returns the condition in the If-Match or If-None-Match header of a write. */
  public static Precondition precondition() {
    return EntityTag.precondition(context());
  }
}

package dev.muster.callers.quarkus;

import io.smallrye.common.annotation.NonBlocking;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.concurrent.atomic.LongAdder;

/** Endpoints that do nothing, and a switch for the extension's counting. */
@Path("/empty")
public class Empty {
  private final Router router;
  private final LongAdder nanos = new LongAdder();

  Empty(Router router) {
    this.router = router;
    router
        .route()
        .putMetadata("muster", "stopwatch")
        .order(Integer.MIN_VALUE)
        .handler(this::time)
        .disable();
  }

  /** The control: the least that a handler must do to learn how long a response took. */
  private void time(RoutingContext context) {
    long start = System.nanoTime();
    context.addHeadersEndHandler(_ -> nanos.add(System.nanoTime() - start));
    context.next();
  }

  /** Enables only one of the handlers, or none. Returns the path of the endpoints. */
  @POST
  @Path("handler/{name}")
  public String select(String name) {
    for (Route route : router.getRoutes()) {
      String own = route.getMetadata("muster");
      if (name.equals(own)) {
        route.enable();
      } else if (own != null) {
        route.disable();
      }
    }
    if (!name.equals("none")
        && router.getRoutes().stream().noneMatch(each -> name.equals(each.getMetadata("muster")))) {
      throw new IllegalStateException("No route has the handler " + name);
    }
    return "/empty/";
  }

  @GET
  @Path("worker")
  public void onWorker() {}

  @GET
  @Path("event-loop")
  @NonBlocking
  public void onEventLoop() {}
}

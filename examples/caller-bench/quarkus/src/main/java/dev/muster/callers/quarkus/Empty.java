package dev.muster.callers.quarkus;

import io.smallrye.common.annotation.NonBlocking;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

/** Endpoints that do nothing, and a switch for the extension's counting. */
@Path("/empty")
public class Empty {
  private final Router router;

  Empty(Router router) {
    this.router = router;
  }

  /** Returns the path below which requests are now counted, or not counted. */
  @POST
  @Path("counted/{isCounted}")
  public String select(boolean isCounted) {
    Route counting =
        router.getRoutes().stream()
            .filter(route -> "muster-request-counts".equals(route.getName()))
            .findFirst()
            .orElseThrow();
    if (isCounted) {
      counting.enable();
    } else {
      counting.disable();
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

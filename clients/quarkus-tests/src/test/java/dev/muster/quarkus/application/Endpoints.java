package dev.muster.quarkus.application;

import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;

/** Has a route for each way in which a request can end. */
@Singleton
class Endpoints {
  final CompletableFuture<String> released = new CompletableFuture<>();

  void addRoutes(@Observes Router router) {
    router.get("/ok").handler(context -> context.end("ok"));
    router.get("/reroute").handler(context -> context.reroute("/throw"));
    router
        .get("/throw")
        .handler(context -> {
          throw new IllegalStateException("expected");
        });
    router
        .get("/hidden")
        .handler(context -> context.fail(new IllegalStateException("expected")))
        .failureHandler(context -> context.end("sorry"));
    router.get("/hang").handler(context -> released.thenRun(() -> context.fail(500)));
    router
        .get("/stream")
        .handler(context -> {
          context.response().setChunked(true).write("first");
          released.thenAccept(context::end);
        });
  }
}

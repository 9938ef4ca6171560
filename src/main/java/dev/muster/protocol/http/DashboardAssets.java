package dev.muster.protocol.http;

import dev.muster.service.Workers;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves the dashboard's scripts and styles, compressed once. Quarkus could compress them only by
 * passing every response of the server through two more handlers.
 */
@Singleton
class DashboardAssets {
  static final String PATH = "/assets/";

  /** Runs after the header filters in application.properties. */
  private static final int ORDER = 12;

  private final Map<String, byte[]> files = new ConcurrentHashMap<>();

  void register(@Observes Router router) {
    router
        .route(PATH + "*")
        .method(HttpMethod.GET)
        .method(HttpMethod.HEAD)
        .order(ORDER)
        .handler(this::serve);
  }

  private void serve(RoutingContext context) {
    String path = context.normalizedPath();
    if (!path.matches(PATH + "[\\w.-]+\\.(js|css)")) {
      context.next();
      return;
    }
    Workers.run(!files.containsKey(path), () -> files.computeIfAbsent(path, DashboardAssets::read))
        .subscribe()
        .with(content -> send(context, path, content), context::fail);
  }

  private static void send(RoutingContext context, String path, byte @Nullable [] content) {
    if (content == null) {
      context.next();
      return;
    }
    String type = path.endsWith(".js") ? "text/javascript" : "text/css";
    // A file's name contains a hash of its content.
    HttpResultWriter.write(
        context,
        HttpResult.of(200)
            .withHeader("Cache-Control", "public, immutable, max-age=86400")
            .withSharedBody(type + ";charset=UTF-8", content));
  }

  private static byte @Nullable [] read(String path) {
    try (InputStream in = DashboardAssets.class.getResourceAsStream("/META-INF/resources" + path)) {
      return in == null ? null : in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

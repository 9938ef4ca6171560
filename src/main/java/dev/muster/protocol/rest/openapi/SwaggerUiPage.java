package dev.muster.protocol.rest.openapi;

import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;

/**
 * Replaces the start page of Quarkus' Swagger UI, whose absolute URLs break under a proxy's path
 * prefix.
 */
class SwaggerUiPage {
  private static final int BEFORE_QUARKUS = -100;

  private static final String PAGE =
      """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <title>Muster API</title>
      <link rel="icon" href="favicon.ico">
      <link rel="stylesheet" href="swagger-ui.css">
      <div id="api"></div>
      <script src="swagger-ui-bundle.js"></script>
      <script type="module">
        const spec = await (await fetch("../openapi?format=json")).json();
        spec.servers = [{ url: new URL("../..", location).href.slice(0, -1) }];
        SwaggerUIBundle({ spec, dom_id: "#api", deepLinking: true });
      </script>
      </html>
      """;

  void register(@Observes Router router) {
    router
        .get("/q/swagger-ui")
        .order(BEFORE_QUARKUS)
        .handler(context -> {
          if (context.normalizedPath().endsWith("/")) {
            context.next();
          } else {
            context.redirect("swagger-ui/");
          }
        });
    router
        .get("/q/swagger-ui/index.html")
        .order(BEFORE_QUARKUS)
        .handler(context -> context.response().putHeader("Content-Type", "text/html").end(PAGE));
  }
}

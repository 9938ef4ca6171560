package dev.muster.protocol.http.adapter;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.binding.Endpoints;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.arc.All;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.List;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;

/** Every route has a series: the routes fit the limit on tags, and nothing else uses it up. */
@QuarkusTest
class RequestMetricsTest {
  /** Tags that are not routes, such as {@code /assets}, {@code /refused} and {@code NOT_FOUND}. */
  private static final int OTHER_TAGS_MAX = 20;

  @Inject Endpoints endpoints;
  @Inject @All List<HttpAdapter> adapters;
  @Inject MeterRegistry registry;

  @ConfigProperty(name = "quarkus.micrometer.binder.http-server.max-uri-tags")
  int tagsMax;

  @Test
  void allRoutesFitTheLimitOnTags() {
    int adapted = adapters.stream().mapToInt(adapter -> adapter.routes.size()).sum();
    assertTrue(adapted > 100, "adapter routes: " + adapted);
    assertTrue(endpoints.all().size() + adapted + OTHER_TAGS_MAX <= tagsMax);
  }

  @Test
  void pathsThatClientsChooseNeverBecomeTags() {
    List<String> paths =
        List.of(
            "/chosen",
            "/assets/chosen.js",
            "/assets/chosen/",
            "/q/chosen",
            "/api/v1/chosen",
            "/api/v1/namespaces/chosen",
            "/api/v1/namespaces/chosen/configs/a/chosen",
            "/api/v1/namespaces/chosen/export",
            "/api/v1/namespaces/chosen/import",
            "/eureka/chosen",
            "/eureka/apps/chosen/a",
            "/ns/chosen/eureka/apps",
            "/spring/chosen/default",
            "/v1/chosen",
            "/nacos/chosen",
            "/apollo/chosen");
    for (String method : List.of("GET", "HEAD", "OPTIONS", "PATCH")) {
      for (String accept : List.of("*/*", "image/png")) {
        paths.forEach(path -> given().accept(accept).request(method, path));
      }
    }
    given().get("/eureka/apps/delta").then().statusCode(200);
    // Requests are counted after the response is sent.
    Await.until("the last is counted", () -> tags().contains("/eureka/apps/delta"));
    assertTrue(tags().contains("/api/v1/namespaces/{namespace}/export"), tags()::toString);
    assertEquals(List.of(), tags().stream().filter(tag -> tag.contains("chosen")).toList());
  }

  private List<String> tags() {
    return registry.find("http.server.requests").timers().stream()
        .map(timer -> String.valueOf(timer.getId().getTag("uri")))
        .distinct()
        .toList();
  }
}

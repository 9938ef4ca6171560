package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Builds and sends requests to {@code /poll}. */
public final class BatchPollRequests {
  public static final String POLL = "/api/v1/poll";

  private BatchPollRequests() {}

  public static String polledItem(String namespace, String name, long revision) {
    return "{\"namespace\":\"%s\",\"name\":\"%s\",\"revision\":%d}"
        .formatted(namespace, name, revision);
  }

  public static String body(String... items) {
    return "{\"items\":[" + String.join(",", items) + "],\"content\":true}";
  }

  public static ValidatableResponse poll(String body) {
    return given().contentType("application/json").body(body).post(POLL).then();
  }

  static CompletableFuture<HttpResponse<String>> pollAsync(int seconds, String body) {
    return Http.postAsync(
        POLL, body, "Content-Type", "application/json", "Prefer", "wait=" + seconds);
  }

  static JsonPath awaitResponse(CompletableFuture<HttpResponse<String>> poll) throws Exception {
    HttpResponse<String> response = poll.get(40, TimeUnit.SECONDS);
    assertEquals(200, response.statusCode(), response.body());
    assertEquals(
        response.headers().firstValue("Muster-Revision").orElseThrow(),
        JsonPath.from(response.body()).getString("revision"));
    return JsonPath.from(response.body());
  }
}

package dev.muster.protocol.rest.config.effective;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests long polls of effective configurations. */
@QuarkusTest
class EffectivePollsTest extends EffectiveConfigTestBase {
  private CompletableFuture<HttpResponse<String>> poll(String app, String query, String etag) {
    return Http.getAsync(path(app, query), "If-None-Match", etag, "Prefer", "wait=50");
  }

  private static HttpResponse<String> awaitResponse(CompletableFuture<HttpResponse<String>> poll)
      throws Exception {
    return poll.get(40, TimeUnit.SECONDS);
  }

  @Test
  void onlyLayerChangesWakePolls() throws Exception {
    put("application.yaml", "k: 0");
    put("checkout/application.yaml", "muster.include: shared/db.yaml");
    put("shared/db.yaml", "db: 1");
    put("billing/application.yaml", "k: 7");
    put("checkout/readme.txt", "x");
    String etag = get("checkout", "?profile=prod").extract().header("ETag");
    given()
        .header("If-None-Match", etag)
        .get(path("checkout", "?profile=prod"))
        .then()
        .statusCode(304);
    List<CompletableFuture<HttpResponse<String>>> polls = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      polls.add(poll("checkout", "?profile=prod", etag));
    }
    awaitWaitingCalls(20);
    put("billing/application.yaml", "k: 8");
    put("billing/application-prod.yaml", "k: 8");
    put("checkout/readme.txt", "y");
    put("shared/other.yaml", "db: 2");
    given().delete(Http.itemPath(namespace, "shared/other.yaml")).then().statusCode(200);
    // Their one group watches the items and the namespace settings.
    Await.until("parked again", () -> store.waitingWatches() == 2);
    assertEquals(20, watchers.count());
    assertEquals(etag, get("checkout", "?profile=prod").statusCode(200).extract().header("ETag"));
    put("shared/db.yaml", "db: 2");
    for (CompletableFuture<HttpResponse<String>> poll : polls) {
      HttpResponse<String> response = awaitResponse(poll);
      assertEquals(200, response.statusCode());
      assertTrue(response.body().contains("\"value\":\"2\""), response.body());
      assertEquals("wait=50", response.headers().firstValue("Preference-Applied").orElseThrow());
    }
    assertEquals(0, store.waitingWatches());
  }

  @Test
  void aPollThatSkippedAChangeEndsWithTheNewestVersion() throws Exception {
    put("till.yml", "k: 0");
    String etag = get("till", "?as=spring").extract().header("ETag");
    var poll = Http.getAsync(path("till", "?as=spring"), "If-None-Match", etag, "Prefer", "wait=2");
    awaitWaitingCalls(1);

    put("cart.yml", "k: 1");

    HttpResponse<String> response = awaitResponse(poll);
    assertEquals(304, response.statusCode());
    String newest = get("till", "?as=spring").extract().header("ETag");
    assertEquals(newest, response.headers().firstValue("ETag").orElseThrow());
  }

  @Test
  void addingOrRemovingLayerWakesPoll() throws Exception {
    put("application.yaml", "k: 0\nmuster.include: 'a/b/c.yaml?'");
    put("a/x.yaml", "k: 1");
    for (String item :
        List.of(
            "x/application.yaml",
            "application-prod.yaml",
            "x/application-prod.yaml",
            "a/b/c.yaml")) {
      String etag = get("x", "?profile=prod").extract().header("ETag");
      CompletableFuture<HttpResponse<String>> pollForAdd = poll("x", "?profile=prod", etag);
      awaitWaitingCalls(1);
      put(item, "n: 9");
      HttpResponse<String> afterAdd = awaitResponse(pollForAdd);
      assertTrue(afterAdd.body().contains("\"value\":\"9\""), afterAdd.body());
      CompletableFuture<HttpResponse<String>> pollForDelete =
          poll("x", "?profile=prod", afterAdd.headers().firstValue("ETag").orElseThrow());
      awaitWaitingCalls(1);
      given().delete(Http.itemPath(namespace, item)).then().statusCode(200);
      HttpResponse<String> afterDelete = awaitResponse(pollForDelete);
      assertEquals(200, afterDelete.statusCode());
      assertFalse(afterDelete.body().contains("\"value\":\"9\""), afterDelete.body());
    }
  }

  @Test
  void reorderingRepositoriesWakesPoll() throws Exception {
    put("@a/application.yaml", "k: a");
    put("@b/application.yaml", "k: b");
    put(RepositoryLayout.ITEM, "@a/\n@b/\n");
    var poll = poll("x", "?as=properties", get("x", "?as=properties").extract().header("ETag"));
    awaitWaitingCalls(1);
    put(RepositoryLayout.ITEM, "@b/\n@a/\n");
    assertEquals("k=b\n", awaitResponse(poll).body());
  }

  @Test
  void longPollsLargeConfiguration() throws Exception {
    StringBuilder large = new StringBuilder();
    for (int i = 0; i < 3_000; i++) {
      large.append("key%04d: value ${n}%n".formatted(i));
    }
    put("application.yaml", large + "n: 1\n");
    HttpResponse<String> first = awaitResponse(Http.getAsync(path("x", "?as=properties")));
    assertTrue(first.body().contains("key2999=value 1\n"));
    List<CompletableFuture<HttpResponse<String>>> polls = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      polls.add(poll("x", "?as=properties", first.headers().firstValue("ETag").orElseThrow()));
    }
    awaitWaitingCalls(20);
    put("application.yaml", large + "n: 2\n");
    for (CompletableFuture<HttpResponse<String>> poll : polls) {
      assertTrue(awaitResponse(poll).body().contains("key2999=value 2\n"));
    }
    assertEquals(0, watchers.count());
  }

  @Test
  void brokenConfigurationEndsPollWithError() throws Exception {
    put("application.yaml", "k: 0");
    String etag = get("x", "").extract().header("ETag");
    CompletableFuture<HttpResponse<String>> poll = poll("x", "", etag);
    awaitWaitingCalls(1);
    put("application.yaml?allow=break", "muster.include: none.yaml");
    HttpResponse<String> response = awaitResponse(poll);
    assertEquals(422, response.statusCode());
    assertTrue(response.body().contains("unknown-include"), response.body());
  }
}

package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class LongPollsTest extends LongPollTestBase {
  @Inject MeterRegistry meters;

  private static CompletableFuture<HttpResponse<String>> poll(
      String path, long revision, int seconds) {
    return Http.getAsync(
        path, "If-None-Match", "\"" + revision + "\"", "Prefer", "wait=" + seconds);
  }

  private static HttpResponse<String> await(CompletableFuture<HttpResponse<String>> poll)
      throws Exception {
    return poll.get(40, TimeUnit.SECONDS);
  }

  @Test
  void wakesOnlyWhenItsItemChanges() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "one");
    List<CompletableFuture<HttpResponse<String>>> polls = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      polls.add(poll(Http.itemPath(namespace, "x"), revision, 50));
    }
    awaitWaitingCalls(50);
    Http.put(namespace, "y", "other");
    assertEquals(revision, Http.put(namespace, "x", "one"));
    assertEquals(50, watchers.count());
    long changed = Http.put(namespace, "x", "two");
    for (CompletableFuture<HttpResponse<String>> poll : polls) {
      HttpResponse<String> response = await(poll);
      assertEquals(200, response.statusCode());
      assertEquals("two", response.body());
      assertEquals("\"" + changed + "\"", response.headers().firstValue("ETag").orElseThrow());
      assertEquals("wait=50", response.headers().firstValue("Preference-Applied").orElseThrow());
    }
  }

  @Test
  void timesOutWith304() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "one");
    HttpResponse<String> response = await(poll(Http.itemPath(namespace, "x"), revision, 1));
    assertEquals(304, response.statusCode());
    assertEquals("\"" + revision + "\"", response.headers().firstValue("ETag").orElseThrow());
    assertEquals("wait=1", response.headers().firstValue("Preference-Applied").orElseThrow());
    assertTrue(response.headers().firstValue("Muster-Revision").isPresent());
  }

  @Test
  void returnsMissedChangeImmediately() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "one");
    Http.put(namespace, "x", "two");
    assertEquals("two", await(poll(Http.itemPath(namespace, "x"), revision, 50)).body());
  }

  @Test
  void wakesOnDeletionAndCreation() throws Exception {
    String namespace = Http.createNamespace();
    String path = Http.itemPath(namespace, "a/x");
    long revision = Http.put(namespace, "a/x", "one");
    CompletableFuture<HttpResponse<String>> poll = poll(path, revision, 50);
    awaitWaitingCalls(1);
    given().delete(path).then().statusCode(200);
    HttpResponse<String> gone = await(poll);
    assertEquals(404, gone.statusCode());
    assertEquals("\"0\"", gone.headers().firstValue("ETag").orElseThrow());
    CompletableFuture<HttpResponse<String>> again = poll(path, 0, 50);
    awaitWaitingCalls(1);
    Http.put(namespace, "a/x", "two");
    assertEquals("two", await(again).body());
  }

  @Test
  void pollsCollection() throws Exception {
    String namespace = Http.createNamespace();
    String list = "/api/v1/namespaces/" + namespace + "/configs?prefix=a/";
    Http.put(namespace, "a/x", "one");
    String etag = given().get(list).header("ETag");
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(list, "If-None-Match", etag, "Prefer", "wait=50");
    awaitWaitingCalls(1);
    Http.put(namespace, "b", "one");
    Http.put(namespace, "a/y", "one");
    assertTrue(await(poll).body().contains("\"a/y\""));
  }

  @Test
  void pollsOfOneItemWatchTheStoreOnceAndOutliveTheFirstOfThem() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "one");
    var first = poll(Http.itemPath(namespace, "x"), revision, 50);
    awaitWaitingCalls(1);
    var others =
        Stream.generate(() -> poll(Http.itemPath(namespace, "x"), revision, 50)).limit(5).toList();
    awaitWaitingCalls(6);
    assertEquals(2, store.waitingWatches(), "the item and its rollout");
    Await.until("the metric counts both for each poll", () -> parkedWatchers() == 12);

    first.cancel(true);
    awaitWaitingCalls(5);
    Await.until("the metric counts one poll less", () -> parkedWatchers() == 10);
    Http.put(namespace, "x", "two");

    for (var poll : others) {
      assertEquals("two", await(poll).body());
    }
  }

  private double parkedWatchers() {
    return meters.get("muster.watchers.parked").gauge().value();
  }

  @Test
  void namespaceDeletionEndsPoll() throws Exception {
    String namespace = Http.createNamespace();
    CompletableFuture<HttpResponse<String>> poll = poll(Http.itemPath(namespace, "x"), 0, 50);
    awaitWaitingCalls(1);
    CompletableFuture<HttpResponse<String>> deep = poll(Http.itemPath(namespace, "a/b/c"), 0, 50);
    awaitWaitingCalls(2);
    Http.put(namespace, "a/other", "other");
    given().delete("/api/v1/namespaces/" + namespace + "?force=true").then().statusCode(200);
    for (CompletableFuture<HttpResponse<String>> each : List.of(poll, deep)) {
      HttpResponse<String> response = await(each);
      assertEquals(404, response.statusCode());
      assertTrue(response.body().contains("\"code\":\"unknown-namespace\""), response.body());
    }
    assertEquals(0, store.waitingWatches());
  }

  @Test
  void shutdownCompletesWaitingRequests() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "one");
    CompletableFuture<HttpResponse<String>> poll =
        poll(Http.itemPath(namespace, "x"), revision, 50);
    CompletableFuture<HttpResponse<String>> read =
        Http.getAsync(Http.itemPath(namespace, "x"), "Muster-Min-Revision", "" + Long.MAX_VALUE);
    // After a long pause of the machine, the read may already have timed out.
    Await.until("both requests are waiting", () -> watchers.count() == (read.isDone() ? 1 : 2));
    try {
      watchers.drain(true);
      assertEquals(304, await(poll).statusCode());
      assertEquals(503, await(read).statusCode());
      assertEquals(304, await(poll(Http.itemPath(namespace, "x"), revision, 50)).statusCode());
    } finally {
      watchers.drain(false);
    }
  }

  @Test
  void futureEtagReturns503() throws Exception {
    HttpResponse<String> response =
        await(poll(Http.itemPath(Http.createNamespace(), "x"), Long.MAX_VALUE, 50));
    assertEquals(503, response.statusCode());
    assertTrue(response.body().contains("\"code\":\"revision-not-reached\""), response.body());
  }

  @Test
  void jsonEndsWithNewline() throws Exception {
    String list = "/api/v1/namespaces/" + Http.createNamespace() + "/configs";
    for (String path : new String[] {list, list, "/api/v1/cluster", "/api/v1/none", list + "/x"}) {
      HttpResponse<String> response = await(Http.getAsync(path));
      assertTrue(response.body().endsWith("}\n"), response.body());
      assertEquals(
          response.body().length(),
          response.headers().firstValueAsLong("Content-Length").orElse(-1));
    }
  }

  @Test
  void disconnectReleasesPoll() throws IOException {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "one");
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET "
              + Http.itemPath(namespace, "x")
              + " HTTP/1.1\r\nHost: x\r\nPrefer: wait=60\r\nIf-None-Match: \""
              + revision
              + "\"\r\n\r\n");
      awaitWaitingCalls(1);
    }
    awaitWaitingCalls(0);
  }

  @Test
  void laggingNodeCatchesUpBeforeResponding() throws Exception {
    retryIfPaused(this::catchUpWhileReadAndPollWait);
  }

  private void catchUpWhileReadAndPollWait() throws Exception {
    String namespace = Http.createNamespace();
    Http.put(namespace, "x", "old");
    store.holdBack();
    Reply.Done done =
        (Reply.Done)
            store.submitFromOtherNode(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.Put(
                            Configs.path(namespace, "x"),
                            Bytes.utf8("new"),
                            Change.attributes(Map.of("content-type", "text/plain"))))));
    CompletableFuture<HttpResponse<String>> read =
        Http.getAsync(Http.itemPath(namespace, "x"), "Muster-Min-Revision", "" + done.revision());
    CompletableFuture<HttpResponse<String>> poll =
        poll(Http.itemPath(namespace, "x"), done.revision(), 2);
    Await.until(
        "both requests are waiting", () -> watchers.count() == 2 || read.isDone() || poll.isDone());
    assertFalse(read.isDone());
    store.catchUp();
    assertEquals("new", await(read).body());
    assertEquals(304, await(poll).statusCode());
  }

  @Test
  void unreachedMinRevisionReturns503() {
    given()
        .header("Muster-Min-Revision", "9223372036854775807")
        .get("/api/v1/namespaces")
        .then()
        .statusCode(503)
        .header("Retry-After", "1")
        .body("code", equalTo("revision-not-reached"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "x", "9223372036854775808", "", "1.0", "+1"})
  void rejectsMalformedMinRevision(String revision) {
    given()
        .header("Muster-Min-Revision", revision)
        .get("/api/v1/namespaces")
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-header"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"wait=-1", "wait=x", "wait", "wait="})
  void rejectsMalformedWait(String prefer) {
    given()
        .header("Prefer", prefer)
        .get("/api/v1/namespaces")
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-header"));
  }
}

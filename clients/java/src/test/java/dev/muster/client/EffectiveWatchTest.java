package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.client.FakeServer.Response;
import dev.muster.client.internal.framework.FrameworkApplier;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the requests and reports that an effective configuration watch sends. */
@Timeout(60)
class EffectiveWatchTest extends ClientFixture {
  private final List<String> accepted = new CopyOnWriteArrayList<>();

  private EffectiveWatch watch() {
    return client.watchEffective(
        EffectiveQuery.ofApp("cart").withProfiles(List.of("prod", "eu")),
        config -> {
          String value = config.properties().get("retries").value();
          accepted.add(Integer.toString(Integer.parseInt(value)));
        });
  }

  private static Response version(long clusterRevision, long itemRevision, String retries) {
    return FakeServer.json(
            200,
            clusterRevision,
            """
            {"layers":[{"item":"a.yaml","revision":%d}],"ignored":[],
             "properties":[{"key":"retries","value":"%s","item":"a.yaml"}]}\
            """
                .formatted(itemRevision, retries))
        .with("ETag", "\"v" + itemRevision + "\"");
  }

  private void respond(String expectedEtag, Response response) throws InterruptedException {
    server.respondTo(
        request ->
            request.method().equals("GET")
                && Objects.equals(expectedEtag, request.header("If-None-Match")),
        response);
  }

  private void expectReport(String query) throws InterruptedException {
    server.respondTo(
        request -> request.path().endsWith("/reports/a.yaml?" + query),
        FakeServer.json(200, 1, "{}"));
  }

  @Test
  void followsOpaqueTagsBackAndReportsFailuresWithoutTheirMessage() throws Exception {
    watch();
    respond(null, version(7, 7, "3"));
    expectReport("revision=7");
    respond("\"v7\"", version(9, 9, "hunter2"));
    expectReport("revision=9&failed=java.lang.NumberFormatException");
    respond("\"v9\"", version(12, 7, "3"));
    expectReport("revision=7");
    assertEquals(List.of("3", "3"), accepted);
    assertEquals(
        "/api/v1/namespaces/shop/effective/cart?resolve=false&profile=prod,eu",
        server.awaitRequest(0).path());
  }

  @Test
  void aMissingNamespaceIsNoEmptyConfiguration() throws Exception {
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    EffectiveWatch watch =
        client.watchEffective(
            EffectiveQuery.ofApp("cart"), config -> sizes.add(config.properties().size()));
    respond(null, unknownNamespace(6));
    Await.until("the watch fails", () -> watch.failure().isPresent());
    assertEquals("unknown-namespace", watch.failure().orElseThrow().code());
    assertFalse(watch.ready().isDone());

    timer.advance(Limits.BACKOFF_BASE_MILLIS);
    respond(null, version(7, 7, "3"));
    watch.ready().get();
    respond("\"v7\"", unknownNamespace(8));
    Await.until("the watch fails again", () -> watch.failure().isPresent());
    assertEquals(List.of(1), sizes);
  }

  @Test
  void theDefaultNamespaceIsEmptyBeforeItsFirstUse() throws Exception {
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    try (Muster process = builder().namespace("default").build()) {
      EffectiveWatch watch =
          process.watchEffective(
              EffectiveQuery.ofApp("cart"), config -> sizes.add(config.properties().size()));
      respond(null, unknownNamespace(6));
      watch.ready().get();
    }
    assertEquals(List.of(0), sizes);
  }

  private static Response unknownNamespace(long revision) {
    return FakeServer.problem(404, "unknown-namespace", "")
        .with("Muster-Revision", Long.toString(revision));
  }

  @Test
  void aClosedClientLeavesItsCacheDirectoryAlone(@TempDir Path directory) throws Exception {
    CompletableFuture<Void> start = new CompletableFuture<>();
    try (Muster process = builder().cacheDirectory(directory).build()) {
      EffectiveWatch watch =
          process.applyEffective(
              EffectiveQuery.ofApp("cart"),
              new ConfigApplier() {
                @Override
                public Set<String> apply(EffectiveConfig config) {
                  return Set.of();
                }

                @Override
                public CompletionStage<?> started() {
                  return start;
                }
              });
      respond(null, version(7, 7, "3"));
      watch.ready().get();
    }
    start.complete(null); // This would cache the accepted version.
    try (var files = Files.list(directory)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void reportsARejectedDeletionOnTheRemainingLayer() throws Exception {
    watch();
    String both =
        """
        {"layers":[{"item":"a.yaml","revision":7},{"item":"b.yaml","revision":8}],"ignored":[],
         "properties":[{"key":"retries","value":"3","item":"b.yaml"}]}\
        """;
    respond(null, FakeServer.json(200, 8, both).with("ETag", "\"v8\""));
    Response recorded = FakeServer.json(200, 1, "{}");
    Await.until(
        "both layers are reported, in one request or two",
        () -> {
          server.tryRespondTo(request -> request.path().endsWith("a.yaml?revision=7"), recorded);
          return server.tryRespondTo(
              request ->
                  request.path().endsWith("/reports/b.yaml?revision=8")
                      || request.body().contains("\"b.yaml\",\"revision\":8}"),
              recorded);
        });
    respond("\"v8\"", version(9, 7, "unset"));
    expectReport("revision=7&failed=java.lang.NumberFormatException");
  }

  @Test
  void reportsANeededRestartAndGoesOnIfTheServerRejectsThatReport() throws Exception {
    client.applyEffective(
        EffectiveQuery.ofApp("cart"),
        config ->
            config.properties().get("retries").value().equals("3") ? Set.of() : Set.of("retries"));
    respond(null, version(7, 7, "3"));
    expectReport("revision=7");
    respond("\"v7\"", version(9, 9, "4"));
    server.respondTo(
        request ->
            request.method().equals("POST")
                && request.body().contains("\"restartKeys\":[\"retries\"]"),
        FakeServer.problem(400, "invalid-field", ""));
    respond("\"v9\"", version(12, 12, "3"));
    expectReport("revision=12");
  }

  @Test
  void reportsOnlyFailuresUntilTheApplicationHasStarted() throws Exception {
    CompletableFuture<Void> start = new CompletableFuture<>();
    client.applyEffective(
        EffectiveQuery.ofApp("cart"),
        new ConfigApplier() {
          @Override
          public Set<String> apply(EffectiveConfig config) {
            accepted.add("" + Integer.parseInt(config.properties().get("retries").value()));
            return Set.of();
          }

          @Override
          public CompletionStage<?> started() {
            return start;
          }
        });
    respond(null, version(7, 7, "3"));
    respond("\"v7\"", version(9, 9, "many"));
    // The reports of an item are sent one at a time, so none can have preceded this one.
    expectReport("revision=9&failed=java.lang.NumberFormatException");
    respond("\"v9\"", version(12, 12, "4"));
    Await.until("the correction", () -> accepted.contains("4"));

    start.complete(null);

    expectReport("revision=12");
  }

  @Test
  void doesNotCacheAVersionWithWhichTheStartHasFailed(@TempDir Path cache) throws Exception {
    List<Boolean> wasCached = new CopyOnWriteArrayList<>();
    ConfigApplier failsToStart =
        new ConfigApplier() {
          @Override
          public Set<String> apply(EffectiveConfig config) {
            wasCached.add(config.isStale());
            throw new ConfigRejectedException("The application failed to start");
          }

          @Override
          public boolean startsOnCanary() {
            return true;
          }

          @Override
          public CompletionStage<?> started() {
            return CompletableFuture.failedStage(new IllegalStateException());
          }
        };
    server.always(FakeServer.json(200, 7, "{\"layers\":[],\"ignored\":[],\"properties\":[]}"));
    for (int start = 0; start < 2; start++) {
      try (Muster process = builder().cacheDirectory(cache).build()) {
        process.applyEffective(EffectiveQuery.ofApp("cart"), failsToStart).ready().get();
      }
    }
    assertEquals(List.of(false, false), wasCached);
  }

  @Test
  void anApplicationThatHasFailedToStartJudgesNoLaterVersion() throws Exception {
    List<Long> offered = new CopyOnWriteArrayList<>();
    var start = new CompletableFuture<Void>();
    var watch =
        (EffectiveWatcher)
            client.applyEffective(
                EffectiveQuery.ofApp("cart"),
                new ConfigApplier() {
                  @Override
                  public Set<String> apply(EffectiveConfig config) {
                    offered.add(config.layers().get(0).revision());
                    return Set.of();
                  }

                  @Override
                  public CompletionStage<?> started() {
                    return start;
                  }
                });
    respond(null, version(9, 9, "4"));
    watch.ready().get();
    start.completeExceptionally(new IllegalStateException());

    respond("\"v9\"", version(12, 7, "3"));
    Await.until(
        "the next poll",
        () ->
            server.requests().stream()
                .anyMatch(request -> "\"v7\"".equals(request.header("If-None-Match"))));
    watch.whenIdle().get();
    assertEquals(List.of(9L), offered);
  }

  @Test
  void reportsAFailedStartAsSuchWhateverItsMessage() throws Exception {
    var start = new CompletableFuture<Void>();
    EffectiveWatch watch =
        client.applyEffective(
            EffectiveQuery.ofApp("cart"),
            new ConfigApplier() {
              @Override
              public Set<String> apply(EffectiveConfig config) {
                return Set.of();
              }

              @Override
              public CompletionStage<?> started() {
                return start;
              }
            });
    respond(null, version(9, 9, "4"));
    watch.ready().get();

    // This waits until the report has been sent.
    var failed =
        CompletableFuture.runAsync(
            () -> start.completeExceptionally(new ConfigRejectedException("Kein Pool")));

    server.respondTo(
        request -> request.body().contains("\"failed\":\"Kein Pool\",\"failedStart\":true"),
        FakeServer.json(200, 9, "{\"rejected\":[]}"));
    failed.get();
  }

  @Test
  void repeatsARejectedReportOnlyIfThatCanHelp() throws Exception {
    client.applyEffective(EffectiveQuery.ofApp("cart"), config -> Set.of("retries"));
    respond(null, version(7, 7, "3"));
    rejectReport(7, "too-many-requests");
    Await.until("a retry is due", () -> timer.delays().contains(Limits.REPORT_AGAIN_MILLIS));
    timer.advance(Limits.REPORT_AGAIN_MILLIS);
    rejectReport(7, "unknown-release");
    // A waiting retry would hold back the item's next report.
    respond("\"v7\"", version(9, 9, "4"));
    rejectReport(9, "unknown-release");
  }

  private void rejectReport(long revision, String code) throws InterruptedException {
    server.respondTo(
        request ->
            request.method().equals("POST") && request.body().contains("\"revision\":" + revision),
        FakeServer.json(
            200,
            7,
            "{\"rejected\":[{\"name\":\"a.yaml\",\"code\":\"" + code + "\",\"detail\":\"\"}]}"));
  }

  @Test
  void ignoresAnOlderClusterStateAndRecovers() throws Exception {
    EffectiveWatch watch = watch();
    respond(null, version(7, 7, "3"));
    expectReport("revision=7");
    respond("\"v7\"", version(5, 5, "1"));
    Await.until("the failure", () -> watch.failure().isPresent());
    assertEquals(MusterException.INVALID_ANSWER, watch.failure().orElseThrow().code());

    timer.advance(Limits.BACKOFF_BASE_MILLIS);
    respond("\"v7\"", version(8, 8, "4"));
    expectReport("revision=8");
    assertEquals(List.of("3", "4"), accepted);
    assertEquals(Optional.empty(), watch.failure());
  }

  @Test
  void resumesWithItsTagAfterAnOutage() throws Exception {
    EffectiveWatch watch = watch();
    respond(null, version(7, 7, "3"));
    expectReport("revision=7");
    respond("\"v7\"", FakeServer.problem(503, "unavailable", ""));
    Await.until("the failure", () -> watch.failure().isPresent());

    timer.advance(Limits.BACKOFF_BASE_MILLIS);
    assertEquals(List.of("return=minimal"), server.awaitRequest(3).headers().get("Prefer"));
    respond("\"v7\"", FakeServer.unchanged(7, 9).with("ETag", "\"v7\""));
    Await.until("the recovery", () -> watch.failure().isEmpty());
    assertEquals("wait=30", server.awaitRequest(4).header("Prefer"));
    assertEquals(List.of("3"), accepted);
  }

  @Test
  void aWithheldSecretIsAnError() throws Exception {
    server.always(
        FakeServer.json(
            200,
            7,
            """
            {"layers":[],"properties":[],"ignored":[{"item":"db.yaml","withheld":true}]}\
            """));
    try (EffectiveWatch watch = watch()) {
      Await.until("the failure", () -> watch.failure().isPresent());
      assertEquals("not-allowed", watch.failure().orElseThrow().code());
      assertFalse(watch.ready().isDone());
    }
  }

  @Test
  void startsOnStableIfACanaryIncludesAForbiddenItem() throws Exception {
    server.enqueue(FakeServer.problem(403, "not-allowed", ""), version(9, 7, "3"));
    watch().ready().get();
    assertEquals(server.awaitRequest(0).path() + "&rollouts=false", server.awaitRequest(1).path());
    assertEquals(List.of("3"), accepted);
  }

  @Test
  void closingTheClientEndsTheWait() {
    EffectiveWatch watch = watch();
    client.close();
    assertEquals(
        MusterException.CLOSED,
        assertThrows(MusterException.class, () -> Futures.join(watch.ready())).code());
  }

  private void respondWithSecret(String expectedEtag, long revision, String key) throws Exception {
    respond(
        expectedEtag,
        FakeServer.json(
            200,
            revision,
            """
            {"layers":[{"item":"a.yaml","revision":%d,"secret":true}],"ignored":[],
             "properties":[{"key":"%s","value":"","item":"a.yaml"}]}\
            """
                .formatted(revision, key)));
  }

  @Test
  void reportsNoKeyThatASecretHasHadInAnySpelling() throws Exception {
    client.applyEffective(
        EffectiveQuery.ofApp("cart"),
        config ->
            config.properties().containsKey("mail.password")
                ? Set.of("mail.passwordHunter2", "mail.password-hunter2", "mail.password", "url")
                : Set.of());
    respondWithSecret(null, 7, "%prod.mail.passwordHunter2");
    expectReport("revision=7");
    respondWithSecret("\"7\"", 9, "mail.password");
    server.respondTo(
        request -> request.body().contains("\"restartKeys\":[\"url\"]"),
        FakeServer.json(200, 1, "{}"));
  }

  @Test
  void aRejectionNamesNoKeyOfASecret() throws Exception {
    client.watchEffective(
        EffectiveQuery.ofApp("cart"),
        config -> {
          throw new ConfigRejectedException("mail.passwordhunter2 is invalid");
        });
    respondWithSecret(null, 7, "mail.passwordHunter2");
    server.respondTo(
        request -> request.path().endsWith("invalid") && !request.path().contains("hunter2"),
        FakeServer.json(200, 1, "{}"));
  }

  /** Watches with an applier for which, from revision 9 on, a key is unread and needs a build. */
  private void watchWithUnused(String key) {
    var unused = new Unused(Map.of(key, ""), Set.of(), Set.of(key), Map.of(key, "retry"));
    FrameworkApplier applier =
        config -> config.layers().get(0).revision() < 9 ? Unused.NONE : unused;
    client.applyEffective(EffectiveQuery.ofApp("cart"), applier);
  }

  private void expectRestartReport(String members) throws InterruptedException {
    String body = "{'reports':[{'name':'a.yaml','revision':9,'restart':true," + members + "}]}";
    server.respondTo(
        request -> request.body().equals(body.replace('\'', '"')), FakeServer.json(200, 1, "{}"));
  }

  @Test
  void reportsRestartKeysBuildKeysAndUnreadKeys() throws Exception {
    watchWithUnused("retries");
    respond(null, version(7, 7, "3"));
    expectReport("revision=7");
    respond("\"v7\"", version(9, 9, "4"));
    expectRestartReport(
        "'restartKeys':['retries'],'buildOnly':true,'buildKeys':['retries'],"
            + "'unreadKeys':[{'key':'retries','similar':'retry'}]");
  }

  @Test
  void reportsThatASecretNeedsABuildWithoutItsKeys() throws Exception {
    watchWithUnused("passwordHunter2");
    respondWithSecret(null, 7, "password");
    expectReport("revision=7");
    respondWithSecret("\"7\"", 9, "passwordHunter2");
    expectRestartReport("'buildOnly':true,'buildKeys':['…']");
  }
}

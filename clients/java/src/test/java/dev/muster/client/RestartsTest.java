package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.EffectivePoll.Version;
import dev.muster.client.FakeServer.Response;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import dev.muster.client.internal.framework.RestartSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what a process that allows restarts tells the server, how it exits, and what its successor
 * starts with.
 */
@Timeout(60)
class RestartsTest extends ClientFixture {
  private static final EffectiveQuery QUERY = EffectiveQuery.ofApp("cart");

  /** Never becomes ready, and needs a restart for all its keys after any change. */
  static final class Application implements ConfigApplier, RestartHandler {
    final List<EffectiveConfig> offered = new CopyOnWriteArrayList<>();
    CompletableFuture<?> started = CompletableFuture.completedFuture(true);

    /** Exits while a shutdown hook hangs. */
    public static void main(String[] arguments) {
      Runtime.getRuntime().addShutdownHook(new Thread(new CompletableFuture<>()::join));
      new Application().exit(Duration.ofMillis(100));
    }

    @Override
    public Set<String> apply(EffectiveConfig config) {
      offered.add(config);
      return offered.size() == 1 ? Set.of() : offered.get(0).properties().keySet();
    }

    @Override
    public boolean startsOnCanary() {
      return true;
    }

    @Override
    public CompletableFuture<?> started() {
      return started;
    }

    @Override
    public Duration cacheDelay() {
      return RestartSettings.cacheDelay(true, Duration.ofSeconds(10));
    }

    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public Optional<String> lastFailure() {
      return Optional.of("DOWN: Zürich\n");
    }

    @Override
    public void stopTraffic() {}

    @Override
    public void resumeTraffic() {}
  }

  /** Returns a response with properties of the form key=value, separated by spaces. */
  private static Response version(long revision, String properties) {
    String entries =
        properties
            .replace(' ', ',')
            .replaceAll("([^,=]+)=([^,]*)", "{\"key\":\"$1\",\"value\":\"$2\",\"item\":\"a\"}");
    return FakeServer.json(
        200,
        revision,
        "{\"layers\":[{\"item\":\"a\",\"revision\":%d}],\"ignored\":[],\"properties\":[%s]}"
            .formatted(revision, entries));
  }

  private void serve(Response version) throws InterruptedException {
    server.respondTo(request -> request.method().equals("GET"), version);
  }

  private static boolean isConsent(FakeServer.Request request) {
    return request.path().equals("/api/v1/namespaces/shop/restarts/cart/consent");
  }

  private boolean isConsentScheduled() {
    return timer.delays().contains(RestartConsent.STEP_MILLIS);
  }

  /** Acknowledges all reports, and returns the consent that follows. */
  private FakeServer.Request awaitConsent() throws InterruptedException {
    Await.until(
        "the reports are acknowledged",
        () -> {
          server.tryRespondTo(
              request -> !request.method().equals("GET"), FakeServer.json(200, 8, "{}"));
          return isConsentScheduled();
        });
    timer.advance(RestartConsent.STEP_MILLIS);
    server.respondTo(RestartsTest::isConsent, FakeServer.json(200, 8, "{\"restart\":false}"));
    return server.requests().stream().filter(RestartsTest::isConsent).findFirst().orElseThrow();
  }

  private static boolean losesKeys(String before, String after, String restartKey) {
    Function<String, EffectiveConfig> config =
        properties -> EffectiveConfig.decode(Texts.utf8(version(1, properties).body()), false);
    return RestartFacts.of(
            new Version(config.apply(before), null, false),
            config.apply(after),
            new Unused(Map.of(restartKey, ""), Set.of()))
        .losesKeys();
  }

  @Test
  void sendsWhatItStartedWithAndWhatItWouldLose() throws Exception {
    Application application = new Application();
    EffectiveWatch watch = client.applyEffective(QUERY, application);
    serve(version(7, "url=db").with("Muster-Rollout", "true"));
    watch.ready().get();
    serve(version(8, "size=2"));
    Await.until("the change", () -> ((EffectiveWatcher) watch).restartFacts().isNeeded());
    client.allowRestarts(
        watch, new RestartOptions(true, Duration.ZERO, Duration.ofSeconds(1)), application);
    FakeServer.Request consent = awaitConsent();
    assertEquals(client.clientName(), consent.header("Muster-Client"));
    assertEquals("DOWN: Z?rich?", consent.header("Muster-Check-Output"));
    assertEquals(
        """
        {"run":"RUN","single":true,"ready":false,"holdsLocks":false,"startedWithCanary":true,"losesKeys":true,"exiting":false}\
        """,
        consent.body().replaceFirst("\"[0-9a-f]{1,16}\"", "\"RUN\""));
  }

  /** Lets a minute pass, and returns the number of consents in it. */
  private long consentsInAMinute(String decision) throws InterruptedException {
    long before = server.requests().stream().filter(RestartsTest::isConsent).count();
    for (long millis = 0; millis <= 60_000; millis += RestartConsent.STEP_MILLIS) {
      timer.advanceScheduled(millis == 0 ? 0 : RestartConsent.STEP_MILLIS);
      Await.until(
          "the next step",
          () -> {
            server.tryRespondTo(
                request -> !request.method().equals("GET"), FakeServer.json(200, 7, decision));
            return isConsentScheduled();
          });
    }
    return server.requests().stream().filter(RestartsTest::isConsent).count() - before;
  }

  @Test
  void isQuietOnlyWhileTheServerAllowsItAndNothingIsPending() throws Exception {
    String quiet = "{\"restart\":false,\"quiet\":true}";
    String ofOlderServer = "{\"restart\":false}";
    // The watch's poll stays open throughout.
    try (Muster patient = builder().requestTimeout(Duration.ofMinutes(10)).build()) {
      Application application = new Application();
      EffectiveWatch watch = patient.applyEffective(QUERY, application);
      serve(version(7, "url=db"));
      watch.ready().get();
      patient.allowRestarts(watch, RestartOptions.DEFAULT, application);
      assertEquals(12, consentsInAMinute(quiet), "the start is news");
      assertEquals(1, consentsInAMinute(quiet));

      assertEquals(1, consentsInAMinute(ofOlderServer));
      assertEquals(12, consentsInAMinute(ofOlderServer));
      assertEquals(1, consentsInAMinute(quiet));

      serve(version(8, "url=other"));
      Await.until("the change", () -> ((EffectiveWatcher) watch).restartFacts().isNeeded());
      assertEquals(12, consentsInAMinute(quiet));
      assertEquals(12, consentsInAMinute(quiet), "the restart is still needed");
      server.always(FakeServer.json(200, 50, "{}"));
    }
  }

  /** The server would take a namesake's report of a needed restart for this process's own. */
  @Test
  void consentsOnlyOnceTheServerHasTheReportOfItsStart() throws Exception {
    Application application = new Application();
    application.started = new CompletableFuture<>();
    EffectiveWatch watch = client.applyEffective(QUERY, application);
    client.allowRestarts(watch, RestartOptions.DEFAULT, application);
    assertFalse(isConsentScheduled(), "nothing is loaded");
    serve(version(7, "url=db"));
    watch.ready().get();
    assertFalse(isConsentScheduled(), "the report waits for the start");
    application.started.complete(null);
    assertFalse(isConsentScheduled(), "the report is under way");

    awaitConsent();
  }

  @Test
  void onlyAMissingOrEmptiedStartupValueIsLost() {
    assertTrue(losesKeys("url=db", "url=", "url"));
    assertTrue(losesKeys("%prod.jdbcUrl=db", "", "jdbc-url"));
    assertTrue(losesKeys("hosts[0]=a", "", "hosts[0]"));
    assertFalse(losesKeys("hosts[0]=a hosts[1]=b", "hosts[0]=a", "hosts[1]"));
    assertFalse(losesKeys("poolSize=1", "pool-size=2", "poolSize"));
    assertFalse(losesKeys("size=1 live=1", "size=2", "size"));
    assertFalse(losesKeys("url=", "", "url"));
  }

  private void cacheWrongPassword(Path directory) throws Exception {
    try (Muster predecessor = builder().cacheDirectory(directory).build()) {
      EffectiveWatch watch = predecessor.applyEffective(QUERY, new Application());
      serve(version(7, "password=wrong"));
      watch.ready().get();
    }
  }

  @Test
  void aSuccessorUsesItsCacheOnlyAfterTheDelay(@TempDir Path directory) throws Exception {
    cacheWrongPassword(directory);
    server.always(FakeServer.hangUp());
    try (Muster successor = builder().cacheDirectory(directory).build()) {
      Application application = new Application();
      EffectiveWatch watch = successor.applyEffective(QUERY, application);
      timer.advance(7_499);
      Await.until("a failure", () -> watch.failure().isPresent());
      assertThrows(TimeoutException.class, () -> watch.ready().get(200, TimeUnit.MILLISECONDS));
      timer.advance(1);
      watch.ready().get();
      assertTrue(application.offered.get(0).isStale());
    }
  }

  @Test
  void aSuccessorPrefersASlowServerToItsCache(@TempDir Path directory) throws Exception {
    cacheWrongPassword(directory);
    try (Muster successor = builder().cacheDirectory(directory).build()) {
      Application application = new Application();
      EffectiveWatch watch = successor.applyEffective(QUERY, application);
      timer.advance(Limits.FIRST_ANSWER_MILLIS_MAX);
      server.always(version(8, "password=right"));
      watch.ready().get();
      assertEquals("right", application.offered.get(0).properties().get("password").value());
    }
  }

  @Test
  void refusesAWatchThatWouldNeverStartOnACanary() {
    EffectiveWatch watch = client.applyEffective(QUERY, config -> Set.of());
    assertThrows(
        IllegalArgumentException.class,
        () -> client.allowRestarts(watch, RestartOptions.DEFAULT, new Application()));
  }

  @Test
  void exitsWith75EvenIfTheShutdownHangs() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Application.class.getName())
            .start();
    try {
      assertEquals(75, process.waitFor());
    } finally {
      process.destroyForcibly();
    }
  }
}

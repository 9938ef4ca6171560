package dev.muster.cluster;

import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.awaitility.core.ThrowingRunnable;

/**
 * The steps and checks of restarts that begin before a rolling upgrade and end after it. The first
 * successor stays unready during the upgrade, so every leader finds the same pending exit.
 */
final class UpgradedRestarts implements AutoCloseable {
  private static final int PROCESSES = ReleasedApplication.IDS.size();
  private static final List<List<String>> ONE_RESTARTED =
      List.of(List.of("old"), List.of("old"), List.of("old", "new"));

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final String namespacePath;
  private final String item;
  private final SupervisedApplication application;

  /** Starts the application, whose configuration must have the value "old". */
  UpgradedRestarts(ReleasedProgram program, Path logs) throws IOException {
    namespacePath = "/api/v1/namespaces/" + program.namespace();
    item = program.application() + ".yaml";
    application = new SupervisedApplication(program, logs);
  }

  /** Changes the startup value, and waits until the released leader has restarted one process. */
  void begin(URI api) throws IOException {
    // A change that is older than the opt-in would need a confirmation.
    awaitFinished(api, "old");
    application.holdSuccessors();
    client.put(api, namespacePath + "/configs/" + item, "value: new").expect(200);
    await("one process restarts", () -> assertOneExitIsPending(api));
  }

  void assertOneExitIsPending(URI api) throws IOException {
    JsonNode status = status(api);
    assertEquals(ONE_RESTARTED, application.startupValues(), status::toString);
    assertEquals(1, status.path("restarting").size(), status::toString);
  }

  /** Waits until the leader holds the restarts for the first successor alone. */
  void awaitHoldForSuccessor(URI api) throws IOException {
    awaitStatus(
        api,
        "the restarts wait only for the successor",
        status -> {
          assertEquals("successor", status.path("hold").asText(), status::toString);
          assertEquals(PROCESSES, status.path("expected").asInt(), status::toString);
          assertEquals(PROCESSES - 1, status.path("available").asInt(), status::toString);
          assertEquals(PROCESSES - 1, status.path("left").asInt(), status::toString);
        });
    assertOneExitIsPending(api);
  }

  /** Checks that the old exit uses up the budget, and then lets its successor become ready. */
  void resume(URI api) throws IOException {
    awaitHoldForSuccessor(api);
    application.releaseSuccessors();
  }

  /** Checks that the change and then its rollback restart each process once, one at a time. */
  void assertFinishAndRollBack(URI api) throws IOException {
    awaitFinished(api, "old", "new");
    assertEquals(1, application.mostDown(), "processes down at a time for the change");
    client.send(api, "POST", namespacePath + "/rollback/" + item + "?release=1", null).expect(200);
    awaitFinished(api, "old", "new", "old");
    assertEquals(1, application.mostDown(), "processes down at a time for the rollback");
  }

  /** Waits until each process has started with exactly these values, and no restart is left. */
  private void awaitFinished(URI api, String... values) {
    List<String> history = List.of(values);
    await(
        "every process has started with " + history,
        () -> {
          JsonNode status = status(api);
          assertEquals(nCopies(PROCESSES, history), application.startupValues(), status::toString);
          assertEquals("idle", status.path("state").asText(), status::toString);
          JsonNode overview = get(api, "/applications/" + application.name());
          assertEquals(PROCESSES, overview.at("/counts/current").asInt(), overview::toString);
        });
  }

  private void awaitStatus(URI api, String description, Consumer<JsonNode> assertion) {
    await(description, () -> assertion.accept(status(api)));
  }

  /** Allows for three restarts, after each of which the successor must serve for 30 s. */
  private static void await(String description, ThrowingRunnable assertion) {
    Await.that(description)
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(assertion);
  }

  /** No other application in the namespace allows restarts, so the list has at most one entry. */
  private JsonNode status(URI api) throws IOException {
    return get(api, "/restarts").at("/applications/0");
  }

  private JsonNode get(URI api, String path) throws IOException {
    return client.get(api, namespacePath + path).expect(200).json();
  }

  @Override
  public void close() {
    application.close();
  }
}

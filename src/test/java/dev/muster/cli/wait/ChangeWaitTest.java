package dev.muster.cli.wait;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.lessThan;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.CliFixture;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commands that wait for a change, and those that roll it back. */
@QuarkusTest
class ChangeWaitTest extends CliFixture {
  private static final String CANARY = "web.yaml";

  private String files;

  @BeforeEach
  void publishFiles() throws IOException {
    Http.put(namespace, CANARY, "pool: 1\n");
    Http.put(namespace, "old.yaml", "a: 1\n");
    file("files/web.yaml", "pool: 2\n");
    file("files/new.yaml", "b: 1\n");
    files = directory.resolve("files").toString();
  }

  /** Opens request 1, which edits, adds and deletes an item. */
  private void openRequest() {
    ok("apply", files, "--prune", "--steps", "50:1h,100");
  }

  /** Reports the canary's result as the client web-1. A null failure means that it was applied. */
  private void report(@Nullable String failure) {
    int revision = given().get(api("/rollouts/" + CANARY)).path("rollout.revision");
    given()
        .header("Muster-Client", "web-1")
        .queryParam("revision", revision)
        .queryParams(failure == null ? Map.of() : Map.of("failed", failure))
        .put(api("/reports/" + CANARY))
        .then()
        .statusCode(lessThan(300));
  }

  /** Starts a command that waits, and returns once it has printed the running canary. */
  private CompletableFuture<Run> waiting(String... arguments) {
    var err = new ByteArrayOutputStream();
    var run =
        CompletableFuture.supplyAsync(
            () -> run(new ByteArrayOutputStream(), err, arguments),
            task -> new Thread(task).start());
    Await.until(
        "the first progress line", () -> run.isDone() || err.toString(UTF_8).contains(" is at "));
    return run;
  }

  private static Run ended(int exit, CompletableFuture<Run> waiting) {
    Run run = waiting.orTimeout(60, TimeUnit.SECONDS).join();
    assertEquals(exit, run.exit(), run::toString);
    return run;
  }

  @Test
  void aHaltEndsTheWaitAndNamesTheClientTheFileAndTheReason() {
    openRequest();
    var publish = waiting("request", "publish", "1", "--wait");
    report("no pool");

    Run halted = ended(3, publish);
    assertContains("Started the canary of change request 1.", halted.out());
    assertContains("Change request 1 is at 50%. Next step: 100%", halted.err());
    assertContains("Change request 1 has halted.", halted.out());
    assertContains("web-1    web.yaml  no pool", halted.out());
    assertContains("has halted", ok("request", "show", "1").out());
    assertContains("rollout abort", exits(1, "request", "rollback", "1").err());

    ok("rollout", "abort", "new.yaml");
    assertContains("was aborted", exits(3, "request", "wait", "1").out());
  }

  @Test
  void aTerminalGetsTheTimeLeftAndTheReasonOnce() {
    openRequest();
    attached = new Terminal.Attached(true, true);
    var publish = waiting("request", "publish", "1", "--wait");
    report("no pool");
    Run halted = ended(3, publish);
    assertContains("Next step: 100% in ", halted.err());
    assertEquals(
        1,
        (halted.err() + halted.out()).lines().filter(line -> line.contains("no pool")).count(),
        halted::toString);
  }

  @Test
  void reportsAnUntriedPublicationAndRollsItBackAsAWhole() throws IOException {
    openRequest();
    ok("request", "publish", "1");
    var wait = waiting("request", "wait", "1");
    ok("rollout", "pause", CANARY);
    assertContains("is paused at 50%", ended(3, wait).out());
    var resume = waiting("rollout", "resume", "old.yaml", "--wait");
    ok("rollout", "promote", CANARY);
    assertContains("but not every application tried the canary", ended(0, resume).out());

    assertContains(
        "not yet applied: 1 created, 1 replaced, 1 deleted",
        ok("request", "rollback", "1", "--dry-run").out());
    assertEquals("pool: 2\n", ok("config", "get", CANARY).out());
    ok("request", "rollback", "1");
    assertContains("then rolled back", exits(3, "request", "wait", "1").out());
    assertContains("already rolled back", exits(1, "request", "rollback", "1").err());
    assertEquals("pool: 1\n", ok("config", "get", CANARY).out());
    assertEquals(
        List.of("old.yaml", CANARY),
        ok("config", "list", "--json").json().findValuesAsText("name"));

    ok(
        "config",
        "undo",
        ok("config", "history", CANARY, "--json").json().at("/0/revision").asText());
    assertEquals(
        List.of("new.yaml", CANARY),
        ok("config", "list", "--json").json().findValuesAsText("name"));
  }

  @Test
  void onlyAPublishedRequestExitsWithZero() throws IOException {
    Run open = exits(3, "apply", files, "--review", "--timeout", "0");
    assertContains("Change request 1 is open.", open.out());
    assertContains("Stopped waiting", open.err());
    ok("request", "withdraw", "1");
    assertEquals(
        "withdrawn", exits(3, "request", "wait", "1", "--json").json().path("state").asText());
    exits(1, "request", "rollback", "1");
    exits(1, "request", "wait", "9");

    ok("apply", files, "--review");
    String published = ok("request", "publish", "2", "--wait").out();
    assertContains(
        "Published change request 2.\nChange request 2 is published (revision ", published);
    assertFalse(published.contains("tried"));
  }

  @Test
  void followsARolloutWithoutARequestToItsEnd() {
    String[] start = {
      "rollout", "start", CANARY, files + "/web.yaml", "--clients", "web-1", "--wait"
    };
    var halting = waiting(start);
    report("no pool");
    assertContains(
        "Reason: 1 process failed to apply the new content. web-1: no pool",
        ended(3, halting).out());
    ok("rollout", "abort", CANARY);

    var aborting = waiting(start);
    ok("rollout", "abort", CANARY);
    Http.put(namespace, CANARY, "pool: 3\n");
    assertContains("was aborted", ended(3, aborting).out());

    var promoting = waiting(start);
    ok("rollout", "promote", CANARY);
    assertContains("but not every application tried the canary", ended(0, promoting).out());

    Http.put(namespace, CANARY, "pool: 4\n");
    var trying = waiting(start);
    report(null);
    ok("rollout", "promote", CANARY);
    assertFalse(ended(0, trying).out().contains("tried"));
  }
}

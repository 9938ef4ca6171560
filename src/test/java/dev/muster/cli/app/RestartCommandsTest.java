package dev.muster.cli.app;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Update;
import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class RestartCommandsTest extends CliFixture {
  private static final String MAY_RESTART = "Muster may restart processes of cart.";

  @Inject ReplicatedStore store;

  @Test
  void pausesAndContinuesANamespace() throws IOException {
    put("cart.yaml", "pool: 1");
    assertContains("No process has opted in", ok("restarts", "status").out());
    assertContains("Paused", ok("restarts", "pause", "-m", "Sale").out());
    assertContains("already paused", ok("restarts", "pause").out());
    assertContains("paused by an operator", exits(3, "restarts", "status", "cart").out());
    assertContains("still paused", ok("restarts", "continue", "cart").err());
    assertContains("Ended the pause", ok("restarts", "continue").out());
    assertFalse(ok("restarts", "status", "--json").json().has("paused"));
    exits(1, "restarts", "status", "typo");
    exits(1, "restarts", "pause", "-n", "missing");
  }

  @Test
  void aPlanAndItsReviewNameRestartsAndLostKeys() throws IOException {
    put("cart.yaml", "pool: 1\nurl: db");
    load("prod", "");
    file("all/cart.yaml", "pool: 2");
    file("dev/cart-dev.yaml", "pool: 2");
    assertFalse(ok("apply", folder("all"), "--dry-run").out().contains(MAY_RESTART));

    consent("");
    assertContains(MAY_RESTART, ok("apply", folder("all"), "--dry-run").out());
    assertFalse(ok("apply", folder("dev"), "--dry-run").out().contains(MAY_RESTART));
    ok("apply", folder("all"), "--review");
    Run review = ok("request", "show", "1");
    assertContains(MAY_RESTART, review.out());
    assertContains("cart has only one process, and will be down", review.out());
    assertContains("lose the key url", review.err());

    given().header("Muster-Client", "peer").get(api("/effective/cart?profile=prod"));
    Await.until(
        "a second process keeps cart up",
        () -> !ok("request", "show", "1").out().contains("will be down"));
  }

  @Test
  void waitsUntilEveryAffectedProcessUsesAChange() throws IOException {
    put("cart.yaml", "pool: 1");
    load("dev", "&restart=true");
    load("prod", "");
    file("next/cart-prod.yaml", "pool: 2");
    var wait = pending("apply", folder("next"));
    load("prod", "&restart=true");
    // A retried pipeline changes nothing, and must not pass for that reason.
    assertContains(
        "cart@prod: needs-restart",
        exits(3, "apply", folder("next"), "--wait-applied", "--timeout", "1").err());
    assertFalse(wait.isDone());

    load("prod", "");
    assertEnds(0, "Every process uses revision", wait);
    String progress = wait.join().err();
    assertEquals(1, progress.lines().filter(line -> line.endsWith("0 of 1.")).count(), progress);
  }

  @Test
  void aWaitFailsWithoutAProcessAndAfterARejectionOrARollback() throws IOException {
    assertContains(
        "No running process",
        exits(3, "config", "put", "cart.yaml", file("1", "pool: 1"), "--wait-applied").err());
    load("prod", "");
    ok("config", "put", "cart.yaml", file("2", "pool: x"), "--review");
    var rejected = pending("request", "publish", "1");
    load("prod", "&failed=No number");
    assertEnds(3, "No number", rejected);

    var rollback = pending("config", "rollback", "cart.yaml", "1");
    load("prod", "");
    assertEnds(0, "Every process uses", rollback);
    assertContains("rolled back", exits(3, "request", "wait", "1", "--wait-applied").out());
  }

  @Test
  void aWaitFailsAndNamesTheProcessesIfAllOverrideTheChange() throws IOException {
    put("cart.yaml", "pool: 1");
    load("prod", "");
    var wait = pending("config", "put", "cart.yaml", file("next", "pool: 2"));
    int revision = as("prod").get(api("/effective/cart?profile=prod")).path("layers[0].revision");
    as("prod")
        .contentType("application/json")
        .body(
            """
            {"reports": [
              {"name": "cart.yaml", "revision": %d, "overridden": true, "overriddenKeys": ["pool"]}
            ]}
            """
                .formatted(revision))
        .post(api("/reports"))
        .then()
        .statusCode(200);
    assertEnds(3, "Every process overrides", wait);
    assertContains("cart@prod", wait.join().err());
  }

  @Test
  void aDeletionIsNotAppliedWhileAnotherItemCarriesTheNeedForARestart() throws IOException {
    put("cart.yaml", "pool: 1");
    put("cart-prod.yaml", "pool: 2");
    load("prod", "");
    JsonNode deleted = ok("config", "delete", "cart-prod.yaml", "--allow", "drop", "--json").json();
    String adoption = api("/adoption?revision=" + deleted.path("revision"));
    load("prod", "&restart=true");
    Await.until(
        "the process needs a restart",
        () -> "needs-restart".equals(given().get(adoption).path("pending[0].status")));
    load("prod", "");
    assertEquals("applied", given().get(adoption).path("state"));
  }

  @Test
  void stoppedRestartsEndAWaitAndGoOnAfterAConfirmation() throws IOException {
    put("cart.yaml", "url: db");
    load("prod", "");
    consent("");
    var wait = pending("config", "put", "cart.yaml", file("next", "pool: 2"));
    load("prod", "&restart=true");
    decide(
        Stage.STOPPED, Hold.CONFIRMATION, ReasonKind.CONTINUE_RESTARTS.command(namespace, "cart"));
    assertEnds(3, "muster -n " + namespace + " restarts continue cart", wait);
    assertContains(
        "stopped, 0 updated, 1 available, 2 expected.", exits(3, "restarts", "status").out());

    assertContains("Continued", ok("restarts", "continue", "cart").out());
    assertContains("running", ok("restarts", "status").out());
    decide(
        Stage.RUNNING,
        Hold.SUCCESSOR,
        ReasonKind.RESTARTING.of("cart@prod"),
        new Permit("cart@prod", "1", "cart@prod", 1, 0, false, false));
    assertContains(
        "Nothing has changed for cart. Muster is restarting cart@prod.",
        ok("restarts", "continue", "cart").out());
    assertTrue(consent(""));
    assertContains("2 expected. Restarting: cart@prod.", exits(3, "app", "status", "cart").out());
    ok("restarts", "pause");
    assertFalse(consent(",\"exiting\":true"));
  }

  /** Stores a record as the leader would. The test server has no leader tasks. */
  private void decide(Stage stage, Hold hold, Reason why, Permit... permits) {
    var revisions = new TreeSet<>(Set.of(store.local().revision()));
    var target = new Target(Target.Purpose.PUBLICATION, revisions.first(), revisions, 0);
    Update update =
        Update.ofSize(2)
            .withPermits(new Update.Goal(target, new TreeMap<>(), true), List.of(permits));
    var progress =
        new Progress(
            stage, hold, false, why.text(), why.evidence(), 1 - permits.length, 0, 1, revisions, 0);
    RestartRecord record = RestartRecord.first("cart", "prod").with(progress, update, null);
    var changes = new Restarts(store.local(), namespace).store(record);
    store.submit(new Command.Transact(List.of(), changes)).join();
  }

  /** Starts a command with {@code --wait-applied}, and returns once it waits for a process. */
  private CompletableFuture<Run> pending(String... command) {
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--wait-applied", "--timeout", "90"))
            .toArray(String[]::new);
    var err = new ByteArrayOutputStream();
    var result =
        CompletableFuture.supplyAsync(
            () -> run(new ByteArrayOutputStream(), err, arguments),
            task -> new Thread(task).start());
    Await.that("the command waits")
        .untilAsserted(() -> assertContains("0 of 1.", err.toString(StandardCharsets.UTF_8)));
    return result;
  }

  private static void assertEnds(int exitCode, String note, CompletableFuture<Run> command) {
    Run run = command.join();
    assertEquals(exitCode, run.exit(), run::toString);
    assertContains(note, run.err());
  }

  /** Reads and reports as the one process of a profile. */
  private void load(String profile, String outcome) {
    List<Map<String, Object>> layers =
        as(profile).get(api("/effective/cart?profile=" + profile)).path("layers");
    for (Map<String, Object> layer : layers) {
      as(profile)
          .put(
              api("/reports/" + layer.get("item") + "?revision=" + layer.get("revision") + outcome))
          .then()
          .statusCode(200);
    }
    Await.until(
        "the process is recorded with these layers",
        () ->
            given()
                .get(api("/applications/cart"))
                .jsonPath()
                .getList("processes.findAll { it.status != 'behind' }.profiles")
                .contains(List.of(profile)));
  }

  private boolean consent(String fields) {
    return as("prod")
        .contentType("application/json")
        .body("{\"run\":\"1\",\"ready\":true,\"single\":true" + fields + "}")
        .put(api("/restarts/cart/consent"))
        .path("restart");
  }

  private static RequestSpecification as(String profile) {
    return given().header("Muster-Client", "cart@" + profile);
  }

  private void put(String item, String content) throws IOException {
    ok("config", "put", item, file(item, content));
  }

  private String folder(String name) {
    return directory.resolve(name).toString();
  }
}

package dev.muster.cli.source;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import dev.muster.cli.api.ApiClient;
import dev.muster.cluster.Await;
import dev.muster.concurrent.Threads;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.SourceJob;
import dev.muster.gitsource.git.GitClient;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.config.BatchPollRequests;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class SourceCommandsTest extends CliFixture {
  @Inject LocalStore store;
  @Inject Secrets secrets;
  @Inject GitClient git;
  @Inject WaitingCalls waiting;

  private final ScheduledExecutorService leader = Executors.newSingleThreadScheduledExecutor();
  private GitDaemon daemon;
  private TestRepository repository;

  @BeforeEach
  void serveRepository() throws IOException {
    daemon = new GitDaemon(directory);
    repository = new TestRepository(directory, "shop");
    repository.commit("First", "cart.yml", "size: 1");
  }

  /** The in-memory store has no leader that would run the syncs. */
  @BeforeEach
  void lead() {
    List<Change> claim =
        List.of(
            new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
            new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())));
    var claimed = (Reply.Done) store.submit(new Command.Transact(List.of(), claim)).join();
    var scheduler =
        SourceJob.runner(
            store, secrets, () -> git, store.clock()::millis, Threads.perTask("git-sync"));
    scheduler.begin(new LeaderTerm(claimed.revision()));
    var unused =
        leader.scheduleWithFixedDelay(() -> scheduler.tick(0), 0, 20, TimeUnit.MILLISECONDS);
  }

  @AfterEach
  void stopFollowing() {
    leader.shutdownNow();
    given().delete(api("/source"));
    daemon.close();
    store
        .submit(new Command.Transact(List.of(), List.of(new Change.Delete(LeaderTerm.PATH))))
        .join();
  }

  @Test
  void previewsConnectsAndReportsAFailure() throws IOException {
    ok("config", "put", "old.txt", file("old.txt", "1"));
    repository.git("branch", "next");
    String settings = settings(Map.of("labels", List.of("*")));
    assertRefused("--allow delete", "source", "set", settings, "--dry-run");
    assertRefused("old.txt", "source", "set", settings);
    assertContains(
        "create cart.yml\ndelete old.txt",
        ok("source", "set", settings, "--dry-run", "--allow", "delete").out());
    assertContains("unknown-source", exits(1, "source", "status", "--json").err());

    assertContains("state: synced", ok("source", "set", settings, "--allow", "delete").out());
    assertContains(namespace + ".next.", sync().out());
    assertEquals("size: 1", ok("config", "get", "cart.yml").out());
    assertFalse(doctor().contains(namespace));

    repository.git("checkout", "next");
    repository.commit("Break the label", "cart.yml", "size: [");
    repository.git("checkout", "main");
    assertContains("Label 'next' is failed", exits(3, "source", "sync").err());
    repository.git("branch", "-f", "next", "main");
    ok("source", "sync");

    repository.commit("Break", "cart.yml", "size: [");
    assertContains("cart.yml", exits(1, "source", "set", settings, "--dry-run").err());
    assertContains("cart.yml", exits(1, "source", "sync").err());
    assertContains("failed", exits(3, "source", "status").out());
    given()
        .formParam("path", "cart.yml")
        .post("/ns/" + namespace + "/spring/monitor")
        .then()
        .statusCode(200);
    assertContains("The Git sync fails in [" + namespace + "]", doctor());

    ok("source", "delete");
    assertFalse(doctor().contains(namespace));
    Await.until(
        "the label's namespace is deleted",
        () -> !ok("namespace", "list").out().contains(namespace + ".next."));
  }

  @Test
  void connectingFailsIfTheFirstSyncDoes() throws IOException {
    assertContains("no branch", exits(1, "source", "set", settings(Map.of("ref", "nope"))).err());
  }

  @Test
  void aHarmfulCommitIsPublishedOnlyWithAllow() throws IOException {
    ok("source", "set", settings(Map.of()));
    repository.commit("Empty it", "cart.yml", "");
    assertRefused("--allow empty", "source", "sync", "--allow", "empty"); // It was not waiting yet.
    JsonNode harm = exits(3, "source", "status", "--json").json().at("/error/harms/0");
    assertEquals("empty [\"cart.yml\"]", harm.path("harm").asText() + " " + harm.path("items"));
    given().post(api("/source/sync?allow=all")).then().statusCode(400);

    ok("source", "sync", "--allow", "empty");
    assertEquals("", ok("config", "get", "cart.yml").out());
    assertEquals(
        "[empty]", given().get(api("/changes")).jsonPath().getString("changes[0].allowed"));

    String pushed = repository.commit("Delete all", "cart.yml", null);
    ok("source", "sync", "--wait", "--commit", pushed, "--allow", "delete");
    exits(1, "config", "get", "cart.yml");
  }

  private void assertRefused(String text, String... arguments) {
    Run refused = run(new ByteArrayOutputStream(), arguments);
    assertNotEquals(0, refused.exit());
    assertContains(text, refused.err());
  }

  @Test
  void waitingFollowsOnePushWhateverOtherTeamsBreak() throws IOException {
    ok("source", "set", settings(Map.of()));
    sync();
    String broken = repository.commit("Break", "cart.yml", "size: [");
    exits(1, "source", "sync");
    String good = repository.commit("Add", "pay.yml", "fee: 1");
    assertContains("followed: " + good, ok("source", "sync", "--wait").out());
    assertContains("cart.yml", exits(1, "source", "sync", "--wait", "--commit", broken).err());
    assertContains("Push it", exits(1, "source", "sync", "--commit", "1234567").err());
    assertContains("follows Git", ok("config", "put", "pay.yml", file("pay.yml", "fee: 2")).err());
  }

  @Test
  void waitingFailsForACommitThatTheSourceDoesNotFollow() throws IOException {
    ok("source", "set", settings(Map.of("ref", "main", "labels", List.of("next"))));
    sync();
    var clone = new TestRepository(directory, "clone");
    environment.put("GIT_DIR", clone.directory().resolve(".git").toString());
    clone.commit("Unrelated", "pom.xml", "");
    assertContains("another repository", ok("source", "sync", "--wait").err());

    // It has none of the source's commits, like a shallow clone.
    clone.git("remote", "add", "origin", daemon.url("shop") + ".git");
    assertContains("Push it to 'main'", exits(1, "source", "sync", "--wait").err());

    clone.git("remote", "set-url", "origin", repository.directory().toString());
    clone.git("fetch", "origin");
    clone.git("checkout", "-b", "next", "origin/main");
    clone.commit("Grow", "cart.yml", "size: 2");
    clone.git("push", "origin", "next:other");
    assertContains("Push it to 'main'", exits(1, "source", "sync", "--wait").err());
    ok("source", "sync", "--wait", "--commit", "newest");

    clone.git("push", "origin", "next");
    assertContains("next", ok("source", "sync", "--wait").out());
    clone.commit("Grow again", "cart.yml", "size: 3");
    clone.git("tag", "next");
    exits(1, "source", "sync", "--wait");
  }

  @Test
  void waitingReportsAnEarlierHaltLikeALaterOne() throws IOException {
    ok("source", "set", settings(Map.of()));
    sync();
    ok("source", "set", settings(Map.of("rollout", Map.of("steps", "10:1h,100"))));
    String bad = repository.commit("Shrink", "cart.yml", "size: 0");
    exits(3, "source", "sync");
    Await.until(
        "the canary halts",
        () -> given().post(api("/rollouts/cart.yml?state=halted")).statusCode() == 200);

    assertContains("has halted", exits(3, "source", "sync", "--wait", "--commit", bad).out());
  }

  @Test
  void aLabelsNamespaceCanBeReadButNotEdited() throws IOException {
    String label = followLabel("cart.yml", "size: 2", "cart/banner.txt", "Size ${size}");
    String spring = "/ns/" + namespace + "/spring/cart/prod/next";

    var environment = given().get(spring).jsonPath();
    assertEquals(repository.git("rev-parse", "next"), environment.getString("version"));
    assertEquals("[[size:2]]", environment.getString("propertySources.source"));
    assertEquals("Size 2", given().get(spring + "/banner.txt").asString());
    assertEquals("size: 2", ok("config", "get", "cart.yml", "-n", label).out());
    assertContains("cart/banner.txt", ok("config", "list", "-n", label).out());
    JsonNode status = ok("source", "status", "--json", "-n", label).json();
    assertEquals("synced 0", status.path("state").asText() + " " + status.path("driftCount"));
    Await.until(
        Duration.ofSeconds(30),
        () -> "the client is current: " + ok("app", "list", "-n", label).out(),
        () -> ok("app", "list", "-n", label).out().matches("(?s).*cart +current +1.*"));

    String edit = file("cart.yml", "size: 3");
    assertContains("read-only", exits(1, "config", "put", "cart.yml", edit, "-n", label).err());
    assertContains("read-only", exits(1, "config", "delete", "cart.yml", "-n", label).err());
    assertContains("read-only", exits(1, "source", "delete", "-n", label).err());
    given().post(api("/copy?prefix=cart/&from=" + label)).then().statusCode(200);
    assertEquals("Size ${size}", ok("config", "get", "cart/banner.txt").out());
  }

  @Test
  void aCommitWakesThePollsOfALabel() throws IOException {
    String label = followLabel("shared/db.yml", "pool: 1");
    String item = "/api/v1/namespaces/" + label + "/configs/shared/db.yml";
    String etag = given().get(item).header("ETag");
    String batch =
        BatchPollRequests.body(
            BatchPollRequests.polledItem(
                label, "shared/db.yml", Long.parseLong(etag.replace("\"", ""))));
    var polls =
        List.of(
            Http.getAsync(item, "If-None-Match", etag, "Prefer", "wait=30"),
            Http.postAsync(
                BatchPollRequests.POLL,
                batch,
                "Content-Type",
                "application/json",
                "Prefer",
                "wait=30"));
    Await.until("the polls wait", () -> waiting.count() >= polls.size());

    repository.commit("Change", "shared/db.yml", "pool: 2");
    ok("source", "sync");

    polls.forEach(poll -> assertContains("pool: 2", poll.join().body()));
  }

  /** Commits files to the branch {@code next}, serves it, and returns its namespace. */
  private String followLabel(String... files) throws IOException {
    repository.git("checkout", "-b", "next");
    repository.commit("Branch", files);
    ok("source", "set", settings(Map.of("ref", "main", "labels", List.of("*"))));
    String label = SharedLabel.namespace(namespace, "next");
    Await.until(
        "the label is synced",
        () -> given().get(api("/source")).asString().contains(label + "\",\"state\":\"synced"));
    return label;
  }

  @Test
  void aRestoredNamespaceKeepsTheOrderOfItsRepositories() throws IOException {
    new TestRepository(directory, "base").commit("First", "cart.yml", "size: 0\ncolor: red");
    var base = Map.of("name", "base", "url", daemon.url("base"));
    ok("source", "set", settings(Map.of("repositories", List.of(base))));
    sync();
    String backup = directory.resolve("muster.backup").toString();
    ok("backup", "save", backup);

    ok("source", "set", settings(Map.of()), "--allow", "delete");
    ok("source", "delete");
    assertEquals("size: 1\n", cart());
    ok("restore", "namespace", namespace, backup, "--yes");
    assertEquals("color: red\nsize: 1\n", cart());
  }

  private String settings(Map<String, ?> fields) throws IOException {
    Map<String, Object> all = new HashMap<>(fields);
    all.put("url", daemon.url("shop"));
    return file("source.json", ApiClient.JSON.writeValueAsString(all));
  }

  private Run sync() {
    Await.until(
        "the source is synced", () -> ok("source", "status").out().contains("state: synced"));
    return ok("source", "sync");
  }

  private String doctor() {
    String all = run(new ByteArrayOutputStream(), "doctor").out();
    return all.lines().filter(line -> line.startsWith("sources ")).findFirst().orElseThrow();
  }

  private String cart() {
    return given().get("/ns/" + namespace + "/spring/cart-default.yml").asString();
  }
}

package dev.muster.cli;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.Await;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.SourceScheduler;
import dev.muster.gitsource.git.GitClient;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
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
    var scheduler = new SourceScheduler(store, secrets, () -> git);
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
    assertContains(
        "create cart.yml\ndelete old.txt", ok("source", "set", settings, "--dry-run").out());
    assertContains("unknown-source", exits(1, "source", "status", "--json").err());

    ok("source", "set", settings);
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
    assertContains("failed", ok("source", "status").out());
    assertContains("The Git sync fails in [" + namespace + "]", doctor());

    ok("source", "delete");
    assertFalse(doctor().contains(namespace));
    Await.until(
        "the label's namespace is deleted",
        () -> !ok("namespace", "list").out().contains(namespace + ".next."));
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
  void aRestoredNamespaceKeepsTheOrderOfItsRepositories() throws IOException {
    new TestRepository(directory, "base").commit("First", "cart.yml", "size: 0\ncolor: red");
    var base = Map.of("name", "base", "url", daemon.url("base"));
    ok("source", "set", settings(Map.of("repositories", List.of(base))));
    sync();
    String backup = directory.resolve("muster.backup").toString();
    ok("backup", "save", backup);

    ok("source", "set", settings(Map.of()));
    sync();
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
    return run(new ByteArrayOutputStream(), "doctor").out();
  }

  private String cart() {
    return given().get("/ns/" + namespace + "/spring/cart-default.yml").asString();
  }
}

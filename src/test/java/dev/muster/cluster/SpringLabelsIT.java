package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a Spring label gets the values of its own Git branch, or a 404. */
@Tag("extended")
class SpringLabelsIT {
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(20));
  private static final String API = "/api/v1/namespaces/";

  @TempDir static Path root;
  @AutoClose private static MusterProcess muster;
  @AutoClose private static GitDaemon daemon;

  private String base;
  private TestRepository repository;

  @BeforeAll
  static void start() throws IOException {
    daemon = new GitDaemon(root);
    muster =
        new MusterProcess(
            "labels", root.resolve("data"), Path.of("target", "cluster-logs", "SpringLabelsIT"));
    muster.set("muster.outbound.allow", "127.0.0.1/32").start();
    muster.awaitReady();
  }

  @BeforeEach
  void createRepository(TestInfo test) {
    base = test.getTestMethod().orElseThrow().getName();
    repository = new TestRepository(root, base);
  }

  @Test
  void aDefaultLabelGetsItsOwnBranch() throws IOException {
    commitTo("master", "develop");
    follow("", "develop");
    assertNotServed("master");
    assertNotServed("main");
    follow("-master", "master");
    assertServed("master", "master");
    assertServed("develop", "develop");
    HTTP.send(muster.uri(), "DELETE", API + base + "/source", null).expect(200);
    assertServed("master", "master");
    assertServed("main", "develop");
  }

  @Test
  void headServesTheNameOfItsBranch() throws IOException {
    commitTo("trunk");
    follow("", "HEAD");
    assertServed("trunk", "trunk");
    assertServed("HEAD", "trunk");
    assertNotServed("main");
    repository.git("branch", "-m", "stable");
    sync("", 200);
    assertServed("stable", "trunk");
    assertNotServed("trunk");
  }

  @Test
  void mainMeansMasterUntilTheRepositoryHasBoth() throws IOException {
    commitTo("master");
    follow("", "master");
    assertServed("main", "master");
    commitTo("main");
    sync("", 200);
    assertNotServed("main");
  }

  @Test
  void aDeletedBranchIsNotServed() throws IOException {
    commitTo("feature", "main", "other");
    follow("", "main");
    follow("-feature", "refs/heads/feature");
    assertServed("feature", "feature");
    repository.git("branch", "-D", "feature", "main");
    sync("", 409);
    sync("-feature", 409);
    assertNotServed("feature");
    assertNotServed("main");
    assertEquals("branch: main\n", spring("cart-default.yml").expect(200).text());
  }

  @Test
  void branchesWithOneNamespaceNameAreKeptApart() throws IOException {
    commitTo("main", "release/2", "release-2");
    follow("", "main");
    follow("-release-2", "release/2");
    assertServed("release(_)2", "release/2");
    assertNotServed("release-2");
    follow("-release-2", "release-2");
    assertNotServed("release(_)2");
    follow("-release_2", "release/2");
    assertServed("release(_)2", "release/2");
    assertServed("release-2", "release-2");
  }

  @Test
  void aNewRefIsServedOnceItsCommitIsPublished() throws IOException {
    commitTo("develop", "next");
    repository.commit("Break the cart", "cart.yml", "branch: [");
    follow("", "develop");
    putSource("", "next");
    sync("", 409);
    assertNotServed("next");
    assertServed("develop", "develop");
  }

  /** Creates branches whose files name them, and leaves the last one checked out. */
  private void commitTo(String... branches) {
    for (String branch : branches) {
      repository.git("checkout", "-q", "-b", branch);
      repository.commit("Add the cart", "cart.yml", "branch: " + branch);
    }
  }

  private void follow(String suffix, String ref) throws IOException {
    HTTP.put(muster.uri(), API + base + suffix, null).expect(200, 201);
    putSource(suffix, ref);
    sync(suffix, 200);
  }

  private void putSource(String suffix, String ref) {
    var source = Map.of("url", daemon.url(base), "ref", ref);
    Await.until(
        "the node supports sources",
        () -> HTTP.putJson(muster.uri(), API + base + suffix + "/source", source).status() != 422);
  }

  private void sync(String suffix, int status) {
    String path = API + base + suffix + "/source/sync";
    Await.until(
        "a sync responds with " + status,
        () -> HTTP.send(muster.uri(), "POST", path, null).status() == status);
  }

  private void assertServed(String label, String branch) throws IOException {
    for (String path : paths(label)) {
      String body = spring(path).expect(200).text().replace("\"", "").replace(" ", "");
      assertTrue(body.contains("branch:" + branch), path + " returned " + body);
    }
  }

  private void assertNotServed(String label) throws IOException {
    for (String path : paths(label)) {
      spring(path).expect(404);
    }
  }

  private static List<String> paths(String label) {
    return List.of(
        "cart/default/" + label,
        label + "/cart-default.yml",
        "cart/default/" + label + "/cart.yml");
  }

  private MusterClient.Response spring(String path) throws IOException {
    return HTTP.get(muster.uri(), "/ns/" + base + "/spring/" + path);
  }
}

package dev.muster.gitsource.git;

import static dev.muster.LimitsPage.mebibytes;
import static dev.muster.LimitsPage.row;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.LimitsPage;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.label.write.LabelBudget;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.gitsource.Fingerprints;
import dev.muster.gitsource.SourceJob;
import dev.muster.gitsource.SourceSettings;
import dev.muster.gitsource.git.GitSshServer.SshKey;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.memory.Heap;
import dev.muster.store.raft.tls.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches from the real Git programs over every transport. */
class GitClientTest {
  private static final OutboundPolicy LOOPBACK = OutboundPolicy.of("127.0.0.1/32", "::1/128");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir static Path root;
  private static Vertx vertx;
  private static GitDaemon daemon;
  private static String first;
  private static String head;

  private GitClient client = new GitClient(vertx, LOOPBACK);

  @BeforeAll
  static void start() throws IOException {
    vertx = Vertx.vertx();
    daemon = new GitDaemon(root);
    var repository = new TestRepository(root, "shop");
    first = repository.commit("First", "config/a.yaml", "a: 1", "README.md", "Hello");
    repository.git("tag", "-a", "-m", "Release", "v1");
    Files.createSymbolicLink(repository.directory().resolve("config/link"), Path.of("a.yaml"));
    head = repository.commit("Second\n\nWhy", "config/a.yaml", "a: 2", "config/ü/b.txt", "b");
    var large = new TestRepository(root, "large");
    byte[] noise = new byte[50_000];
    new Random(1).nextBytes(noise);
    large.commit("Large", "noise", HexFormat.of().formatHex(noise), "zeros", "0".repeat(1 << 20));
    large.git("branch", "large");
    large.commit("Small", "noise", null, "zeros", "0");
  }

  @AfterAll
  static void stop() {
    daemon.close();
    vertx.close();
  }

  private static Remote remote(String url) {
    return new Remote(GitUrl.parse(url), "", "", "", "");
  }

  private static Remote withToken(String url, String token) {
    return new Remote(GitUrl.parse(url), "ann", token, "", "");
  }

  private static GitHttpServer http() {
    return new GitHttpServer(vertx, root, new HttpServerOptions());
  }

  private Checkout fetch(Remote remote, String ref, String folder) throws IOException {
    return Heap.FETCHES.call(() -> {
      try (var download = client.fetch(remote, ref, "", null, 1, _ -> {})) {
        return download.checkout(folder, Exclusions.NONE);
      }
    });
  }

  private void assertFetches(Remote remote) throws IOException {
    Checkout checkout = fetch(remote, "main", "config");
    assertEquals(head, checkout.commit().id());
    assertEquals("a: 2", new String(checkout.files().get("a.yaml"), UTF_8));
    assertNull(client.fetch(remote, "main", "", checkout.commit(), 1, _ -> {}));
    assertEquals(List.of("HEAD", "main"), fetch(remote, "HEAD", "").commit().refNames());
  }

  private void assertFails(String reason, Remote remote, String ref) {
    String message = assertThrows(IOException.class, () -> fetch(remote, ref, "")).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void readsFolderOfBranchOrTag() throws IOException {
    Remote remote = remote(daemon.url("shop"));
    assertFetches(remote);
    Checkout checkout = fetch(remote, "HEAD", "config");
    assertEquals(Set.of("a.yaml", "link", "ü/b.txt"), checkout.files().keySet());
    assertEquals(Map.of("link", new Checkout.Link("a.yaml", false)), checkout.links());
    assertEquals(TestRepository.AUTHOR, checkout.commit().author());
    assertEquals("Second", checkout.commit().subject());
    assertEquals(first, fetch(remote, "v1", "").commit().id());
    Commit tagged = fetch(remote, "refs/tags/v1", "").commit();
    assertEquals(List.of("refs/tags/v1", "v1"), tagged.refNames());
    assertNull(client.fetch(remote, "refs/tags/v1", "", tagged, 1, _ -> {}));
  }

  @Test
  void namesSha256AsTheCauseInBothProtocols() throws IOException {
    new TestRepository(root, "sha256", "--object-format=sha256").commit("First", "a.yaml", "a: 1");
    assertFails("uses SHA-256", remote(daemon.url("sha256")), "main");
    try (var server = http()) {
      server.supportsVersion2 = false;
      assertFails("uses SHA-256", remote(server.url("sha256")), "main");
    }
  }

  @Test
  void namesWhatIsMissing() {
    Remote remote = remote(daemon.url("shop"));
    assertFails("no branch or tag 'master'", remote, "master");
    assertFails("not exported", remote(daemon.url("other")), "main");
    var error = assertThrows(IOException.class, () -> fetch(remote, "main", "README.md"));
    assertTrue(error.getMessage().contains("no folder 'README.md'"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fetchesOverHttpWithToken(boolean version2) throws IOException {
    try (var server = http().requiring("ann", "right")) {
      server.supportsVersion2 = version2;
      assertFetches(withToken(server.url("shop"), "right"));
      assertFails("401", withToken(server.url("shop"), "wrong"), "main");
      assertFails("404", withToken(server.url("other"), "right"), "main");
    }
  }

  @Test
  void followsRedirectWithoutTheTokenAndWithinThePolicy() throws IOException {
    try (var old = http();
        var moved = http()) {
      old.redirect = moved.url("");
      assertFetches(withToken(old.url("shop"), "token"));
      assertEquals(Set.of(""), Set.copyOf(moved.authorizations));
      old.redirect = moved.url("").replace("127.0.0.1", "127.0.0.2");
      assertFails("not allowed by muster.outbound.allow", remote(old.url("shop")), "main");
      old.redirect = old.url("");
      assertFails("redirected too often", remote(old.url("shop")), "main");
      old.redirect = daemon.url("");
      assertFails("redirected to a page", remote(old.url("shop")), "main");
    }
  }

  @Test
  void verifiesCertificateAndHostName() throws IOException {
    var authority = new TestAuthority("git");
    var spec = new TestAuthority.CertificateSpec("localhost", Duration.ofDays(1), "EC", List.of());
    Path folder = root.resolve("tls");
    authority.issue(folder, spec, authority);
    String ca = Files.readString(folder.resolve("ca.crt"));
    var keys =
        new PemKeyCertOptions().setCertPath(folder + "/tls.crt").setKeyPath(folder + "/tls.key");
    try (var plain = http();
        var server =
            new GitHttpServer(
                vertx, root, new HttpServerOptions().setSsl(true).setKeyCertOptions(keys))) {
      String url = "https://localhost:" + server.port() + "/shop";
      Remote trusting = new Remote(GitUrl.parse(url), "", "", "", ca);
      assertFetches(trusting);
      assertFails("certification path", remote(url), "main");
      GitUrl otherName = GitUrl.parse(url.replace("localhost", "127.0.0.1"));
      assertFails("subject alternative", new Remote(otherName, "", "", "", ca), "main");

      server.redirect = plain.url("");
      assertFails("from HTTPS to HTTP", trusting, "main");
    }
  }

  /** An HTTP server would wait for a line break, which a random handshake may not contain. */
  @Test
  void reportsAServerWithoutTls() {
    NetServer plain =
        vertx
            .createNetServer()
            .connectHandler(
                socket -> socket.handler(hello -> socket.write("HTTP/1.1 400 Bad Request\r\n\r\n")))
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    try {
      assertFails(
          "does not use TLS", remote("https://127.0.0.1:" + plain.actualPort() + "/shop"), "main");
    } finally {
      plain.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ed25519", "ecdsa", "rsa"})
  @Tag("extended")
  void fetchesOverSshAndVerifiesBothKeys(String type) throws IOException {
    SshKey user = SshKey.generate(root, type);
    SshKey host = SshKey.generate(root, type);
    SshKey otherHost = SshKey.generate(root, type.equals("ecdsa") ? "ed25519" : "ecdsa");
    try (var server = new GitSshServer(root, user, List.of(otherHost, host))) {
      GitUrl url = GitUrl.parse(server.url("shop"));
      String knownHosts = "# comment\n[127.0.0.1]:22 " + host.publicKey();
      assertFetches(new Remote(url, "", user.privateKey(), knownHosts, ""));
      assertFails(
          "is not in 'hostKeys'",
          new Remote(url, "", user.privateKey(), user.publicKey(), ""),
          "main");
      assertFails(
          "rejected the SSH key", new Remote(url, "", host.privateKey(), knownHosts, ""), "main");
      GitUrl missing = GitUrl.parse(server.url("it's;missing"));
      assertFails(
          "it's;missing' does not appear to be a git repository",
          new Remote(missing, "", user.privateKey(), knownHosts, ""),
          "main");
    }
  }

  @Test
  void connectsOnlyToAllowedAddresses() throws IOException {
    client = new GitClient(vertx, OutboundPolicy.of("127.0.0.2/32"));
    SshKey key = SshKey.generate(root, "ed25519");
    try (var server = http();
        var ssh = new GitSshServer(root, key, List.of(key))) {
      for (String url : List.of(daemon.url("shop"), server.url("shop"), ssh.url("shop"))) {
        var remote = new Remote(GitUrl.parse(url), "", key.privateKey(), key.publicKey(), "");
        assertFails("127.0.0.1 is not allowed", remote, "main");
      }
      assertEquals(List.of(), server.authorizations);
    }
  }

  @Test
  void limitsTheCommitButNotItsHistory() throws IOException {
    try (var server = http()) {
      for (String url : List.of(daemon.url("large"), server.url("large"))) {
        for (GitLimits limits :
            List.of(
                new GitLimits(20_000, 1 << 30, 100, MINUTE, MINUTE),
                new GitLimits(1 << 20, 500_000, 100, MINUTE, MINUTE),
                new GitLimits(1 << 20, 1 << 30, 3, MINUTE, MINUTE))) {
          client = new GitClient(vertx, LOOPBACK, limits);
          assertFails("too large", remote(url), "large");
          assertEquals(Set.of("zeros"), fetch(remote(url), "main", "").files().keySet());
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"git://", "http://", "ssh://git@"})
  void givesUpOnSilentServer(String scheme) throws IOException {
    SshKey key = SshKey.generate(root, "ed25519");
    client =
        new GitClient(vertx, LOOPBACK, new GitLimits(1_000, 1, 1, Duration.ofMillis(100), MINUTE));
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      GitUrl url = GitUrl.parse(scheme + "127.0.0.1:" + silent.getLocalPort() + "/a");
      assertFails(
          "Cannot fetch", new Remote(url, "", key.privateKey(), key.publicKey(), ""), "main");
    }
  }

  @Test
  void inflatesOnlyWithPermitAndDownloadsWithoutIt() throws IOException {
    var acquired = new AtomicInteger();
    var permits =
        new Semaphore(1) {
          @Override
          public void acquireUninterruptibly() {
            assertTrue(tryAcquire());
            acquired.incrementAndGet();
          }
        };
    Remote remote = remote(daemon.url("large"));
    client =
        new GitClient(
            vertx, LOOPBACK, new GitLimits(20_000, 1 << 30, 100, MINUTE, MINUTE), permits);
    assertFails("bytes to download", remote, "large");
    assertEquals(0, acquired.get());
    client =
        new GitClient(
            vertx, LOOPBACK, new GitLimits(1 << 20, 500_000, 100, MINUTE, MINUTE), permits);
    assertFails("more than 500000 bytes", remote, "large");
    assertEquals(1, acquired.get());
    Heap.FETCHES.run(() -> {
      try (var download = client.fetch(remote, "main", "", null, 1, _ -> {})) {
        assertEquals(Set.of("zeros"), download.checkout("", Exclusions.NONE).files().keySet());
        assertEquals(0, permits.availablePermits());
      }
    });
    assertEquals(1, permits.availablePermits());
  }

  @Test
  void limitsTotalTime() {
    client = new GitClient(vertx, LOOPBACK, new GitLimits(1_000, 1, 1, MINUTE, Duration.ZERO));
    assertFails("took more than", remote(daemon.url("shop")), "main");
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable(
        "guides/git-sources.md",
        "Git source",
        List.of(
            row("Download of one commit", mebibytes(GitLimits.DOWNLOAD_BYTES_MAX)),
            row(
                "Whole commit, uncompressed",
                "%s, %,d files and folders, %s per file",
                mebibytes(GitLimits.UNPACKED_BYTES_MAX),
                GitLimits.OBJECTS_MAX,
                mebibytes(GitLimits.OBJECT_BYTES_MAX)),
            row(
                "Files in `folder`",
                "%,d, %s",
                TransferLimits.FILES_MAX,
                mebibytes(TransferLimits.CONTENTS_BYTES_MAX)),
            row(
                "Item names in total, including `into`",
                "%d KiB",
                Fingerprints.NAMES_BYTES_MAX >> 10),
            row(
                "Duration of a fetch",
                "%d s, or %d s without a response",
                GitLimits.TOTAL_SECONDS_MAX,
                GitLimits.IDLE_SECONDS_MAX),
            row(
                "Repositories of a source, which share the limit on files",
                "%d",
                RepositoryLayout.REPOSITORIES_MAX),
            row("Labels of a source (`labelsMax`)", "%,d", SourceSettings.LABELS_MAX),
            row(
                "Space for the labels of a source",
                "%d%% of the data budget, and %d%% of the namespace's `bytesMax`",
                LabelBudget.OWNER_PERCENT,
                LabelBudget.QUOTA_PERCENT),
            row("Space for all labels", "%d%% of the data budget", LabelBudget.ALL_PERCENT),
            row("Patterns in one list", "%d", SourceSettings.PATTERNS_MAX),
            row("Redirects", "%d", GitLimits.REDIRECTS_MAX),
            row("Concurrent syncs", "%d", SourceJob.SYNCS_MAX)));
  }
}

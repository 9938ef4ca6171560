package dev.muster.cluster;

import static dev.muster.cluster.NativeNode.API;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.gitsource.git.GitHttpServer;
import dev.muster.gitsource.git.GitSshServer;
import dev.muster.gitsource.git.GitSshServer.SshKey;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.store.raft.tls.MemberTlsFiles;
import dev.muster.store.raft.tls.TestAuthority;
import dev.muster.store.raft.tls.TestAuthority.CertificateSpec;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.Json;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the connections that the native executable opens, with a trust store set at run time. */
@Tag("native")
class NativeOutboundIT {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final List<String> received = new CopyOnWriteArrayList<>();

  @TempDir static Path directory;
  private static Vertx vertx;
  private static HttpServerOptions https;
  private static int port;
  private static NativeNode node;
  private static TestRepository repository;

  @BeforeAll
  static void start() throws Exception {
    TestAuthority authority = new TestAuthority("private");
    var localhost = new CertificateSpec("localhost", Duration.ofDays(1), "EC", List.of());
    MemberTlsFiles tls = authority.issue(directory.resolve("tls"), localhost, authority);
    https =
        new HttpServerOptions()
            .setSsl(true)
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertPath(tls.certificate().toString())
                    .setKeyPath(tls.key().toString()));
    vertx = Vertx.vertx();
    port =
        vertx
            .createHttpServer(https)
            .requestHandler(request ->
                request
                    .body()
                    .onSuccess(body -> received.add(body.toString()))
                    .onSuccess(body -> request.response().end()))
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join()
            .actualPort();
    repository = new TestRepository(directory, "config");
    repository.commit("First", "a.yaml", "a: 1");

    node = new NativeNode(directory);
    node.process
        .set("javax.net.ssl.trustStore", trustStore(tls.ca()).toString())
        .set("javax.net.ssl.trustStorePassword", "password")
        .set("muster.secrets.keys", "k1:" + Base64.getEncoder().encodeToString(new byte[32]));
    node.start();
  }

  @AfterAll
  static void stop() {
    node.close();
    vertx.close();
  }

  @Test
  void passesAnHttpsHealthCheck() throws IOException {
    String instances = API + "/services/web/instances";
    var check = Map.of("id", "web", "type", "http", "scheme", "https", "intervalSeconds", 1);
    put(instances + "/w1", Map.of("address", "localhost", "port", port, "checks", List.of(check)));
    Await.until(
        WITHIN,
        () -> "the check passes",
        () -> !node.get(instances + "?health=passing").json().path("instances").isEmpty());
  }

  @Test
  void postsAWebhook() throws IOException {
    put(API + "/webhooks/ci", Map.of("url", "https://localhost:" + port, "secret", "s".repeat(32)));
    node.send("PUT", API + "/configs/hooked.yaml", "a: 1").expect(201);
    Await.until(
        WITHIN,
        () -> "the event is among " + received,
        () -> received.stream().anyMatch(event -> event.contains("\"name\":\"hooked.yaml\"")));
  }

  @Test
  void syncsFromGitOverHttps() throws IOException {
    try (var server = new GitHttpServer(vertx, directory, https).requiring("git", "token")) {
      String url = "https://localhost:" + server.port() + "/config";
      assertSyncs("https", Map.of("url", url, "token", "token"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ed25519", "ecdsa", "rsa"})
  void syncsFromGitOverSsh(String type) throws IOException {
    SshKey key = SshKey.generate(directory, type);
    try (var server = new GitSshServer(directory, key, List.of(key))) {
      String url = server.url("config");
      assertSyncs(
          type, Map.of("url", url, "sshKey", key.privateKey(), "hostKeys", key.publicKey()));
    }
  }

  /** The old server is the node's own Consul API in another namespace. */
  @Test
  void migratesFromConsulThroughABridge() throws Exception {
    String shop = "/api/v1/namespaces/shop";
    String instances = shop + "/services/cart/instances";
    put(shop + "-old", Map.of());
    put(
        shop + "-old/services/cart/instances/c1",
        Map.of("address", "127.0.0.2", "port", 80, "ephemeral", false));
    node.send("PUT", "/ns/shop-old/v1/kv/a.yaml", "a: 1").expect(200);
    node.shell(
        """
        export MUSTER_NAMESPACE=shop
        muster migrate consul --from "$MUSTER_URL/ns/shop-old" --dry-run
        muster migrate consul --from "$MUSTER_URL/ns/shop-old"
        muster bridge list
        muster bridge status consul
        """);
    assertEquals(List.of("127.0.0.2"), node.get(instances).json().findValuesAsText("address"));
    assertEquals("a: 1", node.get(shop + "/configs/a.yaml").text());

    node.send("PUT", "/ns/shop-old/v1/kv/a.yaml", "a: 2").expect(200);
    node.shell(
        """
        export MUSTER_NAMESPACE=shop
        muster bridge cut-over consul
        muster bridge delete consul --anyway
        """);
    assertEquals(List.of(), node.get(instances).json().findValuesAsText("address"));
    assertEquals("a: 2", node.get(shop + "/configs/a.yaml").text());
  }

  private static void assertSyncs(String namespace, Map<String, ?> source) throws IOException {
    String path = "/api/v1/namespaces/" + namespace;
    put(path, Map.of());
    put(path + "/source", source);
    String status = node.send("POST", path + "/source/sync", "").expect(200).text();
    assertEquals("a: 1", node.get(path + "/configs/a.yaml").text(), status);
  }

  private static void put(String path, Map<String, ?> body) throws IOException {
    node.sendJson("PUT", path, Json.encode(body)).expect(200, 201);
  }

  private static Path trustStore(Path ca) throws Exception {
    Path file = directory.resolve("trust.p12");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(ca);
        OutputStream out = Files.newOutputStream(file)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
      store.store(out, "password".toCharArray());
    }
    return file;
  }
}

package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Three nodes that require tokens, and use TLS with their clients and with each other. */
final class SecureCluster {
  private static final String ADMIN_TOKEN = "muster_admin_" + "0123456789".repeat(4);

  final List<String> urls =
      Stream.generate(() -> "https://127.0.0.1:" + Servers.freePort()).limit(3).toList();
  final Path certificate;

  private final Servers servers;
  private final Path key;
  private final HttpClient http;
  private final String members =
      "n0@127.0.0.1:%d,n1@127.0.0.1:%d,n2@127.0.0.1:%d"
          .formatted(Servers.freePort(), Servers.freePort(), Servers.freePort());
  private final List<Process> nodes = new ArrayList<>();

  SecureCluster(Servers servers) throws IOException, GeneralSecurityException {
    this.servers = servers;
    this.certificate = servers.directory.resolve("tls.crt");
    this.key = servers.directory.resolve("tls.key");
    String openssl =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=muster -addext subjectAltName=IP:127.0.0.1";
    List<String> command = new ArrayList<>(List.of(openssl.split(" ")));
    command.addAll(List.of("-out", certificate.toString(), "-keyout", key.toString()));
    assertEquals(0, servers.launch("openssl", command).onExit().join().exitValue());
    this.http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(trusting(certificate))
            .build();
  }

  private static SSLContext trusting(Path certificate)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (var pem = Files.newInputStream(certificate)) {
      store.setCertificateEntry(
          "muster", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  void start() {
    for (int i = 0; i < urls.size(); i++) {
      nodes.add(startNode(i));
    }
    for (String url : urls) {
      Servers.until(url + " is ready", () -> sendTo(url, "GET", "access/me", "").status() == 200);
    }
  }

  private Process startNode(int index) {
    return servers.java(
        "muster-" + index,
        Servers.MUSTER_JAR,
        List.of(
            "quarkus.http.host=127.0.0.1",
            "quarkus.http.insecure-requests=disabled",
            "quarkus.http.ssl-port=" + URI.create(urls.get(index)).getPort(),
            "quarkus.tls.key-store.pem.muster.cert=" + certificate,
            "quarkus.tls.key-store.pem.muster.key=" + key,
            "muster.cluster.tls.certificate=" + certificate,
            "muster.cluster.tls.key=" + key,
            "muster.cluster.tls.ca=" + certificate,
            "muster.cluster.members=" + members,
            "muster.node.name=n" + index,
            "muster.data.dir=" + servers.directory.resolve("data-" + index),
            "muster.access.tokens-on-loopback=true",
            "muster.access.first-token=" + ADMIN_TOKEN,
            "muster.secrets.keys=test:" + Base64.getEncoder().encodeToString(new byte[32]),
            "muster.zookeeper.enabled=false",
            "muster.nacos.enabled=false"));
  }

  /** Kills the leader, and starts it again once another node leads. */
  void changeLeader() {
    String killed = leader();
    int index = Integer.parseInt(killed.substring(1));
    nodes.get(index).destroyForcibly().onExit().join();
    Servers.until("a new leader", () -> leader().matches("(?!" + killed + ")n\\d"));
    nodes.set(index, startNode(index));
  }

  /** Returns a new token that may read and register in a namespace. */
  String createToken(String namespace) {
    return createToken(namespace, "read", "register");
  }

  String createToken(String namespace, String... verbs) {
    send(
        "PUT",
        "access/roles/" + namespace,
        "{\"grants\":[{\"verbs\":[\"%s\"],\"on\":\"/namespaces/%s\"}]}"
            .formatted(String.join("\",\"", verbs), namespace));
    String request = "{\"name\":\"%1$s\",\"roles\":[\"%1$s\"]}".formatted(namespace);
    return send("POST", "access/tokens", request).path("token").asText();
  }

  private String leader() {
    return send("GET", "cluster", "").path("leader").asText();
  }

  /**
   * Sends a request below {@code /api/v1/} to the first node that can serve it. It must succeed.
   */
  JsonNode send(String method, String path, String body) {
    Servers.Response response = serve(method, path, body);
    assertTrue(response.status() / 100 == 2, path + ": " + response);
    return response.json();
  }

  /** Reads a resource, or returns a missing node if it does not exist. */
  JsonNode find(String path) {
    Servers.Response response = serve("GET", path, "");
    assertTrue(response.status() == 200 || response.status() == 404, path + ": " + response);
    return response.status() == 200 ? response.json() : Servers.JSON.missingNode();
  }

  private Servers.Response serve(String method, String path, String body) {
    List<Servers.Response> served = new ArrayList<>();
    Servers.until(
        method + " " + path,
        () ->
            urls.stream()
                .map(url -> sendTo(url, method, path, body))
                .filter(response -> response.status() != 0 && response.status() != 503)
                .anyMatch(served::add));
    return served.get(0);
  }

  private Servers.Response sendTo(String url, String method, String path, String body) {
    return Servers.send(
        http,
        HttpRequest.newBuilder(URI.create(url + "/api/v1/" + path))
            .timeout(Duration.ofSeconds(30))
            .header("Authorization", "Bearer " + ADMIN_TOKEN)
            .header("Content-Type", Servers.contentType(path))
            .method(method, HttpRequest.BodyPublishers.ofString(body)));
  }
}

package dev.muster.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.Muster;
import dev.muster.client.MusterNode;
import dev.muster.client.TestCa;
import dev.muster.client.internal.transport.TlsFiles;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** A node that requires TLS, a client certificate and a token, with the catalog's configuration. */
final class SecuredShop {
  static final String API_KEY = "the-key-that-only-the-server-has";

  final MusterNode node;
  final String token;
  final Path ca;
  private final TestCa.Issued identity;
  private final HttpClient http;
  private final String adminToken;

  SecuredShop(Path directory) throws Exception {
    this(directory, "required");
  }

  /** Takes the setting for client certificates. With {@code none}, a token is enough. */
  SecuredShop(Path directory, String clientCertificates) throws Exception {
    TestCa authority = new TestCa(directory);
    ca = authority.certificate();
    identity = authority.issue("catalog");
    http =
        HttpClient.newBuilder()
            .sslContext(new TlsFiles(ca, identity.certificate(), identity.key()).load())
            .build();
    node = new MusterNode(directory).withMutualTls(authority);
    node.set("muster.access.client-certificates", clientCertificates).start();
    node.putAsAdmin(
        "access/roles/shop",
        """
        {"grants": [{"verbs": ["read", "reveal", "register"], "on": "/namespaces/shop"}]}\
        """);
    adminToken = Files.readString(directory.resolve("data/admin-token")).strip();
    token =
        send(
                "POST",
                "access/tokens",
                "application/json",
                "{\"name\":\"shop\",\"roles\":[\"shop\"]}")
            .getString("token");
    send("PUT", "namespaces/shop", "application/json", "{}");
    put("configs/application.yml?secret=true", "catalog.api-key: " + API_KEY);
    put("configs/catalog.yml", example("config-repo/catalog.yml"));
  }

  static String example(String file) throws IOException {
    return Files.readString(Shop.ROOT.resolve("examples").resolve(file));
  }

  /** Returns the settings with which an application connects. */
  Map<String, String> settings(Path cache) {
    return Map.of(
        "muster.url", node.uri().toString(),
        "muster.token", token,
        "muster.tls.ca", ca.toString(),
        "muster.tls.certificate", identity.certificate().toString(),
        "muster.tls.key", identity.key().toString(),
        "muster.cache-directory", cache.toString());
  }

  /** Returns the same settings as environment variables. */
  Map<String, String> environment(Path cache) {
    return settings(cache).entrySet().stream()
        .collect(
            Collectors.toMap(
                setting -> setting.getKey().replaceAll("\\W", "_").toUpperCase(Locale.ROOT),
                Map.Entry::getValue));
  }

  Muster client() {
    return Muster.builder()
        .server(node.uri())
        .namespace("shop")
        .token(token)
        .caCertificates(ca)
        .clientCertificate(identity.certificate(), identity.key())
        .build();
  }

  JsonPath get(String path) throws Exception {
    return send("GET", "namespaces/shop/" + path, "text/plain", "");
  }

  void put(String path, String yaml) throws Exception {
    send("PUT", "namespaces/shop/" + path, "text/plain", yaml);
  }

  void delete(String path) throws Exception {
    send("DELETE", "namespaces/shop/" + path, "text/plain", "");
  }

  void saveBackup(Path file) throws Exception {
    var response = http.send(request("cluster/backup").build(), BodyHandlers.ofFile(file));
    assertEquals(200, response.statusCode());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(node.uri().resolve("/api/v1/" + path))
        .timeout(Duration.ofSeconds(30))
        .header("Authorization", "Bearer " + adminToken);
  }

  JsonPath send(String method, String path, String type, String body) throws Exception {
    HttpRequest request =
        request(path)
            .header("Content-Type", type)
            .method(method, BodyPublishers.ofString(body))
            .build();
    var response = http.send(request, BodyHandlers.ofString());
    assertEquals(2, response.statusCode() / 100, response.body());
    return JsonPath.from(response.body());
  }
}

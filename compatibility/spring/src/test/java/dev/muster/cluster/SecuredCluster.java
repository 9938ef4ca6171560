package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.MusterClient.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Runs three nodes that require tokens, and sends requests to them as the administrator. */
final class SecuredCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  static final MusterClient HTTP = new MusterClient(TIMEOUT);
  static final String NAMESPACE = "/namespaces/default";

  private static final HttpClient UPLOADS =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final MusterCluster cluster;
  private String adminToken;

  /** Starts the nodes without waiting for them. */
  SecuredCluster(Path data, Map<String, String> settings) {
    cluster = new MusterCluster(3, data, Path.of("target", "muster"));
    for (MusterProcess node : cluster.nodes()) {
      settings.forEach(node::set);
      node.set("muster.access.tokens-on-loopback", "true")
          .set("muster.access.trusted-proxies", "127.0.0.1")
          .set("muster.secrets.keys", "test:" + Base64.getEncoder().encodeToString(new byte[32]))
          .set("muster.apollo.advertised-urls", urls(""))
          .start();
    }
  }

  void awaitReady() {
    cluster.start();
    Await.until(
        TIMEOUT,
        () -> "a valid admin token",
        () -> {
          for (MusterProcess node : cluster.nodes()) {
            Path file = node.data().resolve("admin-token");
            if (Files.exists(file)) {
              adminToken = Files.readString(file).strip();
            }
          }
          return adminToken != null && get("/api/v1/access/me", adminToken).status() == 200;
        });
  }

  URI uri() {
    return running().get(0);
  }

  String urls(String path) {
    return cluster.uris().stream()
        .map(uri -> uri.resolve(path).toString())
        .collect(Collectors.joining(","));
  }

  Response get(String path, String token) throws IOException {
    return HTTP.get(uri(), path, "Authorization", "Bearer " + token);
  }

  void publish(String item, String content) throws IOException {
    admin("PUT", NAMESPACE + "/configs/" + item, content);
  }

  /** Imports files as the migration guide does, and creates the namespace if necessary. */
  void mirror(String namespace, Map<String, String> files) throws Exception {
    var archive = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(archive)) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
    admin("PUT", "/namespaces/" + namespace, "{}");
    var request =
        HttpRequest.newBuilder(
                uri()
                    .resolve(
                        "/api/v1/namespaces/"
                            + namespace
                            + "/import?mode=mirror&invalid=keep&allow=break,drop,empty,delete"))
            .header("Authorization", "Bearer " + adminToken)
            .header("Content-Type", "application/zip")
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofByteArray(archive.toByteArray()));
    var response = UPLOADS.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
  }

  /** Starts the command line, with both of its outputs in a file. */
  Process command(String token, Path output, String... arguments) throws IOException {
    var builder =
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.command().addAll(JavaProgram.QUICK_START);
    builder.command().addAll(List.of("-jar", MusterProcess.jar().toString()));
    builder.command().addAll(List.of(arguments));
    builder.environment().keySet().removeIf(name -> name.startsWith("MUSTER_"));
    builder.environment().putAll(Map.of("MUSTER_URL", urls(""), "MUSTER_TOKEN", token));
    Process process = builder.start();
    Guardian.guard(process);
    return process;
  }

  ApplicationStatus applications() {
    return new ApplicationStatus(cluster, List.of("Authorization", "Bearer " + adminToken));
  }

  String adminToken() {
    return adminToken;
  }

  String createToken(String name, String role) throws IOException {
    return admin(
            "POST", "/access/tokens", "{\"name\":\"%s\",\"roles\":[\"%s\"]}".formatted(name, role))
        .json()
        .path("token")
        .asText();
  }

  /** Creates a role that reads the items and secrets at or below a path. */
  void createRole(String name, String path) throws IOException {
    admin(
        "PUT",
        "/access/roles/" + name,
        "{\"grants\":[{\"verbs\":[\"read\",\"reveal\"],\"on\":\"%s\"}]}".formatted(path));
  }

  /** Sends a write, and returns once every running node has applied it. */
  Response admin(String method, String path, String body) throws IOException {
    Response response =
        HTTP.send(
                uri(),
                method,
                "/api/v1" + path,
                body,
                "Authorization",
                "Bearer " + adminToken,
                "Content-Type",
                body.startsWith("{") ? "application/json" : "text/plain")
            .expect(200, 201);
    awaitQuorum();
    return response;
  }

  void killLeader() throws IOException {
    awaitQuorum();
    String leader = get("/api/v1/cluster", adminToken).json().path("leader").asText();
    cluster.nodes().stream()
        .filter(node -> node.name().equals(leader))
        .findFirst()
        .orElseThrow()
        .kill();
  }

  void awaitQuorum() {
    for (URI node : running()) {
      Await.until(
          TIMEOUT,
          () -> "a linearizable read on " + node,
          () ->
              HTTP.get(
                          node,
                          "/api/v1/namespaces?consistency=linearizable",
                          "Authorization",
                          "Bearer " + adminToken)
                      .status()
                  == 200);
    }
  }

  private List<URI> running() {
    return cluster.nodes().stream().filter(MusterProcess::isAlive).map(MusterProcess::uri).toList();
  }

  @Override
  public void close() {
    cluster.close();
  }
}

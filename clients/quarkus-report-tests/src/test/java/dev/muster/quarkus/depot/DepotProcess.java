package dev.muster.quarkus.depot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.Await;
import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** The packaged application, with a namespace, a port and a cache that outlast its restarts. */
final class DepotProcess implements AutoCloseable {
  static final String ITEM = "depot.yaml";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final Operator operator;
  private final Path directory;
  private final int port = MusterNode.freePort();
  private final ServerSocket silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());
  private Process process;
  private int starts;

  DepotProcess(MusterNode node, String namespace, Path directory) throws IOException {
    this.operator = new Operator(node.uri(), namespace).createNamespace();
    this.directory = directory;
    operator
        .put(
            "application.yaml",
            """
            quarkus.http.port: %1$d
            self: http://127.0.0.1:%1$d
            quarkus.rest-client.echo.url: ${self}/echo/a
            portable/mp-rest/url: ${self}/echo/a
            quarkus.rest-client.silent: {url: "http://127.0.0.1:%2$d", read-timeout: 10}
            quarkus.stork.stock.service-discovery: {type: static, address-list: "127.0.0.1:1,127.0.0.1:2"}
            quarkus.http.cors: {enabled: true, origins: "http://a.test"}
            quarkus.datasource.jdbc.url: jdbc:h2:mem:a
            inventory.cron: 0 0 0 1 1 ?
            filter: {stamp: 1, tags: [a]}
            fleet.trucks: [{name: van}]
            rates.eu: 1
            zone: Europe/Paris
            followed: a
            logged: a
            lazy: a
            live: a
            busy: a
            """
                .formatted(port, silent.getLocalPort()))
        .put(ITEM, "{}");
  }

  /** Ends the running process and starts another. Returns whether that has come up. */
  boolean restart(URI server) throws Exception {
    return restart(server, "prod");
  }

  boolean restart(URI server, String profile) throws Exception {
    stop();
    starts++;
    ProcessBuilder command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dquarkus.http.host=127.0.0.1",
            "-Dquarkus.profile=" + profile,
            "-Dmuster.url=" + server,
            "-Dmuster.namespace=" + operator.namespace(),
            "-Dmuster.client-name=depot-" + starts,
            "-Dmuster.cache-directory=cache",
            "-Dmuster.start-timeout-millis=60000",
            "-jar",
            Path.of("target/quarkus-app/quarkus-run.jar").toAbsolutePath().toString());
    command.environment().put("REGION", "eu");
    command.environment().put("BETA", "true"); // The build has not had it, so it has no effect.
    process =
        command
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Await.untilStarted(
        () -> "the start ends. The log:\n" + log(),
        () -> !process.isAlive() || log().contains("Installed features"));
    return process.isAlive();
  }

  @Override
  public void close() throws IOException {
    stop();
    silent.close();
  }

  private void stop() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  String log() {
    return assertDoesNotThrow(() -> Files.readString(directory.resolve("log"), ISO_8859_1));
  }

  Properties behavior() {
    HttpResponse<String> response = get("/behavior", "http://a.test");
    assertEquals(200, response.statusCode(), this::log);
    Properties behavior = new Properties();
    assertDoesNotThrow(() -> behavior.load(new StringReader(response.body())));
    behavior.put("header", response.headers().firstValue("Depot").orElse(""));
    behavior.put("cors", Integer.toString(get("/echo/a", "http://b.test").statusCode()));
    return behavior;
  }

  /** Makes the application read a key, and returns the value. */
  String lookUp(String key) {
    return get("/lookup/" + key, "http://a.test").body();
  }

  private HttpResponse<String> get(String path, String origin) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Origin", origin)
            .build();
    return assertDoesNotThrow(
        () -> HTTP.send(request, HttpResponse.BodyHandlers.ofString()), this::log);
  }

  /** Publishes the item, and returns the first report on it. */
  Map<?, ?> publish(String yaml) {
    operator.put(ITEM, yaml);
    return report();
  }

  /**
   * Waits for this process's report on the item's canary or, without one, its published content.
   */
  Map<?, ?> report() {
    return assertDoesNotThrow(
        () -> operator.awaitReportOf("depot-" + starts, ITEM),
        () -> operator.get("/reports/" + ITEM) + log());
  }
}

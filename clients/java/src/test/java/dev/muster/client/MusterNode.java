package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.framework.ServerJvm;
import dev.muster.client.internal.transport.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the packaged server as a process that can be killed and restarted with the same port and
 * data.
 */
public final class MusterNode {
  // Below the ephemeral range, so that no outgoing connection takes the port while the node is
  // down, and below the ports of the server's tests, which can run at the same time.
  private static final int PORT_FIRST = 11_000;
  private static final int PORT_LAST = 15_000;
  private static final int PORT_TRIES_MAX = 1_000;
  private static final long EXIT_SECONDS = 60;

  /** On a busy machine, a node's first TLS handshake takes many seconds. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

  private HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private String scheme = "http";
  private final Path directory;
  private final int port;
  private final Map<String, String> settings = new TreeMap<>(Map.of("muster.node.name", "n1"));
  private Path jar = jar();
  private Process process;

  public MusterNode(Path directory) {
    this.directory = directory;
    this.port = freePort();
  }

  public static int freePort() {
    Random random = new Random();
    for (int i = 0; i < PORT_TRIES_MAX; i++) {
      int port = random.nextInt(PORT_FIRST, PORT_LAST);
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return port;
      } catch (IOException taken) {
        // Try another port.
      }
    }
    throw new AssertionError("no free port from " + PORT_FIRST + " to " + PORT_LAST);
  }

  public URI uri() {
    return URI.create(scheme + "://127.0.0.1:" + port);
  }

  /** Serves only HTTPS, and requires a client certificate from this CA and authentication. */
  public MusterNode withMutualTls(TestCa ca) throws Exception {
    TestCa.Issued server = ca.issue("server");
    Files.writeString(
        Files.createDirectories(directory.resolve("config")).resolve("application.properties"),
        """
        quarkus.http.insecure-requests=disabled
        quarkus.http.ssl-port=%d
        quarkus.tls.key-store.pem.muster.cert=%s
        quarkus.tls.key-store.pem.muster.key=%s
        quarkus.tls.trust-store.pem.certs=%s
        muster.access.client-certificates=required
        muster.access.tokens-on-loopback=true
        """
            .formatted(port, server.certificate(), server.key(), ca.certificate()));
    scheme = "https";
    TestCa.Issued admin = ca.issue("admin");
    http =
        HttpClient.newBuilder()
            .sslContext(new TlsFiles(ca.certificate(), admin.certificate(), admin.key()).load())
            .build();
    return this;
  }

  /** Sends a JSON body to a path below /api/v1/ with the initial admin token. */
  public void putAsAdmin(String path, String json) throws Exception {
    sendAsAdmin("PUT", path, json);
  }

  /** Like {@link #putAsAdmin} for any method. Returns the JSON object of the response. */
  public Map<String, Object> sendAsAdmin(String method, String path, String json) throws Exception {
    Path token = directory.resolve("data/admin-token");
    Await.until("the node has written " + token, () -> Files.exists(token));
    HttpRequest request =
        HttpRequest.newBuilder(uri().resolve("/api/v1/" + path))
            .header("Authorization", "Bearer " + Files.readString(token).strip())
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build();
    var response = http.send(request, BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw new AssertionError(response.body());
    }
    return Json.object(response.body().getBytes(StandardCharsets.UTF_8));
  }

  /** Runs another build of the server. */
  MusterNode withJar(Path otherJar) {
    jar = otherJar;
    return this;
  }

  /** Changes a setting for the next start. */
  public MusterNode set(String key, String value) {
    settings.put(key, value);
    return this;
  }

  /** Starts the node and waits until it is ready. */
  public MusterNode start() throws Exception {
    return launch().awaitReady();
  }

  MusterNode launch() throws IOException {
    process = run();
    return this;
  }

  MusterNode awaitReady() throws InterruptedException {
    Await.untilStarted(() -> "the node is ready. Its log:\n" + log(), this::isReady);
    return this;
  }

  /** Runs a command of the CLI in the node's directory or, without arguments, the node itself. */
  public Process run(String... arguments) throws IOException {
    Files.createDirectories(directory);
    List<String> command =
        new ArrayList<>(
            List.of(
                ServerJvm.ofThisMachine().command(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m",
                // The JVM ignores a startup cache that is missing or does not fit.
                "-XX:AOTCache=" + jar.getParent().resolveSibling("cache/server.aot"),
                "-XX:+UseCompactObjectHeaders",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTReplayTraining",
                "-Dmuster.secrets.keys=test:" + Base64.getEncoder().encodeToString(new byte[32]),
                "-Dmuster.data.dir=" + directory.resolve("data"),
                "-Dquarkus.http.host=127.0.0.1",
                "-Dquarkus.http.port=" + port,
                "-Dmuster.nacos.enabled=false",
                "-Dmuster.zookeeper.port=0"));
    settings.forEach((key, value) -> command.add("-D" + key + "=" + value));
    command.addAll(List.of("-jar", jar.toString()));
    command.addAll(List.of(arguments));
    Process started =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve("node.log").toFile()))
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
    return started;
  }

  private boolean isReady() {
    if (!process.isAlive()) {
      throw new AssertionError(
          "the node has ended with exit code " + process.exitValue() + ". Its log:\n" + log());
    }
    try {
      HttpRequest request =
          HttpRequest.newBuilder(uri().resolve("/q/health/ready")).timeout(PROBE_TIMEOUT).build();
      return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException notYet) {
      return false;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** For failure messages, because JUnit deletes the node's directory. */
  private String log() {
    return assertDoesNotThrow(() -> Files.readString(directory.resolve("node.log")));
  }

  /** Returns the id of the current or last process. */
  public long pid() {
    return process.pid();
  }

  /** Kills the node with SIGKILL. */
  public void kill() throws InterruptedException {
    process.destroyForcibly();
    if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("the node " + process.pid() + " did not exit");
    }
  }

  public static Path jar() {
    Path jar =
        Path.of(System.getProperty("muster.jar", "../../target/quarkus-app/quarkus-run.jar"))
            .toAbsolutePath()
            .normalize();
    if (!Files.exists(jar)) {
      throw new IllegalStateException(
          "there is no "
              + jar
              + ": package the root project first (./mvnw -DskipTests package), or set the system"
              + " property muster.jar");
    }
    return jar;
  }

  public void close() throws InterruptedException {
    if (process != null) {
      kill();
    }
  }
}

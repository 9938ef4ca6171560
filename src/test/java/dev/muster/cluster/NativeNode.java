package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** A node that runs the native executable, and a shell whose {@code muster} is that executable. */
final class NativeNode implements AutoCloseable {
  static final String API = "/api/v1/namespaces/default";

  final MusterProcess process;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final Path directory;

  NativeNode(Path directory) throws IOException {
    this.directory = directory;
    String executable =
        Objects.requireNonNull(System.getProperty("muster.executable"), "Set -Dmuster.executable.");
    Files.createSymbolicLink(directory.resolve("muster"), Path.of(executable).toAbsolutePath());
    process = new MusterProcess("n1", directory.resolve("data"), directory);
  }

  /** Starts the node and creates the default namespace. */
  NativeNode start() throws IOException {
    process.start().awaitReady();
    send("PUT", API, "").expect(200, 201);
    return this;
  }

  MusterClient.Response get(String path, String... headers) throws IOException {
    return client.get(process.uri(), path, headers);
  }

  MusterClient.Response send(String method, String path, String body, String... headers)
      throws IOException {
    return client.send(process.uri(), method, path, body, headers);
  }

  MusterClient.Response sendJson(String method, String path, String body) throws IOException {
    return send(method, path, body, "Content-Type", "application/json");
  }

  /** Runs a script without Java or a locale, and returns its output. Fails if a command fails. */
  String shell(String script) throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("script.sh"), script);
    ProcessBuilder builder =
        new ProcessBuilder("timeout", "60", "bash", "-e", file.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", directory + ":/usr/bin:/bin");
    builder.environment().put("MUSTER_URL", process.uri().toString());
    Process shell = builder.start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), script + "\n" + output);
    return output;
  }

  @Override
  public void close() {
    process.close();
  }
}

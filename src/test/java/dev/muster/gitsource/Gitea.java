package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The {@code gitea} on the PATH, offline on 127.0.0.1, with the administrator {@code ann}. */
final class Gitea implements AutoCloseable {
  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final URI uri = URI.create("http://127.0.0.1:" + Ports.free() + "/");
  private final Path directory;
  private final Path log;
  private final String token;
  private final Process server;

  Gitea(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.log = directory.resolve("output.log");
    Files.writeString(
        directory.resolve("app.ini"),
        """
        I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
        [server]
        HTTP_ADDR = 127.0.0.1
        HTTP_PORT = %d
        ROOT_URL = %s
        OFFLINE_MODE = true
        DISABLE_SSH = true
        [database]
        DB_TYPE = sqlite3
        [security]
        INSTALL_LOCK = true
        [webhook]
        ALLOWED_HOST_LIST = loopback
        DELIVER_TIMEOUT = 30
        [cron.update_checker]
        ENABLED = false
        """
            .formatted(uri.getPort(), uri));
    run("migrate");
    String created =
        run(
            "admin user create --admin --username ann --email ann@example.com --random-password"
                + " --must-change-password=false --access-token");
    token = created.replaceFirst("(?s).*\\b([0-9a-f]{40})\\b.*", "$1");
    server = start("web");
  }

  void awaitReady() {
    Await.until(
        Duration.ofSeconds(60),
        () -> "Gitea responds; see " + log,
        () -> client.get(uri, "/api/healthz").status() == 200);
  }

  String cloneUrl(String repository) {
    return uri + "ann/" + repository + ".git";
  }

  /** Creates something through Gitea's API, and returns the response. */
  JsonNode create(String path, Map<String, ?> body) throws IOException {
    String json = new ObjectMapper().writeValueAsString(body);
    String[] headers = {"Content-Type", "application/json", "Authorization", "token " + token};
    return client.send(uri, "POST", "/api/v1/" + path, json, headers).expect(201).json();
  }

  private String run(String arguments) throws IOException {
    int status = start(arguments).onExit().join().exitValue();
    String output = Files.readString(log);
    assertEquals(0, status, output);
    return output;
  }

  private Process start(String arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "gitea",
                "--work-path",
                directory.toString(),
                "--config",
                directory.resolve("app.ini").toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("HOME", directory.toString());
    return builder.start();
  }

  @Override
  public void close() {
    server.descendants().forEach(ProcessHandle::destroyForcibly);
    server.destroyForcibly().onExit().join();
  }
}

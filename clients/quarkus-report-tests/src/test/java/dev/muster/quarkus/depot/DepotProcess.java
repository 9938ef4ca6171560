package dev.muster.quarkus.depot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.muster.client.Await;
import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** The packaged application, with a namespace, a port and a cache that outlast its restarts. */
final class DepotProcess {
  static final String ITEM = "depot.yaml";

  final Operator operator;
  private final Path directory;
  private final int port = MusterNode.freePort();
  private Process process;
  private int starts;

  DepotProcess(MusterNode node, String namespace, Path directory) {
    this.operator = new Operator(node.uri(), namespace).createNamespace();
    this.directory = directory;
    operator
        .put(
            "application.yaml",
            """
        quarkus.http.port: %1$d
        self: http://127.0.0.1:%1$d
        quarkus.rest-client.echo.url: ${self}/echo/a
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
                .formatted(port))
        .put(ITEM, "{}");
  }

  /** Ends the running process and starts another. Returns whether that has come up. */
  boolean restart(URI server) throws Exception {
    stop();
    starts++;
    ProcessBuilder command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dquarkus.http.host=127.0.0.1",
            "-Dmuster.url=" + server,
            "-Dmuster.namespace=" + operator.namespace(),
            "-Dmuster.client-name=depot-" + starts,
            "-Dmuster.cache-directory=cache",
            "-Dmuster.start-timeout-millis=60000",
            "-jar",
            Path.of("target/quarkus-app/quarkus-run.jar").toAbsolutePath().toString());
    command.environment().put("REGION", "eu");
    process =
        command
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Await.until("the start ends", () -> !process.isAlive() || log().contains("Installed features"));
    return process.isAlive();
  }

  void stop() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  String log() {
    return assertDoesNotThrow(() -> Files.readString(directory.resolve("log"), ISO_8859_1));
  }

  Properties behavior() {
    Properties behavior = new Properties();
    try (InputStream body =
        URI.create("http://127.0.0.1:" + port + "/behavior").toURL().openStream()) {
      behavior.load(body);
    } catch (IOException e) {
      throw new AssertionError(log(), e);
    }
    return behavior;
  }

  /** Publishes the item, and returns the first report on it. */
  Map<?, ?> publish(String yaml) throws InterruptedException {
    operator.put(ITEM, yaml);
    return report();
  }

  /**
   * Waits for this process's report on the item's canary or, without one, its published content.
   */
  Map<?, ?> report() throws InterruptedException {
    return operator.awaitReportOf("depot-" + starts, ITEM);
  }
}

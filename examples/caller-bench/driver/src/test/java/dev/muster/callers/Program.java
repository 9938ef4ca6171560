package dev.muster.callers;

import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A process that serves HTTP on the loopback interface. */
record Program(Process process, int port) {
  /** With the default on two cores, the JDK's HTTP client starts a thread for each response. */
  static final String POOL_SIZE = "java.util.concurrent.ForkJoinPool.common.parallelism";

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Set<Integer> USED_PORTS = ConcurrentHashMap.newKeySet();

  /** Returns no port twice, so that no process gets the calls for a dead one. */
  static int newPort() {
    return IntStream.generate(MusterNode::freePort)
        .filter(USED_PORTS::add)
        .findFirst()
        .orElseThrow();
  }

  /** Starts a command, and waits for its first response. */
  static Program start(List<String> command, int port, Path log) throws IOException {
    Program program =
        new Program(
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start(),
            port);
    await(log.toString())
        .atMost(Duration.ofMinutes(2))
        .failFast(() -> !program.process.isAlive())
        .ignoreExceptions()
        .until(() -> program.post("/pid").get() != null);
    return program;
  }

  /** Returns a command for a small JVM. The settings are system properties, one on each line. */
  static List<String> java(String settings, String... arguments) {
    return Stream.of(
            Stream.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-D" + POOL_SIZE + "=4",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=128m"),
            settings.lines().map(setting -> "-D" + setting),
            Stream.of(arguments))
        .flatMap(part -> part)
        .toList();
  }

  CompletableFuture<HttpResponse<String>> post(String path) {
    return HTTP.sendAsync(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(30))
            .POST(BodyPublishers.noBody())
            .build(),
        BodyHandlers.ofString());
  }

  void freeze() throws IOException, InterruptedException {
    if (new ProcessBuilder("kill", "-STOP", Long.toString(process.pid())).start().waitFor() != 0) {
      throw new IOException("Cannot freeze " + process.pid());
    }
  }
}

package dev.muster.boot.training;

import dev.muster.access.token.BearerSecret;
import dev.muster.access.token.Tokens;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Runs a short workload on a temporary cluster of two nodes and stops it, so that the first node's
 * JVM can write a startup cache. That node serves the workload as the leader, then as a follower.
 */
public final class Training {
  /**
   * An AOT cache records the tier of each compiled method. Tier 2 is fast at once and, unlike tier
   * 1, is optimized later. {@code -Xbatch} keeps a busy machine from dropping compilations.
   */
  private static final List<String> RECORDED_OPTIONS =
      List.of("-XX:TieredStopAtLevel=2", "-Xbatch");

  private static final List<String> PEER_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m");
  private static final long TIMEOUT_SECONDS = 120;
  private static final long RETRY_MILLIS = 100;

  private final Path jar;
  private final String token =
      BearerSecret.create(Tokens.PREFIX, "admin", new SecureRandom()).text();
  private final Path directory = Files.createTempDirectory("muster-training");
  private final List<Process> nodes = new ArrayList<>();

  private Training(Path jar) throws IOException {
    this.jar = jar;
  }

  /** Takes the server's jar, followed by the JVM options that make a node write the cache. */
  public static void main(String... arguments) throws IOException, InterruptedException {
    Training training = new Training(Path.of(arguments[0]).toAbsolutePath());
    Runtime.getRuntime().addShutdownHook(new Thread(training::cleanUp));
    training.run(List.of(arguments).subList(1, arguments.length));
  }

  private void run(List<String> options) throws IOException, InterruptedException {
    List<Integer> ports = freePorts(5);
    String members = "n1@127.0.0.1:%s,n2@127.0.0.1:%s".formatted(ports.get(1), ports.get(2));
    SSLContext tls = TemporaryCertificate.create(directory);
    Process recorded =
        start(
            "n1",
            ports.get(0),
            ports.get(3),
            members,
            Stream.concat(RECORDED_OPTIONS.stream(), options.stream()).toList());
    start("n2", 0, ports.get(4), members, PEER_OPTIONS);
    Workload workload = new Workload(URI.create("http://127.0.0.1:" + ports.get(0)), token);
    for (String leader : List.of("n1", "n2")) {
      elect(leader, workload);
      workload.run();
      new FleetWorkload(URI.create("https://127.0.0.1:" + ports.get(3)), tls, token, leader).run();
    }
    recorded.destroy();
    recorded.waitFor();
  }

  /** Starts a node in the temporary directory, where it finds no configuration file. */
  private Process start(
      String name, int httpPort, int httpsPort, String members, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(
        List.of(
            "-Dmuster.node.name=" + name,
            "-Dmuster.data.dir=" + name,
            "-Dmuster.cluster.members=" + members,
            "-Dquarkus.http.port=" + httpPort,
            "-Dquarkus.http.ssl-port=" + httpsPort,
            "-Dquarkus.tls.key-store.pem.muster.cert=" + TemporaryCertificate.CERTIFICATE_FILE,
            "-Dquarkus.tls.key-store.pem.muster.key=" + TemporaryCertificate.KEY_FILE,
            "-Dmuster.access.tokens-on-loopback=true",
            "-Dmuster.access.first-token=" + token,
            "-Dmuster.zookeeper.port=0",
            "-Dmuster.nacos.port=0",
            "-jar",
            jar.toString(),
            "server"));
    Process node = new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start();
    nodes.add(node);
    return node;
  }

  private void elect(String leader, Workload workload) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        workload.send("POST /api/v1/cluster/leader?to=" + leader);
        workload.send("GET /q/health/ready");
        return;
      } catch (IOException notReady) {
        if (!nodes.stream().allMatch(Process::isAlive)
            || TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) > TIMEOUT_SECONDS) {
          throw new IOException(leader + " did not become the leader", notReady);
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  /** Returns distinct free ports: each stays bound while the next is chosen. */
  private static List<Integer> freePorts(int count) throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = count == 1 ? new ArrayList<>() : freePorts(count - 1);
      ports.add(socket.getLocalPort());
      return ports;
    }
  }

  private void cleanUp() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    ProcessHandle.current().children().forEach(node -> node.onExit().join());
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      System.err.println("Cannot delete " + directory + ": " + e);
    }
  }
}

package dev.muster.bench;

import dev.muster.bench.FleetServer.Subject;
import dev.muster.cluster.Await;
import dev.muster.version.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the CPU time of {@code muster config get} beside {@code consul kv get}, each with TLS
 * and a token. It runs the release archive's {@code bin/muster}, and the native executable that an
 * argument names.
 */
final class CommandBench {
  private static final int ROUNDS = Integer.getInteger("bench.rounds", 21);
  private static final String CONTENT_START = "build=" + SimulatedProcess.VERSION_PREFIX;

  private record Reader(String title, List<String> command, Map<String, String> environment) {
    /** Returns the user and system time of all the processes of one read. */
    double cpuMillis() throws IOException, InterruptedException {
      List<String> timed =
          new ArrayList<>(List.of("bash", "-c", "TIMEFORMAT='\n%3U %3S'; time \"$@\"", "bash"));
      timed.addAll(command);
      var builder = new ProcessBuilder(timed).redirectErrorStream(true);
      builder.environment().clear();
      builder.environment().put("PATH", System.getenv("PATH"));
      builder.environment().putAll(environment);
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0 || !output.startsWith(CONTENT_START)) {
        throw new IOException(title + " did not print the item: " + output);
      }
      String times = output.strip().substring(output.strip().lastIndexOf('\n') + 1);
      return 1_000 * Stream.of(times.split(" ", -1)).mapToDouble(Double::parseDouble).sum();
    }
  }

  private CommandBench() {}

  public static void main(String... arguments) throws Exception {
    // The startup cache is not used below a folder that a group can write, as a checkout may be.
    Path directory = Files.createTempDirectory("bench-");
    var tls = FleetServer.trustedCertificate(directory);
    try (var consul = new FleetServer(Subject.CONSUL, directory.resolve("consul"), tls);
        var muster = new FleetServer(Subject.JAVA_CLIENT, directory.resolve("muster"), tls)) {
      for (FleetServer server : List.of(consul, muster)) {
        server.start();
        server.addApplications(1);
      }
      List<Reader> readers = new ArrayList<>();
      readers.add(
          new Reader(
              "consul kv get",
              List.of("consul", "kv", "get", FleetServer.FILE),
              Map.of(
                  "CONSUL_HTTP_ADDR", consul.uri.toString(),
                  "CONSUL_HTTP_TOKEN", consul.tokens.get(0),
                  "CONSUL_CACERT", tls.ca().toString())));
      Map<String, String> connection =
          Map.of(
              "MUSTER_URL", muster.uri.toString(),
              "MUSTER_TOKEN", muster.tokens.get(0),
              "MUSTER_CA_FILE", tls.ca().toString());
      readers.addAll(launchers(directory, connection));
      for (String executable : arguments) {
        readers.add(new Reader("Native executable", read(Path.of(executable)), connection));
      }
      compare(readers);
    }
    Benchmarks.delete(directory); // A failed run keeps the logs.
  }

  /** Unpacks the archive, and returns its launcher on each JDK, with and without the cache. */
  private static List<Reader> launchers(Path directory, Map<String, String> connection)
      throws Exception {
    String release = "muster-" + Version.CURRENT;
    var tar = List.of("tar", "-xzf", "target/" + release + ".tar.gz", "-C", directory.toString());
    if (new ProcessBuilder(tar).inheritIO().start().waitFor() != 0) {
      throw new IOException("Cannot unpack the release archive.");
    }
    List<String> command = read(directory.resolve(release + "/bin/muster"));
    Map<String, String> environment = new HashMap<>(connection);
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    Reader homeless = new Reader("JVM, no cache", command, Map.copyOf(environment));
    Path home = Files.createTempDirectory(directory, "home");
    environment.put("HOME", home.toString());
    Reader reader = new Reader("JVM", command, environment);
    reader.cpuMillis();
    Await.that("the first command has created the startup cache")
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptions()
        .until(() -> hasCache(home));
    return List.of(reader, homeless);
  }

  private static List<String> read(Path muster) {
    return List.of(muster.toAbsolutePath().toString(), "config", "get", FleetServer.FILE);
  }

  private static boolean hasCache(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files.anyMatch(file -> file.getFileName().toString().startsWith("command."));
    }
  }

  /** The readers take turns, so that each ratio compares reads of the same moment. */
  private static void compare(List<Reader> readers) throws IOException, InterruptedException {
    double[][] millis = new double[readers.size()][ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < readers.size(); i++) {
        millis[i][round] = readers.get(i).cpuMillis();
      }
    }
    Benchmarks.print("Medians of %d reads: CPU time, and its ratio to Consul's.", ROUNDS);
    for (int i = 0; i < readers.size(); i++) {
      double[] own = millis[i];
      double[] ratios =
          IntStream.range(0, ROUNDS).mapToDouble(r -> own[r] / millis[0][r]).toArray();
      Benchmarks.print(
          "  %-20s %,6.0f ms %6.2f",
          readers.get(i).title, Latencies.median(own), Latencies.median(ratios));
    }
  }
}

package dev.muster.bench;

import dev.muster.bench.Results.Row;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures what the check for harm costs a write, beside a release. Both servers run throughout and
 * take turns, with 100 and 1,000 running applications that share a file. Argument: the release's
 * jar. See {@code docs/reference/performance.md}.
 */
public final class HarmCheckBench {
  private static final int WARM_ROUNDS = 3;
  private static final Duration TURN = Duration.ofMillis(700);

  /** A kind of write, and its content for a serial number. */
  private record Write(String name, String item, IntFunction<String> content) {}

  private static final List<Write> WRITES =
      List.of(
          new Write("A harmless write", "app1.yml", serial -> keys("own", 20) + "edit: " + serial),
          new Write(
              "A checked write, own file",
              "app2.yml",
              serial -> keys("own", 20) + "url: ${key1}/" + serial),
          new Write(
              "A checked write that drops a key, own file",
              "app3.yml",
              serial -> keys("own", 20) + "edit" + serial + ": 1"),
          new Write(
              "A checked write, shared file",
              "application.yml",
              serial -> keys("key", 200) + "link: ${key2}/" + serial));

  private final MusterClient client = new MusterClient(Duration.ofMinutes(1));
  private final URI node;
  private int serial;

  private HarmCheckBench(URI node) {
    this.node = node;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    var results = new Results("Release");
    try (var release =
            cluster(directory.resolve("release"), Path.of(arguments[0]).toAbsolutePath());
        var build = cluster(directory.resolve("build"), MusterProcess.jar())) {
      Map<String, HarmCheckBench> subjects = new LinkedHashMap<>();
      subjects.put("Release", new HarmCheckBench(release.nodes().get(0).uri()));
      subjects.put("This build", new HarmCheckBench(build.nodes().get(0).uri()));
      List<String> order = new ArrayList<>(subjects.keySet());
      for (int round = -WARM_ROUNDS; round < Integer.getInteger("bench.rounds", 7); round++) {
        for (int size : List.of(100, 1_000)) {
          for (HarmCheckBench subject : subjects.values()) {
            subject.runApplications(size, round == -WARM_ROUNDS);
          }
          for (Write write : WRITES) {
            for (String name : order) {
              double micros = subjects.get(name).medianMicros(size, write);
              if (round >= 0) {
                results.add(
                    Row.cost("%,d applications: %s, µs".formatted(size, write.name)), name, micros);
              }
            }
          }
        }
        Collections.reverse(order); // A drift in the machine's speed then favors neither.
      }
    }
    results.print();
    Benchmarks.delete(directory);
  }

  private static MusterCluster cluster(Path directory, Path jar) throws Exception {
    Files.createDirectories(directory);
    var cluster =
        new MusterCluster(1, directory.resolve("data"), directory).jvm("-Xmx1g", "-Xshare:auto");
    cluster.nodes().get(0).build(jar);
    cluster.start();
    return cluster;
  }

  private static String keys(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj((prefix + "%d: value %<d\n")::formatted)
        .collect(Collectors.joining());
  }

  private static String namespace(int size) {
    return "/api/v1/namespaces/n" + size;
  }

  /** Lets a process of each application read, so that it counts as running. */
  private void runApplications(int size, boolean isFirst) throws IOException {
    if (isFirst) {
      client.putJson(node, namespace(size), Map.of()).expect(201);
      publish(size, "application.yml", keys("key", 200));
    }
    for (int i = 0; i < size; i++) {
      if (isFirst) {
        publish(size, "app" + i + ".yml", keys("own", 20));
      }
      client
          .get(node, namespace(size) + "/effective/app" + i, "Muster-Client", "app" + i + "@a")
          .expect(200);
    }
  }

  private double medianMicros(int size, Write write) throws IOException {
    var latencies = new Latencies();
    for (long end = System.nanoTime() + TURN.toNanos(); System.nanoTime() < end; ) {
      String content = write.content.apply(serial++);
      long start = System.nanoTime();
      publish(size, write.item, content);
      latencies.add(System.nanoTime() - start);
    }
    return 1_000 * latencies.percentileMillis(50);
  }

  private void publish(int size, String item, String content) throws IOException {
    client
        .put(
            node, namespace(size) + "/configs/" + item, content, "Content-Type", "application/yaml")
        .expect(200, 201);
  }
}

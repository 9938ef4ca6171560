package dev.muster.bench;

import dev.muster.bench.Results.Row;
import dev.muster.cluster.Guardian;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares what Muster's Java client and nacos-client cost a server. Each library has a node of its
 * own, and both run at the same time. Every application registers, and watches ten services and 200
 * properties. See {@code docs/reference/performance.md}.
 */
public final class ClientBench {
  private static final int APPLICATIONS = Integer.getInteger("bench.applications", 200);
  private static final int PROPERTIES = 200;
  private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
  private static final int WARM_PUBLISHES = Integer.getInteger("bench.warm-publishes", 200);
  private static final int PUBLISHES = 20;

  /** One long poll, so that each watch is counted about once. */
  private static final Duration IDLE = Duration.ofSeconds(Long.getLong("bench.seconds", 30));

  /** Long enough for the reports and the next polls that follow a publish. */
  private static final long PUBLISH_PAUSE_MILLIS = 300;

  /** Lets the compiler finish the work that the warm-up has caused. */
  private static final long SETTLE_MILLIS = 5_000;

  private static final String PEER = "nacos-client";
  private static final MusterClient ADMIN = new MusterClient(Duration.ofSeconds(30));

  private ClientBench() {}

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    Results results = new Results(PEER);
    try (var nacos = new Subject(PEER, directory);
        var muster = new Subject("muster-client", directory)) {
      List<Subject> subjects = List.of(nacos, muster);
      nacos.start("dev.muster.cluster.NacosApplications", "bench.nacos-classpath");
      muster.start("dev.muster.client.MusterApplications", "bench.client-classpath");
      for (Subject subject : subjects) {
        // Comes before the publishes, whose history would count too.
        double heapKib = (subject.heapBytes() - subject.emptyHeapBytes) / 1024.0;
        results.add(
            Row.cost("Live heap per application, KiB"), subject.name, heapKib / APPLICATIONS);
      }
      publish(subjects, WARM_PUBLISHES, 0);
      Thread.sleep(SETTLE_MILLIS);
      for (int round = 0; round < ROUNDS; round++) {
        measure(subjects, results);
      }
    }
    results.print();
    LoadBench.delete(directory);
  }

  private static void measure(List<Subject> subjects, Results results) throws Exception {
    double[] idleMicrosPerSecond = new double[subjects.size()];
    subjects.forEach(Subject::takeCpuMicros);
    Thread.sleep(IDLE.toMillis());
    for (int i = 0; i < subjects.size(); i++) {
      idleMicrosPerSecond[i] = subjects.get(i).takeCpuMicros() / IDLE.toSeconds();
    }
    long startNanos = System.nanoTime();
    publish(subjects, PUBLISHES, PUBLISH_PAUSE_MILLIS);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    double[] busyMicros = subjects.stream().mapToDouble(Subject::takeCpuMicros).toArray();
    for (int i = 0; i < subjects.size(); i++) {
      Subject subject = subjects.get(i);
      double publishMicros = (busyMicros[i] - idleMicrosPerSecond[i] * seconds) / PUBLISHES;
      results.add(
          Row.cost("Idle CPU, microseconds per second and application"),
          subject.name,
          idleMicrosPerSecond[i] / APPLICATIONS);
      results.add(
          Row.cost("CPU per publish and application, microseconds"),
          subject.name,
          publishMicros / APPLICATIONS);
      results.add(
          Row.cost("Connections"),
          subject.name,
          (double) (subject.sockets() - subject.emptySockets));
    }
  }

  private static void publish(List<Subject> subjects, int times, long pauseMillis)
      throws Exception {
    for (int i = 0; i < times; i++) {
      for (Subject subject : subjects) {
        subject.publish();
        subject.awaitVersion();
      }
      Thread.sleep(pauseMillis);
    }
  }

  /** A node, and a process with applications that prints each version once all of them have it. */
  private static final class Subject implements AutoCloseable {
    final String name;
    private final MusterProcess node;
    private Process applications;
    private long emptyHeapBytes;
    private long emptySockets;
    private long cpuNanos;
    private int version;

    Subject(String name, Path directory) {
      this.name = name;
      this.node = new MusterProcess(name, directory.resolve(name), directory.resolve("logs"));
    }

    void start(String mainClass, String classPathProperty) throws Exception {
      node.jvm(System.getProperty("bench.jvm", "-Xmx1g").split(" +")).start().awaitReady();
      publish();
      emptyHeapBytes = heapBytes();
      emptySockets = sockets();
      applications =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-Xms1g",
                  "-cp",
                  Objects.requireNonNull(System.getProperty(classPathProperty), classPathProperty),
                  mainClass,
                  node.uri().toString(),
                  Integer.toString(APPLICATIONS),
                  node.data().resolveSibling(name + "-files").toString())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      Guardian.guard(applications);
      awaitVersion();
    }

    void publish() throws IOException {
      version++;
      String content =
          IntStream.range(1, PROPERTIES)
              .mapToObj(i -> "shop.setting-" + i + "=value-" + i + "\n")
              .collect(Collectors.joining("", "version=" + version + "\n", ""));
      ADMIN
          .put(node.uri(), "/api/v1/namespaces/default/configs/shop.properties", content)
          .expect(200, 201);
    }

    void awaitVersion() throws IOException {
      String line;
      do {
        line = Objects.requireNonNull(applications.inputReader().readLine(), name + " has failed");
      } while (!line.equals("version=" + version));
    }

    /** Returns the node's CPU time since the last call. */
    double takeCpuMicros() {
      long before = cpuNanos;
      cpuNanos = Jvm.cpuNanos(List.of(ProcessHandle.of(node.pid()).orElseThrow()));
      return (cpuNanos - before) / 1e3;
    }

    long heapBytes() throws IOException, InterruptedException {
      return Jvm.liveHeapBytes(node.pid());
    }

    long sockets() throws IOException {
      long sockets = 0;
      try (var files = Files.newDirectoryStream(Path.of("/proc/" + node.pid() + "/fd"))) {
        for (Path file : files) {
          sockets +=
              Files.isSymbolicLink(file)
                      && Files.readSymbolicLink(file).toString().startsWith("socket:")
                  ? 1
                  : 0;
        }
      }
      return sockets;
    }

    @Override
    public void close() {
      if (applications != null) {
        applications.destroyForcibly().onExit().join();
      }
      node.close();
    }
  }
}

package dev.muster.bench;

import dev.muster.bench.CheckTargets.Behavior;
import dev.muster.bench.Results.Row;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterCluster;
import dev.muster.concurrent.EventLoops;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs 5,000 HTTP checks on a Consul agent and on Muster, with none, a tenth and all of them
 * hanging. Both get the same requests at the same time, so the machine's load affects them alike.
 * {@code -Dbench.nodes=3} gives Muster three nodes. See docs/reference/performance.md.
 */
public final class ChecksBench {
  private static final int NODES = Integer.getInteger("bench.nodes", 1);
  private static final int SERVICES = 20;
  private static final int INSTANCES = 250;

  /** The service whose failure is timed. */
  private static final int WATCHED = SERVICES - 1;

  /** A whole number of Consul's cycles, which take 20 s if a check hangs. */
  private static final Duration MEASURED = Duration.ofSeconds(20);

  private static final Duration SETTLED_WITHIN = Duration.ofMinutes(4);
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(90));

  private record Subject(String name, HttpCluster cluster, CheckTargets targets) {}

  private interface Step {
    void run(Subject subject) throws Exception;
  }

  private final Results results = new Results("Consul");
  private final List<Subject> subjects;

  private ChecksBench(List<Subject> subjects) {
    this.subjects = subjects;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    MusterCluster nodes = new MusterCluster(NODES, directory, directory).jvm(ComparisonBench.JVM);
    nodes.nodes().forEach(node -> node.set("muster.checks.allow", "127.0.0.1/32"));
    Vertx vertx = EventLoops.create(1);
    try (HttpCluster consul = HttpCluster.consul(directory, 1);
        HttpCluster muster = HttpCluster.muster(nodes)) {
      new ChecksBench(
              List.of(
                  new Subject("Consul", consul, new CheckTargets(vertx, SERVICES)),
                  new Subject("Muster", muster, new CheckTargets(vertx, SERVICES))))
          .run();
    } finally {
      vertx.close();
    }
    Benchmarks.delete(directory); // A failed run keeps its logs.
  }

  private void run() throws Exception {
    together(ChecksBench::register);
    together(subject -> awaitPassing(subject, 0, SERVICES, INSTANCES));
    Thread.sleep(ComparisonBench.WARM_SECONDS * 1_000L);
    together(subject -> measureCost(subject, "None hang"));
    together(subject -> measureFailure(subject, "None hang, 503", WATCHED, Behavior.FAIL));

    together(subject -> {
      set(subject, WATCHED, SERVICES, Behavior.PASS);
      set(subject, 0, SERVICES / 10, Behavior.HANG);
      awaitPassing(subject, 0, SERVICES / 10, 0);
      awaitPassing(subject, WATCHED, SERVICES, INSTANCES);
    });
    together(subject -> measureCost(subject, "A tenth hang"));
    together(subject -> measureFailure(subject, "A tenth hang, 503", WATCHED, Behavior.FAIL));

    together(subject -> {
      set(subject, WATCHED, SERVICES, Behavior.PASS);
      awaitPassing(subject, WATCHED, SERVICES, INSTANCES);
    });
    together(subject -> measureFailure(subject, "All hang", 0, Behavior.HANG));
    together(subject -> awaitPassing(subject, 0, SERVICES, 0));
    together(subject -> measureCost(subject, "All hang"));
    results.print();
  }

  private void together(Step step) throws Exception {
    List<Callable<Subject>> tasks = new ArrayList<>();
    for (Subject subject : subjects) {
      tasks.add(() -> {
        step.run(subject);
        return subject;
      });
    }
    ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
    try {
      for (Future<Subject> task : threads.invokeAll(tasks)) {
        task.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static void register(Subject subject) throws IOException {
    for (int service = 0; service < SERVICES; service++) {
      for (int i = 1; i <= INSTANCES; i++) {
        String body =
            """
            {"ID": "s%1$d-%2$d", "Name": "s%1$d", "Address": "127.0.0.1", "Port": %2$d,
             "Check": {"HTTP": "http://127.0.0.1:%3$d/health", "Interval": "10s", "Timeout": "10s"}}
            """
                .formatted(service, i, subject.targets.port(service));
        HTTP.put(subject.cluster.leader().uri(), "/v1/agent/service/register", body).expect(200);
      }
    }
  }

  private static void set(Subject subject, int fromService, int toService, Behavior behavior) {
    for (int service = fromService; service < toService; service++) {
      subject.targets.set(service, behavior);
    }
  }

  private static Response passing(Subject subject, int service, String index) throws IOException {
    String query = "/v1/health/service/s" + service + "?passing&wait=60s&index=" + index;
    return HTTP.get(subject.cluster.leader().uri(), query).expect(200);
  }

  private static void awaitPassing(Subject subject, int fromService, int toService, int count) {
    for (int i = fromService; i < toService; i++) {
      int service = i;
      Await.until(
          SETTLED_WITHIN,
          () -> subject.name + " has " + count + " passing instances of s" + service,
          () -> passing(subject, service, "0").json().size() == count);
    }
  }

  private void measureCost(Subject subject, String phase) throws Exception {
    List<ProcessHandle> processes = subject.cluster.processes();
    long cpuNanos = Jvm.cpuNanos(processes);
    long probes = subject.targets.probes();
    Thread.sleep(MEASURED.toMillis());
    double seconds = (double) MEASURED.toSeconds();
    double cpuMillis = (Jvm.cpuNanos(processes) - cpuNanos) / 1e6;
    long residentBytes = 0;
    for (ProcessHandle process : processes) {
      residentBytes += Jvm.residentBytes(process.pid());
    }
    add(Row.cost(phase + ": CPU per second, ms"), subject, cpuMillis / seconds);
    add(Row.rate(phase + ": probes"), subject, (subject.targets.probes() - probes) / seconds);
    add(Row.cost(phase + ": resident memory, MiB"), subject, residentBytes / 0x1p20);
  }

  /** Breaks the services from one on, and times how the watched one leaves a blocking query. */
  private void measureFailure(Subject subject, String phase, int fromService, Behavior behavior)
      throws IOException {
    Response list = passing(subject, WATCHED, "0");
    long startNanos = System.nanoTime();
    set(subject, fromService, SERVICES, behavior);
    Latencies latencies = new Latencies();
    while (latencies.count() < INSTANCES) {
      list = passing(subject, WATCHED, list.headers().firstValue("X-Consul-Index").orElseThrow());
      long nanos = System.nanoTime() - startNanos;
      if (nanos > SETTLED_WITHIN.toNanos()) {
        throw new IllegalStateException(subject.name + " still lists failed instances.");
      }
      for (int gone = INSTANCES - list.json().size(); latencies.count() < gone; ) {
        latencies.add(nanos);
      }
    }
    add(
        Row.cost(phase + ": until a poll has it, median ms"),
        subject,
        latencies.percentileMillis(50));
    add(Row.cost(phase + ": until a poll has all, ms"), subject, latencies.percentileMillis(100));
  }

  private synchronized void add(Row row, Subject subject, double value) {
    results.add(row, subject.name, value);
  }
}

package dev.muster.bench;

import static dev.muster.bench.LoadBench.print;

import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.config.delivery.DeliveryRecorder;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Measures server CPU per client during a canary, which should not depend on the fleet's size.
 * Every size serves the same total number of clients, after an unreported warm-up. Arguments: the
 * fleet sizes, by default 1,000, 2,500 and 10,000. See {@code docs/performance.md}.
 */
public final class CanaryBench {
  private static final String NAMESPACE = "/api/v1/namespaces/bench";
  private static final int CLIENTS_PER_SIZE = 10_000;
  private static final int WARM_UP_FLEET = 1_000;
  private static final Duration IDLE_FOR = Duration.ofMillis(600);
  private static final Duration IDLE_CPU = Duration.ofMillis(60);

  private final MusterClient admin = new MusterClient(Duration.ofSeconds(60));
  private final MusterCluster cluster;
  private final Load load;
  private final URI node;
  private int items;

  /** The server's CPU time in each phase. */
  private long renewNanos;

  private long deliverNanos;
  private long reportNanos;

  private CanaryBench(MusterCluster cluster, Load load) {
    this.cluster = cluster;
    this.load = load;
    this.node = cluster.uris().get(0);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try (MusterCluster cluster =
            new MusterCluster(1, directory.resolve("data"), directory.resolve("logs"));
        Load load = new Load()) {
      cluster.jvm(System.getProperty("bench.jvm", "-Xmx2g").split(" +")).start();
      var bench = new CanaryBench(cluster, load);
      bench.admin.putJson(bench.node, NAMESPACE, Map.of()).expect(201);
      bench.measure(WARM_UP_FLEET);
      print("server CPU per client, in microseconds%nclients    renew  deliver   report    total");
      for (String size : arguments.length > 0 ? arguments : "1000 2500 10000".split(" ")) {
        print("%s", bench.measure(Integer.parseInt(size)));
      }
    }
  }

  /** Runs as many fleets of one size as make up the total, each with its own item. */
  private String measure(int size) throws Exception {
    int fleets = Math.max(1, CLIENTS_PER_SIZE / size);
    List<Connection> connections = load.connect(List.of(node), fleets * size);
    renewNanos = deliverNanos = reportNanos = 0;
    for (int i = 0; i < fleets; i++) {
      runCanary("item-" + items++, connections.subList(i * size, (i + 1) * size));
    }
    load.close(connections);
    double divisor = 1e3 * connections.size();
    return "%7d %8.0f %8.0f %8.0f %8.0f"
        .formatted(
            size,
            renewNanos / divisor,
            deliverNanos / divisor,
            reportNanos / divisor,
            (renewNanos + deliverNanos + reportNanos) / divisor);
  }

  private void runCanary(String item, List<Connection> connections) throws Exception {
    String config = NAMESPACE + "/configs/" + item;
    String rollout = NAMESPACE + "/rollouts/" + item;
    String etag = admin.put(node, config, "old", "Content-Type", "text/plain").expect(201).etag();
    Fleet fleet = new Fleet(connections, namesDueForRenewal(connections.size()));
    fleet.send(report(item, etag.replace("\"", ""))).join();

    long start = cpuNanosOnceIdle();
    CompletableFuture<Void> polls =
        fleet.send(
            client ->
                Connection.encode(
                    "GET",
                    node,
                    config,
                    null,
                    "Muster-Client",
                    client,
                    "If-None-Match",
                    etag,
                    "Prefer",
                    "wait=60"));
    long renewed = cpuNanosOnceIdle();
    admin.put(node, rollout + "?percent=100", "new", "Content-Type", "text/plain").expect(201);
    polls.join();
    long delivered = cpuNanosOnceIdle();
    fleet
        .send(report(item, admin.get(node, rollout).json().at("/rollout/revision").asText()))
        .join();
    long reported = cpuNanosOnceIdle();

    int applied = admin.get(node, rollout).expect(200).json().path("applied").asInt();
    if (applied != connections.size()) {
      throw new IllegalStateException(applied + " of " + connections.size() + " clients applied");
    }
    renewNanos += renewed - start;
    deliverNanos += delivered - renewed;
    reportNanos += reported - delivered;
  }

  private Function<String, Buffer> report(String item, String revision) {
    String path = NAMESPACE + "/reports/" + item + "?revision=" + revision;
    return client -> Connection.encode("PUT", node, path, "", "Muster-Client", client);
  }

  /** Clients renew their records twice a day. Returns names that will for the next minute. */
  private static List<String> namesDueForRenewal(int count) {
    long now = System.currentTimeMillis();
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "client-" + number)
        .filter(
            name ->
                DeliveryRecorder.isTurnOf(name, now)
                    && DeliveryRecorder.isTurnOf(name, now + DeliveryRecorder.TURN_MILLIS / 2))
        .limit(count)
        .toList();
  }

  /** Waits until the server has finished its background work too. */
  private long cpuNanosOnceIdle() throws InterruptedException {
    long now = Jvm.cpuNanos(Measured.handles(cluster));
    for (int i = 0; i < 200; i++) {
      long before = now;
      Thread.sleep(IDLE_FOR.toMillis());
      now = Jvm.cpuNanos(Measured.handles(cluster));
      if (now - before <= IDLE_CPU.toNanos()) {
        return before;
      }
    }
    throw new IllegalStateException("The server did not become idle.");
  }

  /** Named clients with one connection each. */
  private final class Fleet {
    private final List<Connection> connections;
    private final List<String> names;

    Fleet(List<Connection> connections, List<String> names) {
      this.connections = connections;
      this.names = names;
    }

    /** Sends one request per client. Completes when all have succeeded. */
    CompletableFuture<Void> send(Function<String, Buffer> request) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      AtomicInteger left = new AtomicInteger(names.size());
      IntConsumer count =
          status -> {
            if (status / 100 != 2) {
              done.completeExceptionally(new IllegalStateException("Status " + status));
            } else if (left.decrementAndGet() == 0) {
              done.complete(null);
            }
          };
      load.onLoop(
          () -> {
            for (int i = 0; i < names.size(); i++) {
              connections.get(i).send(request.apply(names.get(i)), count);
            }
          });
      return done.orTimeout(2, TimeUnit.MINUTES);
    }
  }
}

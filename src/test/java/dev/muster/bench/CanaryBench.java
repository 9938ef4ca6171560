package dev.muster.bench;

import static dev.muster.bench.Benchmarks.print;

import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.config.delivery.DeliveryRecorder;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
 * Every size serves the same total number of clients, in one namespace per fleet, after an
 * unreported warm-up. Arguments: the fleet sizes, by default 1,000, 2,500 and 10,000. See {@code
 * docs/reference/performance.md}.
 */
public final class CanaryBench {
  private static final String ITEM = "item";
  private static final String CLIENT = "Muster-Client";
  private static final int CLIENTS_PER_SIZE = 10_000;
  private static final int WARM_UP_FLEET = 1_000;
  private static final int WARM_UP_RUNS = 3;

  /** A server with a rollout is never idle, so each phase gets a fixed time for its last writes. */
  private static final Duration SETTLE_FOR = Duration.ofSeconds(3);

  private static final Duration OBSERVE_FOR = Duration.ofSeconds(10);

  private final MusterClient admin = new MusterClient(Duration.ofSeconds(60));
  private final MusterCluster cluster;
  private final Load load;
  private final URI node;
  private int namespaces;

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

      for (int i = 0; i < WARM_UP_RUNS; i++) {
        bench.measure(WARM_UP_FLEET);
      }
      print(
          "server CPU per client, in microseconds%nclients    renew  deliver   report    total  per second");
      for (String size : arguments.length > 0 ? arguments : "1000 2500 10000".split(" ")) {
        print("%s", bench.measure(Integer.parseInt(size)));
      }
    }
  }

  /** Runs enough fleets of this size concurrently to reach the total number of clients. */
  private String measure(int size) throws Exception {
    List<Fleet> fleets = new ArrayList<>();
    for (int i = 0; i < Math.max(1, CLIENTS_PER_SIZE / size); i++) {
      fleets.add(new Fleet(size));
    }
    all(fleets, fleet -> fleet.report(fleet.published)).join();

    long start = cpuNanosAfter(SETTLE_FOR);
    all(fleets, fleet -> fleet.poll(0, 304)).join();
    long renewed = cpuNanosAfter(SETTLE_FOR);
    CompletableFuture<Void> polls = all(fleets, fleet -> fleet.poll(60, 200));
    cpuNanosAfter(SETTLE_FOR);
    for (Fleet fleet : fleets) {
      fleet.startCanary();
    }
    polls.join();
    long delivered = cpuNanosAfter(SETTLE_FOR);
    all(fleets, fleet -> fleet.report(fleet.canary)).join();
    long reported = cpuNanosAfter(SETTLE_FOR);
    long observed = cpuNanosAfter(OBSERVE_FOR);

    for (Fleet fleet : fleets) {
      fleet.verifyAndClose();
    }
    double divisor = 1e3 * fleets.size() * size;
    return "%7d %8.0f %8.0f %8.0f %8.0f %11.1f"
        .formatted(
            size,
            (renewed - start) / divisor,
            (delivered - renewed) / divisor,
            (reported - delivered) / divisor,
            (reported - start) / divisor,
            (observed - reported) / divisor / OBSERVE_FOR.toSeconds());
  }

  private static CompletableFuture<Void> all(
      List<Fleet> fleets, Function<Fleet, CompletableFuture<Void>> action) {
    return CompletableFuture.allOf(fleets.stream().map(action).toArray(CompletableFuture[]::new));
  }

  /**
   * Returns names of clients whose twice-daily delivery record renewal is due for the next minute.
   */
  private static List<String> namesDueForRenewal(int count) {
    long now = System.currentTimeMillis();
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "client-" + number)
        .filter(name ->
            DeliveryRecorder.isRenewalDue(name, now)
                && DeliveryRecorder.isRenewalDue(
                    name, now + DeliveryRecorder.RENEWAL_WINDOW_MILLIS / 2))
        .limit(count)
        .toList();
  }

  private long cpuNanosAfter(Duration pause) throws InterruptedException {
    Thread.sleep(pause.toMillis());
    return Jvm.cpuNanos(Measurement.handles(cluster));
  }

  /** Named clients that watch one item, with one connection each. */
  private final class Fleet {
    private final String namespace = "/api/v1/namespaces/fleet-" + namespaces++;
    private final String config = namespace + "/configs/" + ITEM;
    private final String rollout = namespace + "/rollouts/" + ITEM;
    private final List<Connection> connections;
    private final List<String> names;
    private final long published;
    private long canary;

    Fleet(int size) throws Exception {
      admin.putJson(node, namespace, Map.of()).expect(201);
      connections = load.connect(List.of(node), size);
      names = namesDueForRenewal(size);
      String etag = admin.put(node, config, "old", "Content-Type", "text/plain").expect(201).etag();
      published = Long.parseLong(etag.replace("\"", ""));
    }

    void startCanary() throws IOException {
      admin.put(node, rollout + "?percent=100", "new", "Content-Type", "text/plain").expect(201);
      canary = admin.get(node, rollout).expect(200).json().at("/rollout/revision").asLong();
    }

    CompletableFuture<Void> poll(int waitSeconds, int expected) {
      String etag = "\"" + published + "\"";
      String wait = "wait=" + waitSeconds;
      return send(
          expected,
          client ->
              Connection.encode(
                  "GET",
                  node,
                  config,
                  null,
                  CLIENT,
                  client,
                  "If-None-Match",
                  etag,
                  "Prefer",
                  wait));
    }

    CompletableFuture<Void> report(long revision) {
      String path = namespace + "/reports/" + ITEM + "?revision=" + revision;
      return send(200, client -> Connection.encode("PUT", node, path, "", CLIENT, client));
    }

    void verifyAndClose() throws IOException {
      int applied = admin.get(node, rollout).expect(200).json().path("applied").asInt();
      if (applied != names.size()) {
        throw new IllegalStateException(applied + " of " + names.size() + " clients applied");
      }
      admin.delete(node, rollout).expect(200);
      load.close(connections);
    }

    /** Sends one request per client. Completes when all have received the expected status. */
    private CompletableFuture<Void> send(int expected, Function<String, Buffer> request) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      AtomicInteger left = new AtomicInteger(names.size());
      IntConsumer count =
          status -> {
            if (status != expected) {
              done.completeExceptionally(new IllegalStateException("Status " + status));
            } else if (left.decrementAndGet() == 0) {
              done.complete(null);
            }
          };
      load.onLoop(() -> {
        for (int i = 0; i < names.size(); i++) {
          connections.get(i).send(request.apply(names.get(i)), count);
        }
      });
      return done.orTimeout(2, TimeUnit.MINUTES);
    }
  }
}

package dev.muster.bench;

import dev.muster.bench.Load.Requests;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Measures locks and elections. The arguments {@code uncontended handover failover} select the
 * measurements (default: all), {@code one} or {@code three} the cluster size, and {@code quick}
 * short rounds. See {@code docs/reference/performance.md}.
 */
public final class CoordinationBench {
  private static final Set<String> ALL = Set.of("uncontended", "handover", "failover");
  private static final String NAMESPACE = "/api/v1/namespaces/bench";
  private static final String SECRET = "Muster-Session-Secret";
  private static final int IN_FLIGHT = 64;
  private static final int CONTENDERS = 8;
  private static final int HOUR_SECONDS = 3_600;

  /** The minimum TTL. The benchmark measures the delay beyond it. */
  private static final int TTL_SECONDS = 2;

  private final Set<String> chosen;
  private final boolean quick;
  private final List<Integer> sizes;
  private final Duration warmUpDuration;
  private final Path directory;
  private int locks;
  private final MusterClient admin = new MusterClient(Duration.ofSeconds(70));

  private CoordinationBench(Set<String> arguments) throws IOException {
    quick = arguments.remove("quick");
    boolean one = arguments.remove("one");
    boolean three = arguments.remove("three");
    sizes = one == three ? List.of(1, 3) : List.of(one ? 1 : 3);
    chosen = arguments.isEmpty() ? ALL : arguments;
    if (!ALL.containsAll(chosen)) {
      throw new IllegalArgumentException("choose some of " + ALL + ", not " + chosen);
    }
    warmUpDuration = Duration.ofSeconds(Long.getLong("bench.warm-seconds", quick ? 6 : 60));
    directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
  }

  public static void main(String[] arguments) throws Exception {
    CoordinationBench bench = new CoordinationBench(new TreeSet<>(List.of(arguments)));
    try {
      for (int size : bench.sizes) {
        bench.measure(size);
      }
    } finally {
      LoadBench.delete(bench.directory);
    }
  }

  /** A session and the node that it uses. */
  private record Client(URI node, String id, String secret) {
    Buffer claim(String method, String lock) {
      return Connection.encode(
          method, node, NAMESPACE + "/locks/" + lock + "/claims/" + id, null, SECRET, secret);
    }
  }

  private Client openSession(URI node, int ttlSeconds) throws IOException {
    Response opened =
        admin
            .send(
                node,
                "POST",
                "/api/v1/sessions",
                "{\"ttlSeconds\":" + ttlSeconds + "}",
                "Content-Type",
                "application/json")
            .expect(201);
    return new Client(
        node, opened.json().path("id").asText(), opened.json().path("secret").asText());
  }

  private void measure(int size) throws Exception {
    try (MusterCluster cluster =
            new MusterCluster(size, directory.resolve("data-" + size), directory.resolve("logs"));
        Load load = new Load()) {
      cluster.jvm(System.getProperty("bench.jvm", "-Xmx1500m").split(" +")).start();
      admin.put(cluster.uris().get(0), NAMESPACE, null).expect(200, 201);
      print("%n%s, Java %d", size == 1 ? "one node" : size + " nodes", Runtime.version().feature());
      uncontended(load, cluster, warmUpDuration, "while warming up");
      if (chosen.contains("uncontended")) {
        for (int round = 0; round < (quick ? 3 : 5); round++) {
          uncontended(load, cluster, Duration.ofSeconds(quick ? 3 : 10), "uncontended");
        }
      }
      if (chosen.contains("handover")) {
        handover(cluster, quick ? 100 : 500);
      }
      if (chosen.contains("failover")) {
        failover(cluster, quick ? 5 : 20);
      }
    }
  }

  /** Measures acquire and release in a loop, with one lock and one session per connection. */
  private void uncontended(Load load, MusterCluster cluster, Duration duration, String label)
      throws Exception {
    List<Connection> connections = load.connect(cluster.uris(), IN_FLIGHT);
    List<Buffer> acquire = new ArrayList<>();
    List<Buffer> release = new ArrayList<>();
    for (int i = 0; i < IN_FLIGHT; i++) {
      Client client = openSession(cluster.uris().get(i % cluster.uris().size()), HOUR_SECONDS);
      String lock =
          "lock-" + locks++; // Use new locks, because the previous round may have left some held.
      acquire.add(client.claim("PUT", lock));
      release.add(client.claim("DELETE", lock));
    }
    boolean[] held = new boolean[IN_FLIGHT];
    Requests requests =
        (connection, number) -> {
          held[connection] = !held[connection];
          return (held[connection] ? acquire : release).get(connection);
        };
    Load.Result result = load.run(connections, duration, requests);
    load.close(connections);
    print(
        "%s, %d locks and sessions: acquire + release %.0f/s; one request p50 %.1f ms, p99 %.1f ms;"
            + " %d failed",
        label,
        IN_FLIGHT,
        result.perSecond() / 2,
        result.latencies().percentileMillis(50),
        result.latencies().percentileMillis(99),
        result.failed());
  }

  /**
   * Measures the time from sending a release until the next waiter, on another node, gets the lock.
   */
  private void handover(MusterCluster cluster, int times) throws Exception {
    List<Client> clients = new ArrayList<>();
    List<CompletableFuture<Long>> grantedNanos = new ArrayList<>();
    for (int i = 0; i < CONTENDERS; i++) {
      clients.add(openSession(cluster.uris().get(i % cluster.uris().size()), HOUR_SECONDS));
      grantedNanos.add(claimAsync(clients.get(i), "locks/contended/claims/"));
      awaitContenders(clients.get(0).node, "locks/contended", i + 1);
    }
    Latencies latencies = new Latencies();
    grantedNanos.get(0).get();
    for (int i = 0; i < times; i++) {
      int holder = i % CONTENDERS;
      int next = (i + 1) % CONTENDERS;
      Client leaving = clients.get(holder);
      long startNanos = System.nanoTime();
      admin
          .delete(
              leaving.node,
              NAMESPACE + "/locks/contended/claims/" + leaving.id,
              SECRET,
              leaving.secret)
          .expect(200);
      latencies.add(grantedNanos.get(next).get() - startNanos);
      grantedNanos.set(holder, claimAsync(leaving, "locks/contended/claims/"));
      awaitContenders(clients.get(0).node, "locks/contended", CONTENDERS);
    }
    print(
        "hand-over of a lock that %d wait for, release sent until the next grant: p50 %.1f ms,"
            + " p99 %.1f ms",
        CONTENDERS - 1, latencies.percentileMillis(50), latencies.percentileMillis(99));
  }

  /** Measures the time from an election leader's last heartbeat until its successor is notified. */
  private void failover(MusterCluster cluster, int times) throws Exception {
    Latencies latencies = new Latencies();
    for (int i = 0; i < times; i++) {
      String election = "elections/e-" + i;
      Client leader = openSession(cluster.uris().get(i % cluster.uris().size()), TTL_SECONDS);
      Client next = openSession(cluster.uris().get((i + 1) % cluster.uris().size()), HOUR_SECONDS);
      claimAsync(leader, election + "/candidates/").get();
      CompletableFuture<Long> grantedNanos = claimAsync(next, election + "/candidates/");
      awaitContenders(next.node, election, 2);
      admin
          .put(leader.node, "/api/v1/sessions/" + leader.id, null, SECRET, leader.secret)
          .expect(200);
      long lastHeartbeatNanos = System.nanoTime();
      latencies.add(grantedNanos.get() - lastHeartbeatNanos);
    }
    print(
        "fail-over of an election, ttl %d s: from the leader's last heartbeat until its successor"
            + " is notified p50 %.0f ms, max %.0f ms; from the end of the ttl p50 %.0f ms, max %.0f ms",
        TTL_SECONDS,
        latencies.percentileMillis(50),
        latencies.percentileMillis(100),
        latencies.percentileMillis(50) - 1e3 * TTL_SECONDS,
        latencies.percentileMillis(100) - 1e3 * TTL_SECONDS);
  }

  /**
   * Claims in the background. The future holds the time of the grant, by {@link System#nanoTime}.
   */
  private CompletableFuture<Long> claimAsync(Client client, String claims) {
    CompletableFuture<Long> grantedNanos = new CompletableFuture<>();
    Thread waiting =
        new Thread(
            () -> {
              try {
                admin
                    .put(
                        client.node,
                        NAMESPACE + "/" + claims + client.id,
                        null,
                        SECRET,
                        client.secret,
                        "Prefer",
                        "wait=60")
                    .expect(200);
                grantedNanos.complete(System.nanoTime());
              } catch (IOException | AssertionError failed) {
                grantedNanos.completeExceptionally(failed);
              }
            });
    waiting.setDaemon(true);
    waiting.start();
    return grantedNanos;
  }

  private void awaitContenders(URI node, String resource, int contenders) {
    Await.until(
        contenders + " contend for " + resource, () -> contenders(node, resource) >= contenders);
  }

  private int contenders(URI node, String resource) throws IOException {
    var json =
        admin
            .get(node, NAMESPACE + "/" + resource + "?consistency=linearizable")
            .expect(200)
            .json();
    return resource.startsWith("elections")
        ? (json.has("leader") ? 1 : 0) + json.path("candidatesTotal").asInt()
        : json.path("holdersTotal").asInt() + json.path("waitersTotal").asInt();
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}

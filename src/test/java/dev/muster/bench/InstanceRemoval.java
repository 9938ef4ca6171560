package dev.muster.bench;

import static dev.muster.bench.Benchmarks.print;

import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures how long a thousand long polls across all nodes take to learn that an instance has
 * crashed or deregistered.
 */
final class InstanceRemoval {
  static final int SUBSCRIBERS = 1_000;
  private static final String SERVICE = Instances.NAMESPACE + "/services/departing/instances";
  private static final String PASSING_INSTANCES = SERVICE + "?health=passing";
  private static final int OTHER_INSTANCES = 10;

  /** The minimum TTL, which keeps rounds short. The benchmark measures the delay beyond it. */
  private static final int TTL_SECONDS = 2;

  private static final Duration PARKED_AFTER = Duration.ofMillis(500);
  private static final long RESPONSE_TIMEOUT_SECONDS = 30;

  private final Load load;
  private final List<URI> nodes;
  private final MusterClient admin;
  private final AtomicInteger numbers = new AtomicInteger();

  InstanceRemoval(Load load, MusterCluster cluster, MusterClient admin) {
    this.load = load;
    this.nodes = cluster.uris();
    this.admin = admin;
  }

  void run(int rounds) throws Exception {
    for (int i = 0; i < OTHER_INSTANCES; i++) {
      register("other-" + i, Instances.TTL_SECONDS);
    }
    Latencies firstNotified = new Latencies();
    Latencies lastNotified = new Latencies();
    Latencies deregistered = new Latencies();
    for (int i = 0; i < rounds; i++) {
      measureCrash(firstNotified, lastNotified);
      measureDeregistration(deregistered);
    }
    print(
        "kill -9 of an instance with a ttl of %d s until %d subscribers on %d nodes are notified: from its"
            + " last heartbeat, first p50 %.0f ms, last p50 %.0f ms, last max %.0f ms;"
            + " from the end of the ttl, last p50 %.0f ms, last max %.0f ms",
        TTL_SECONDS,
        SUBSCRIBERS,
        nodes.size(),
        firstNotified.percentileMillis(50),
        lastNotified.percentileMillis(50),
        lastNotified.percentileMillis(100),
        lastNotified.percentileMillis(50) - 1e3 * TTL_SECONDS,
        lastNotified.percentileMillis(100) - 1e3 * TTL_SECONDS);
    print(
        "deregistration until the last subscriber is notified: p50 %.0f ms, max %.0f ms",
        deregistered.percentileMillis(50), deregistered.percentileMillis(100));
  }

  private void measureCrash(Latencies firstNotified, Latencies lastNotified) throws Exception {
    String id =
        "killed-"
            + numbers
                .incrementAndGet(); // Use a new id, because flap damping would delay a reused one.
    register(id, TTL_SECONDS);
    List<Connection> connections = load.connect(nodes, SUBSCRIBERS);
    String etag = currentEtag();
    renew(id);
    PollResponses responses = startLongPolls(connections, etag);
    Thread.sleep(PARKED_AFTER.toMillis());
    renew(id); // The last heartbeat before the simulated crash.
    long lastHeartbeat = System.nanoTime();
    responses.await();
    firstNotified.add(responses.firstNanos - lastHeartbeat);
    lastNotified.add(responses.lastNanos - lastHeartbeat);
    load.close(connections);
  }

  private void measureDeregistration(Latencies latencies) throws Exception {
    String id = "deregistered-" + numbers.incrementAndGet();
    register(id, Instances.TTL_SECONDS);
    List<Connection> connections = load.connect(nodes, SUBSCRIBERS);
    PollResponses responses = startLongPolls(connections, currentEtag());
    Thread.sleep(PARKED_AFTER.toMillis());
    long startNanos = System.nanoTime();
    admin.delete(nodes.get(0), SERVICE + "/" + id).expect(200);
    responses.await();
    latencies.add(responses.lastNanos - startNanos);
    load.close(connections);
  }

  private void register(String id, int ttlSeconds) throws IOException {
    String body = Instances.body(numbers.get(), ttlSeconds);
    admin
        .put(nodes.get(0), SERVICE + "/" + id, body, "Content-Type", "application/json")
        .expect(201);
  }

  private void renew(String id) throws IOException {
    admin.put(nodes.get(0), SERVICE + "/" + id + "/lease", "").expect(200);
  }

  private String currentEtag() throws IOException {
    return admin
        .get(nodes.get(0), PASSING_INSTANCES + "&consistency=linearizable")
        .expect(200)
        .etag();
  }

  private PollResponses startLongPolls(List<Connection> connections, String tag) {
    PollResponses responses = new PollResponses();
    load.onLoop(() -> {
      for (int i = 0; i < connections.size(); i++) {
        connections.get(i).send(poll(nodes.get(i % nodes.size()), tag, i), responses::count);
      }
    });
    return responses;
  }

  private static Buffer poll(URI node, String tag, int subscriber) {
    return Connection.encode(
        "GET",
        node,
        PASSING_INSTANCES,
        null,
        "If-None-Match",
        tag,
        "Prefer",
        "wait=30",
        "Muster-Client",
        "subscriber-" + subscriber);
  }

  /** Counts responses on the event loop. Read the times after all have arrived. */
  private static final class PollResponses {
    private final CountDownLatch left = new CountDownLatch(SUBSCRIBERS);
    private volatile long firstNanos;
    private volatile long lastNanos;
    private final AtomicInteger unexpected = new AtomicInteger();

    void count(int status) {
      lastNanos = System.nanoTime();
      firstNanos = firstNanos == 0 ? lastNanos : firstNanos;
      if (status != 200) {
        unexpected.incrementAndGet();
      }
      left.countDown();
    }

    void await() throws InterruptedException {
      if (!left.await(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS) || unexpected.get() > 0) {
        throw new IllegalStateException(
            left.getCount()
                + " polls got no response, "
                + unexpected
                + " got an unexpected status");
      }
    }
  }
}

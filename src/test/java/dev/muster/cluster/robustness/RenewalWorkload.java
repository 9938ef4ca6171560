package dev.muster.cluster.robustness;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.Nemesis.Fault;
import dev.muster.cluster.Soak;
import dev.muster.cluster.history.RenewalChecker;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Renews leases just as they expire, on random nodes, to check that an acknowledged renewal always
 * extends the lease. {@link BrokenServerIT} has the control.
 */
final class RenewalWorkload implements CheckedWorkload {
  private static final int TTL_MILLIS = 2_000;

  /** The leader closes a session up to about this long after its TTL. */
  private static final int EXPIRY_DELAY_MILLIS = 800;

  private static final int POLL_MILLIS = 400;
  private static final int CLIENTS = 12;
  private static final int RENEWALS_CHECKED = 20;
  private static final String NAMESPACE = "/api/v1/namespaces/renewals";
  private static final String SERVICE = NAMESPACE + "/services/late";

  private final RenewalChecker checker = new RenewalChecker(Duration.ofMillis(TTL_MILLIS));
  private final MusterClient http = new MusterClient(Duration.ofSeconds(5));
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private final List<URI> nodes;

  private enum RenewalType {
    SESSION,
    HEARTBEAT,
    REGISTRATION
  }

  RenewalWorkload(List<URI> nodes) {
    this.nodes = nodes;
  }

  @Override
  public void start() throws IOException {
    http.put(nodes.get(0), NAMESPACE, null).expect(200, 201);
    // Mass-failure protection would delay the removals.
    http.putJson(nodes.get(0), SERVICE, Map.of("protectionThreshold", 1)).expect(200, 201);
    for (int client = 0; client < CLIENTS; client++) {
      RenewalType type = RenewalType.values()[client % RenewalType.values().length];
      Random random = new Random(Soak.SEED * CLIENTS + client);
      threads.execute(() -> run(type, random));
    }
  }

  private void run(RenewalType type, Random random) {
    while (!threads.isShutdown()) {
      try {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(POLL_MILLIS));
        renewLate(type, random);
      } catch (IOException nodeDown) {
        // The next lease starts on another node.
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  private void renewLate(RenewalType type, Random random) throws IOException, InterruptedException {
    String instance = SERVICE + "/instances/i" + random.nextLong(Long.MAX_VALUE);
    Map<String, ?> registration =
        Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 2, "graceSeconds", 0);
    Response opened =
        type == RenewalType.SESSION
            ? http.send(
                node(random),
                "POST",
                "/api/v1/sessions",
                "{\"ttlSeconds\":2}",
                "Content-Type",
                "application/json")
            : http.putJson(node(random), instance, registration);
    if (opened.status() / 100 != 2) {
      return;
    }
    String id = opened.json().path(type == RenewalType.SESSION ? "id" : "session").asText();
    String session = "/api/v1/sessions/" + id;
    TimeUnit.MILLISECONDS.sleep(TTL_MILLIS + random.nextInt(EXPIRY_DELAY_MILLIS));

    long sentAtNanos = System.nanoTime();
    String secret = opened.json().path("secret").asText();
    Response renewed =
        switch (type) {
          case SESSION -> http.put(node(random), session, null, "Muster-Session-Secret", secret);
          case HEARTBEAT -> http.put(node(random), instance + "/lease", null);
          case REGISTRATION -> http.putJson(node(random), instance, registration);
        };
    if (renewed.status() != 200) {
      return;
    }
    checker.recordRenewal(id, sentAtNanos);
    while (http.get(node(random), session + "?consistency=linearizable").status() != 404) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    checker.recordExpired(id);
  }

  private URI node(Random random) {
    return nodes.get(random.nextInt(nodes.size()));
  }

  @Override
  public void afterFault(Fault fault) {
    awaitChecked(checker.checkedLeaseCount() + 1);
  }

  @Override
  public void finish() {
    awaitChecked(RENEWALS_CHECKED);
    close();
  }

  private void awaitChecked(long count) {
    Await.until(count + " renewed leases have expired", () -> checker.checkedLeaseCount() >= count);
  }

  @Override
  public List<String> violations() {
    return checker.violations();
  }

  @Override
  public boolean breakGuarantee() {
    return false;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  @Override
  public String toString() {
    return "RenewalWorkload after " + checker.checkedLeaseCount() + " leases";
  }
}

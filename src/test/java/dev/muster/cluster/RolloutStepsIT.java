package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that, across leader failures, a rollout takes each step once and keeps its selected
 * clients, and that it is halted once and stays halted.
 */
@Tag("extended")
class RolloutStepsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final int ROLLOUTS = 10;
  private static final int CLIENTS = 40;
  private static final int STEP_SECONDS = 5;
  private static final long STAGGER_MILLIS = 100;

  /** When the leader is killed, relative to the time at which the first rollout's step is due. */
  private static final List<Long> KILLED_AFTER_MILLIS = List.of(-300L, 300L, 500L, 800L);

  /** When the leader is killed, relative to the first failure report. */
  private static final List<Long> KILLED_AFTER_FAILURE_MILLIS = List.of(200L, 500L, 800L);

  @TempDir static Path data;
  private static MusterCluster cluster;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  @BeforeAll
  static void create() {
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "RolloutStepsIT"));
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @BeforeEach
  void start() throws IOException {
    cluster.start();
    client.put(anyNode(), SHOP, "").expect(200, 201);
  }

  @Test
  void takesEachStepOnceDespiteLeaderKills() throws Exception {
    List<String> items = items("steps");
    for (String item : items) {
      startRollout(item, "steps=20:1h,100");
    }

    Set<String> selectedClients = Set.of();
    int steps = KILLED_AFTER_MILLIS.size();
    int percent = 20;
    for (int step = 1; step <= steps; step++) {

      Set<String> more = agreedClients(items.get(0), CLIENTS * percent / 100);
      assertTrue(more.containsAll(selectedClients), selectedClients + " and then " + more);
      selectedClients = more;
      int next = 20 + 80 * step / steps;
      String plan = percent + ":" + STEP_SECONDS + "s," + next + (next == 100 ? "" : ":1h,100");
      Instant first = Instant.now().plusSeconds(STEP_SECONDS);
      for (String item : items) {
        client.send(anyNode(), "POST", rollout(item) + "?steps=" + plan, null).expect(200);
        Thread.sleep(STAGGER_MILLIS); // Stagger the steps, so that the kill falls between them.
      }
      MusterProcess leader = cluster.leader();
      Instant killedAt = first.plusMillis(KILLED_AFTER_MILLIS.get(step - 1));
      sleepUntil(killedAt); // The assertions hold wherever the kill lands.
      leader.kill();
      for (String item : items) {
        Await.until(
            TIMEOUT, () -> item + " reaches percentage " + next, () -> percent(item) == next);
        if (next < 100) {
          assertEquals(2 * step, countPlanChanges(item), "one change for each plan and each step");
        }
      }
      percent = next;
      cluster.start();
    }

    assertFalse(selectedClients.isEmpty());
    for (String item : items) {
      JsonNode history = client.get(anyNode(), SHOP + "/history/" + item).expect(200).json();
      assertEquals(2, history.path("releases").size(), history::toString);
    }
    awaitAudited("rollout.promote", items, 1);
    awaitAudited("rollout.step", items, steps - 1);
    assertEquals(1, cluster.digests().size());
  }

  @Test
  void haltsOnceAndStaysHaltedDespiteLeaderKills() throws Exception {
    Map<String, Integer> haltedAtPercent = new TreeMap<>();
    Instant lastStepDue = Instant.now();
    for (long killedAfterMillis : KILLED_AFTER_FAILURE_MILLIS) {
      Map<String, Long> revisions = new TreeMap<>();
      for (String item : items("halts-" + killedAfterMillis)) {
        // A rollout that takes its first step before the failure arrives must still halt.
        String steps = "20:" + 2 * STEP_SECONDS + "s,50:1h,100";
        revisions.put(item, startRollout(item, "clients=harmed&steps=" + steps));
      }
      lastStepDue = Instant.now().plusSeconds(2L * STEP_SECONDS);
      MusterProcess leader = cluster.leader();
      CompletableFuture<Void> failures =
          CompletableFuture.runAsync(() -> revisions.forEach(this::reportFailure));
      Thread.sleep(killedAfterMillis);
      leader.kill();
      failures.get(60, TimeUnit.SECONDS);
      for (String item : revisions.keySet()) {
        Await.until(TIMEOUT, () -> item + " is halted", () -> isHalted(item));
        haltedAtPercent.put(item, percent(item));
      }
      cluster.start();
    }
    sleepUntil(lastStepDue.plusSeconds(1));

    awaitAudited("rollout.halt", List.copyOf(haltedAtPercent.keySet()), 1);
    for (var halted : haltedAtPercent.entrySet()) {
      String item = halted.getKey();
      assertTrue(isHalted(item), item);
      assertEquals(halted.getValue(), percent(item), item);
      assertEquals(halted.getValue() == 20 ? 1 : 2, countPlanChanges(item), item);
    }
    assertEquals(1, cluster.digests().size());
  }

  @Test
  void ofManySpringClientsThatStartAtOnceOnAllNodesOneIsTheCanary() throws Exception {
    String config = "/ns/shop/spring/cart/prod";
    client.put(anyNode(), SHOP + "/configs/cart.yml", "pool: old").expect(201);
    client.get(anyNode(), config, "Muster-Client", "cart@running").expect(200);
    client.put(anyNode(), rollout("cart.yml") + "?steps=10:1h,100", "pool: new").expect(201);
    for (URI node : cluster.uris()) {
      Await.until(
          TIMEOUT,
          () -> "the rollout waits for a restart",
          () -> client.get(node, rollout("cart.yml")).json().at("/rollout/waiting").asBoolean());
    }

    List<Callable<String>> starts = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      URI node = cluster.uris().get(i % 3);
      String name = "cart@starting-" + i;
      starts.add(() -> client.get(node, config, "Muster-Client", name).expect(200).text());
    }
    ExecutorService threads = Executors.newFixedThreadPool(starts.size());
    int canaries = 0;
    for (Future<String> response : threads.invokeAll(starts)) {
      canaries += response.get().contains("\"new\"") ? 1 : 0;
    }
    threads.shutdown();
    assertEquals(1, canaries);
  }

  private static void sleepUntil(Instant time) throws InterruptedException {
    Thread.sleep(Math.max(0, Duration.between(Instant.now(), time).toMillis()));
  }

  /**
   * Waits until all nodes serve the new content to the same number of clients, and returns them.
   */
  private Set<String> agreedClients(String item, int count) {
    Set<Set<String>> byNode = new HashSet<>();
    Await.until(
        TIMEOUT,
        () -> count + " canaries on all nodes: " + byNode,
        () -> {
          byNode.clear();
          for (URI node : cluster.uris()) {
            byNode.add(canaries(node, item));
          }
          return byNode.size() == 1 && byNode.iterator().next().size() == count;
        });
    return byNode.iterator().next();
  }

  /** Reads the item as each client, which also keeps their processes running. */
  private Set<String> canaries(URI node, String item) throws IOException {
    Set<String> canaries = new TreeSet<>();
    for (int i = 0; i < CLIENTS; i++) {
      String path = SHOP + "/configs/" + item + "?consistency=linearizable";
      if (client.get(node, path, "Muster-Client", "c-" + i).expect(200).text().equals("new")) {
        canaries.add("c-" + i);
      }
    }
    return canaries;
  }

  private static URI anyNode() {
    return cluster.nodes().stream().filter(MusterProcess::isAlive).findFirst().orElseThrow().uri();
  }

  private static List<String> items(String prefix) {
    return IntStream.range(0, ROLLOUTS).mapToObj(i -> prefix + "-" + i).toList();
  }

  private static String rollout(String item) {
    return SHOP + "/rollouts/" + item;
  }

  /** Starts a rollout and returns the revision of the new content. */
  private long startRollout(String item, String audience) throws IOException {
    client.put(anyNode(), SHOP + "/configs/" + item, "old").expect(201);
    return client.put(anyNode(), rollout(item) + "?" + audience, "new").expect(201).revision();
  }

  /** Reports that a client failed to apply the revision. Retries until it is acknowledged. */
  private void reportFailure(String item, long revision) {
    String report = SHOP + "/reports/" + item + "?failed=harm&revision=" + revision;
    Await.until(
        TIMEOUT,
        () -> report,
        () -> client.put(anyNode(), report, "", "Muster-Client", "harmed").status() == 200);
  }

  private boolean isHalted(String item) throws IOException {
    Response response =
        client.get(anyNode(), rollout(item) + "?consistency=linearizable").expect(200, 404);
    return response.json().path("rollout").path("state").asText().equals("halted");
  }

  /** Returns the rollout's percentage, which is 100 once it is promoted. */
  private int percent(String item) throws IOException {
    Response response =
        client.get(anyNode(), rollout(item) + "?consistency=linearizable").expect(200, 404);
    return response.status() == 404 ? 100 : response.json().path("rollout").path("percent").asInt();
  }

  /** Counts the changes of the rollout's plan. */
  private int countPlanChanges(String item) throws IOException {
    String plan = "/api/v1/tree/muster/rollouts/shop/" + item + "?stat=true";
    Response response = client.get(anyNode(), plan + "&consistency=linearizable").expect(200);
    return response.json().path("attributesVersion").asInt(-1);
  }

  private void awaitAudited(String action, List<String> items, int times) {
    Map<String, Integer> expected = new TreeMap<>();
    items.forEach(item -> expected.put("namespaces/shop/rollouts/" + item, times));
    Map<String, Integer> recorded = new TreeMap<>();
    Await.until(
        TIMEOUT,
        () -> times + " " + action + " of each: " + recorded,
        () -> {
          recorded.clear();
          recorded.putAll(countAuditEvents(action));
          recorded.keySet().retainAll(expected.keySet());
          return recorded.equals(expected);
        });
  }

  /** Counts the action's audit events per rollout. Records with the same revision are one event. */
  private Map<String, Integer> countAuditEvents(String action) throws IOException {
    String query = "/api/v1/audit?outcome=done&limit=1000&action=" + action;
    Set<String> events = new HashSet<>();
    Map<String, Integer> times = new TreeMap<>();
    for (JsonNode record : client.get(anyNode(), query).expect(200).json().path("records")) {
      String subject = record.path("subject").asText();
      assertEquals(subject.replace("/rollouts/", "/configs/"), record.at("/items/0").asText());
      if (events.add(subject + " " + record.path("revision").asText())) {
        times.merge(subject, 1, Integer::sum);
      }
    }
    return times;
  }
}

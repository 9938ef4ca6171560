package dev.muster.cluster.robustness;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.Pace;
import dev.muster.cluster.Soak;
import dev.muster.cluster.TaggedValue;
import dev.muster.cluster.WatchingClient;
import dev.muster.cluster.history.History;
import dev.muster.cluster.history.Linearizability;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A workload of {@link Contender}s that compete for locks, elections and semaphores, with watches
 * that record every grant and write.
 */
final class Contention implements AutoCloseable {
  static final int READ_LOCK_PERMITS = 1;
  static final int WRITE_LOCK_PERMITS = Integer.MAX_VALUE;

  private static final int CONTENDERS = Soak.times(12, 50);
  private static final int LOCKS = 5;
  private static final int ELECTIONS = 3;
  private static final int SEMAPHORES = 2;
  private static final int PERMITS = 3;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);
  private static final int LOCK_DELAY_SECONDS = 1;

  final String namespace;
  final String base;
  final Pace pace;
  final History history = new History();
  final Queue<ContentionChecker.Acquisition> acquisitions = new ConcurrentLinkedQueue<>();
  final Queue<ContentionChecker.Crash> crashes = new ConcurrentLinkedQueue<>();
  final Queue<String> anomalies = new ConcurrentLinkedQueue<>();
  final ScheduledExecutorService heartbeats = Executors.newScheduledThreadPool(4);
  final MusterClient client = new MusterClient(REQUEST_TIMEOUT);
  final List<URI> nodes;

  private final Queue<ContentionChecker.FaultWindow> outages = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> capacities = new LinkedHashMap<>();
  private final List<GrantLog> logs = new ArrayList<>();
  private final List<Thread> contenders = new ArrayList<>();
  private final List<Thread> listeners = new ArrayList<>();
  private final WatchingClient writes;
  private volatile boolean working = true;

  /** Creates the namespace and its resources, and starts the watches. */
  Contention(List<URI> nodes, String namespace, Pace pace) throws IOException {
    this.nodes = nodes;
    this.namespace = namespace;
    this.base = "/api/v1/namespaces/" + namespace + "/";
    this.pace = pace;
    URI first = nodes.get(0);
    client.put(first, "/api/v1/namespaces/" + namespace, null).expect(200, 201);
    for (int i = 0; i < LOCKS; i++) {
      capacities.put("locks/lock-" + i, WRITE_LOCK_PERMITS);
    }
    for (int i = 0; i < ELECTIONS; i++) {
      capacities.put("elections/election-" + i, 1);
    }
    for (int i = 0; i < SEMAPHORES; i++) {
      String semaphore = "semaphores/semaphore-" + i;
      capacities.put(semaphore, PERMITS);
      client.putJson(first, base + semaphore, Map.of("permits", PERMITS)).expect(200);
    }
    // One lock has a lock delay, which applies when its holder's session expires.
    Response last =
        client
            .putJson(first, base + "locks/lock-0", Map.of("lockDelaySeconds", LOCK_DELAY_SECONDS))
            .expect(200);
    int node = 0;
    for (String resource : capacities.keySet()) {
      GrantLog log = new GrantLog(nodes, node++, base, resource, last.revision());
      logs.add(log);
      listen(resource, log::run);
    }
    writes = new WatchingClient("writes", nodes, 0, namespace, last.revision(), client);
    listen("writes", writes::run);
  }

  private void listen(String name, Runnable listener) {
    Thread thread = new Thread(listener, "listener-" + name);
    thread.setDaemon(true);
    listeners.add(thread);
    thread.start();
  }

  /** Starts the contenders. */
  void start() {
    Random random = new Random(Soak.SEED);
    for (int i = 0; i < CONTENDERS; i++) {
      Contender contender = new Contender("c" + i, this, i, random.nextLong());
      Thread thread = new Thread(contender, "contender-" + i);
      thread.setDaemon(true);
      contenders.add(thread);
      thread.start();
    }
  }

  boolean isWorking() {
    return working;
  }

  List<String> resources(String kind) {
    return capacities.keySet().stream().filter(name -> name.startsWith(kind)).toList();
  }

  /** Records that the cluster has just recovered from a fault. */
  void recordOutageSince(long faultStartNanos) {
    outages.add(new ContentionChecker.FaultWindow(faultStartNanos, System.nanoTime()));
  }

  void awaitGrants(int more) {
    int target = acquisitions.size() + more;
    Await.until(more + " more grants", () -> acquisitions.size() >= target);
  }

  /** Stops the contenders and waits until the watches have received the last event. */
  void finish() throws IOException, InterruptedException {
    working = false;
    for (Thread contender : contenders) {
      contender.join(STOP_TIMEOUT.toMillis());
      if (contender.isAlive()) {
        throw new AssertionError(contender.getName() + " did not stop");
      }
    }
    heartbeats.shutdownNow();
    for (ContentionChecker.Crash crash : crashes) {
      String session = "/api/v1/sessions/" + crash.session();
      Await.until(
          STOP_TIMEOUT,
          () -> crash + " expires",
          () -> client.get(nodes.get(0), session).status() == 404);
    }
    long revision = 0;
    for (GrantLog log : logs) {
      // A settings change serves as the last event of this resource.
      Response last =
          client
              .putJson(
                  nodes.get(0),
                  base + log.resource(),
                  log.resource().startsWith("semaphores")
                      ? Map.of("permits", PERMITS, "lockDelaySeconds", 9)
                      : Map.of("lockDelaySeconds", 9))
              .expect(200);
      log.endAt(last.revision());
      revision = last.revision();
    }
    Response last =
        client
            .put(nodes.get(0), base + "configs/end", "end", "Content-Type", TaggedValue.type("end"))
            .expect(201);
    writes.endAt(Math.max(revision, last.modifiedRevision()));
    for (Thread listener : listeners) {
      listener.join(STOP_TIMEOUT.toMillis());
      if (listener.isAlive()) {
        throw new AssertionError(listener.getName() + " did not receive the last event");
      }
    }
  }

  /** Returns the violated guarantees. Call it after {@link #finish}. */
  List<String> violations() {
    List<String> violations = new ArrayList<>(anomalies);
    ContentionChecker checker =
        new ContentionChecker(capacities, List.copyOf(acquisitions), List.copyOf(outages));
    logs.forEach(log -> violations.addAll(checker.checkGrants(log.resource(), log.events())));
    violations.addAll(
        checker.checkCrashes(List.copyOf(crashes), Duration.ofSeconds(Contender.TTL_SECONDS)));
    violations.addAll(checker.checkWrites(writes.watched()));
    violations.addAll(Linearizability.violations(history.operations()));
    return violations;
  }

  @Override
  public void close() {
    working = false;
    heartbeats.shutdownNow();
    logs.forEach(GrantLog::close);
  }
}

package dev.muster.cluster;

import dev.muster.cluster.history.History;
import dev.muster.cluster.history.OperationResult;
import dev.muster.cluster.history.OperationResult.Done;
import dev.muster.cluster.history.OperationResult.Found;
import dev.muster.cluster.history.OperationResult.Missing;
import dev.muster.cluster.history.RecordedRead;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs writers, compare-and-set clients, counters, readers, pollers and watchers in one namespace
 * while faults are injected. The clients are spread over the nodes and record everything that they
 * observe.
 */
public final class Workload {
  static final String NAMESPACE = "cluster-it";
  static final String COUNTER = "counter";
  static final List<String> POLLED = List.of("polled-0", "polled-1");

  private static final int WRITERS = 3;
  private static final int COMPARE_AND_SET_CLIENTS = 2;
  private static final int COUNTERS = 2;
  private static final int READERS = 3;
  private static final int KEYS_PER_PHASE = 3;
  private static final int PAUSE_MILLIS_MAX = 20;
  private static final int REST_MILLIS_MAX = 1_000;
  private static final int THROTTLED_PAUSE_MILLIS_MAX = 500;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(8);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  final History history = new History();
  final Queue<String> anomalies = new ConcurrentLinkedQueue<>();
  final Queue<RecordedRead> reads = new ConcurrentLinkedQueue<>();
  final List<WatchingClient> watchers = new ArrayList<>();
  final List<PollingClient> pollers = new ArrayList<>();

  private final List<URI> nodes;
  private final MusterClient client = new MusterClient(REQUEST_TIMEOUT);
  private final Pace pace = new Pace();
  private final AtomicLong values = new AtomicLong();
  private final List<Thread> workers = new ArrayList<>();
  private final List<Thread> listeners = new ArrayList<>();
  private final Random random;
  private final AtomicInteger phase = new AtomicInteger();
  private volatile boolean working = true;
  private volatile boolean finished;
  private volatile boolean throttled;

  public Workload(List<URI> nodes, long seed) {
    this.nodes = nodes;
    this.random = new Random(seed);
  }

  /** Returns the pace of the clients, which other workloads can follow. */
  public Pace pace() {
    return pace;
  }

  public History history() {
    return history;
  }

  /** Creates the namespace and the permanent keys, then starts the clients. */
  public void start() throws Exception {
    URI first = nodes.get(0);
    long created =
        client
            .putJson(first, "/api/v1/namespaces/" + NAMESPACE, java.util.Map.of())
            .expect(200, 201)
            .revision();
    RecordedClient creator = client("founder", 0);
    requireDone(creator.create(COUNTER, "0"));
    for (String key : POLLED) {
      requireDone(creator.create(key, "begin"));
    }
    for (int i = 0; i < nodes.size(); i++) {
      WatchingClient watcher =
          new WatchingClient("watcher-" + i, nodes, i, NAMESPACE, created, client);
      watchers.add(watcher);
      listen(watcher.name(), watcher::run);
    }
    for (int i = 0; i < POLLED.size(); i++) {
      PollingClient poller =
          new PollingClient(
              "poller-" + i, nodes, i, NAMESPACE, POLLED.get(i), client, reads, anomalies);
      pollers.add(poller);
      listen("poller-" + i, () -> poller.run(() -> finished));
    }
    startWorkers("writer-", WRITERS, this::runRandomOperation);
    startWorkers("swapper-", COMPARE_AND_SET_CLIENTS, this::swap);
    startWorkers("incrementer-", COUNTERS, this::increment);
    for (int i = 0; i < READERS; i++) {
      SessionReader reader =
          new SessionReader("reader-" + i, nodes, i, NAMESPACE, client, reads, anomalies);
      loop("reader-" + i, random.nextLong(), r -> reader.read(key(r)));
    }
  }

  /**
   * Switches to new keys, so that operations with unknown outcomes do not slow the check of later
   * phases.
   */
  void nextPhase() {
    phase.incrementAndGet();
  }

  /** Runs an action, during which the clients slow down to leave it CPU time. */
  void throttleDuring(Runnable action) {
    throttled = true;
    try {
      action.run();
    } finally {
      throttled = false;
    }
  }

  /** Waits until this many more writes are acknowledged. */
  void awaitProgress(int writes, Duration within) {
    pace.awaitProgress(writes, within);
  }

  /**
   * Stops the clients, writes a final value to each polled key, and waits until all pollers and
   * watchers have received it. Returns the last revision.
   */
  public long finish() throws InterruptedException {
    working = false;
    for (Thread worker : workers) {
      worker.join();
    }
    long last = 0;
    RecordedClient finisher = client("finisher", 0);
    for (String key : POLLED) {
      last = Math.max(last, writeUntilAcknowledged(finisher, key));
    }
    finished = true;
    for (PollingClient poller : pollers) {
      poller.endAt(last);
    }
    for (WatchingClient watcher : watchers) {
      watcher.endAt(last);
    }
    long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
    for (Thread listener : listeners) {
      listener.join(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
      if (listener.isAlive()) {
        anomalies.add(listener.getName() + " never received revision " + last);
      }
    }
    return last;
  }

  /** Lets the clients end without waiting for them, as after a failure. */
  public void abandon() {
    working = false;
    finished = true;
    pollers.forEach(poller -> poller.endAt(0));
    watchers.forEach(watcher -> watcher.endAt(0));
  }

  private long writeUntilAcknowledged(RecordedClient client, String key) {
    while (true) {
      if (client.write(key, nextValue(client)) instanceof Done done) {
        return done.revision();
      }
    }
  }

  private void runRandomOperation(RecordedClient client, Random random) {
    String key = key(random);
    switch (random.nextInt(10)) {
      case 0, 1 -> client.read(key);
      case 2 -> countIfAcknowledged(client.create(key, nextValue(client)));
      case 3 -> countIfAcknowledged(client.delete(key));
      case 4 -> {
        String polled = POLLED.get(random.nextInt(POLLED.size()));
        countIfAcknowledged(client.write(polled, nextValue(client)));
      }
      default -> countIfAcknowledged(client.write(key, nextValue(client)));
    }
  }

  private void swap(RecordedClient client, Random random) {
    String key = key(random);
    OperationResult read = client.read(key);
    if (read instanceof Found found) {
      countIfAcknowledged(client.compareAndSet(key, found.revision(), nextValue(client)));
    } else if (read instanceof Missing) {
      countIfAcknowledged(client.create(key, nextValue(client)));
    }
  }

  private void increment(RecordedClient client, Random random) {
    if (client.read(COUNTER) instanceof Found found) {
      String next = Long.toString(Long.parseLong(found.value()) + 1);
      countIfAcknowledged(client.compareAndSet(COUNTER, found.revision(), next));
    }
  }

  private String key(Random random) {
    return "p" + phase.get() + "-k" + random.nextInt(KEYS_PER_PHASE);
  }

  private String nextValue(RecordedClient client) {
    return client.name() + "-" + values.incrementAndGet();
  }

  private void countIfAcknowledged(OperationResult outcome) {
    if (outcome instanceof Done) {
      pace.countAcknowledged();
    }
  }

  private static void requireDone(OperationResult outcome) {
    if (!(outcome instanceof Done)) {
      throw new AssertionError("a write to a healthy cluster got " + outcome);
    }
  }

  private RecordedClient client(String name, int firstNode) {
    return new RecordedClient(name, nodes, firstNode, NAMESPACE, client, history, anomalies);
  }

  private interface Work {
    void run(RecordedClient client, Random random);
  }

  private interface Step {
    void run(Random random);
  }

  private void startWorkers(String name, int count, Work work) {
    for (int i = 0; i < count; i++) {
      RecordedClient client = client(name + i, i);
      loop(client.name(), random.nextLong(), r -> work.run(client, r));
    }
  }

  private void loop(String name, long seed, Step step) {
    Random own = new Random(seed);
    workers.add(
        thread(
            name,
            () -> {
              while (working) {
                step.run(own);
                pace.rest(own.nextInt(REST_MILLIS_MAX));
                LockSupport.parkNanos(
                    Duration.ofMillis(
                            own.nextInt(throttled ? THROTTLED_PAUSE_MILLIS_MAX : PAUSE_MILLIS_MAX))
                        .toNanos());
              }
            }));
  }

  private void listen(String name, Runnable body) {
    listeners.add(thread(name, body));
  }

  private Thread thread(String name, Runnable body) {
    Thread thread =
        new Thread(
            () -> {
              try {
                body.run();
              } catch (Throwable e) {
                anomalies.add(name + " ended with " + e);
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}

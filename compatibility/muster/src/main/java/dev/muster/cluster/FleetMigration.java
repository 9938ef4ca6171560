package dev.muster.cluster;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Moves a provider with two replicas, and its consumer, between an old registry and Muster. All
 * consumers call the provider constantly and record every fault that they see.
 */
final class FleetMigration implements AutoCloseable {
  static final String PROVIDER = "migrating-provider";
  static final String UNBRIDGED_FAULT =
      "no instance, on the old registry, while moving the provider to Muster";

  private static final Duration TIMEOUT = Tuning.TIMEOUT;
  private static final MusterClient HTTP = new MusterClient(TIMEOUT);

  /** An application with the old registry's own client library. */
  interface Application extends AutoCloseable {
    /** Returns the provider's usable instances. */
    List<URI> lookUp();

    void setInService(boolean inService);

    @Override
    void close();
  }

  @FunctionalInterface
  interface Launcher {
    /** Starts an application. It registers as the provider unless the port is 0. */
    Application start(URI registry, int port);
  }

  private final MusterCluster cluster;
  private final URI old;
  private final Launcher launcher;

  /** A follower, which survives the leader. */
  private final URI muster;

  private final List<Replica> replicas = List.of(new Replica(), new Replica());
  private final List<Consumer> consumers = new ArrayList<>();
  private final Set<String> faults = new ConcurrentSkipListSet<>();
  private volatile String step = "start";
  private TestBridge bridge;
  private boolean bridged;

  /** Starts the provider on the old registry. */
  FleetMigration(MusterCluster cluster, URI old, Launcher launcher) throws IOException {
    this.cluster = cluster;
    this.old = old;
    this.launcher = launcher;
    MusterProcess leader = cluster.leader();
    this.muster =
        cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow().uri();
    for (Replica replica : replicas) {
      replica.start(old);
    }
  }

  /** Moves the provider and then the consumer to Muster, and both back. Returns the faults. */
  Set<String> moveThereAndBack(String type) throws IOException {
    bridge = new TestBridge(muster, type, old, PROVIDER);
    bridged = true;
    // These two stay, so that both registries are under observation throughout.
    startConsumer(old);
    startConsumer(muster);
    Consumer consumer = startConsumer(old);
    checkHealthIsCopied();

    moveProvider(muster, this::killLeader);
    consumer = move(consumer, muster);
    checkHealthIsCopied();
    moveProvider(old, () -> {});
    move(consumer, old);
    return new TreeSet<>(faults);
  }

  /** Deletes the bridge while each side has a copy, and waits until only the originals are left. */
  void deleteBridge() throws IOException {
    replicas.get(0).stop();
    replicas.get(0).start(muster);
    awaitConsumers();
    step = "deleting the bridge";
    bridge.delete();
    bridged = false;
    awaitConsumers();
  }

  /** Moves the provider without a bridge. Returns the faults. */
  Set<String> moveWithoutBridge() throws IOException {
    startConsumer(old);
    moveProvider(muster, () -> {});
    return new TreeSet<>(faults);
  }

  /** Restarts one replica after the other, each with its old id and port. */
  private void moveProvider(URI registry, Runnable whileLastIsDown) throws IOException {
    step = "moving the provider to " + name(registry);
    for (Replica replica : replicas) {
      replica.stop();
      if (replica == replicas.get(replicas.size() - 1)) {
        whileLastIsDown.run();
      }
      replica.start(registry);
      awaitConsumers();
    }
  }

  private Consumer move(Consumer consumer, URI registry) {
    step = "moving the consumer to " + name(registry);
    Consumer moved = startConsumer(registry);
    consumers.remove(consumer);
    consumer.close();
    return moved;
  }

  private void checkHealthIsCopied() {
    step = "changing a replica's health";
    for (boolean inService : List.of(false, true)) {
      replicas.get(0).application.setInService(inService);
      replicas.get(0).inService = inService;
      awaitConsumers();
    }
  }

  private void killLeader() {
    cluster.leader().kill();
    Await.until(TIMEOUT, () -> "a new leader", () -> cluster.leader().isAlive());
  }

  private Consumer startConsumer(URI registry) {
    var consumer = new Consumer(registry);
    consumers.add(consumer);
    consumer.awaitReplicas();
    consumer.thread.scheduleWithFixedDelay(consumer::call, 0, 50, TimeUnit.MILLISECONDS);
    return consumer;
  }

  /** Waits until every consumer has the current replicas, and has made calls since. */
  private void awaitConsumers() {
    consumers.forEach(Consumer::awaitReplicas);
    for (Consumer consumer : consumers) {
      int before = consumer.calls.get();
      Await.until(
          TIMEOUT, () -> "calls go on", () -> consumer.calls.get() > before + replicas.size());
    }
  }

  private String name(URI registry) {
    return registry.equals(old) ? "the old registry" : "Muster";
  }

  @Override
  public void close() throws IOException {
    consumers.forEach(Consumer::close);
    consumers.clear();
    replicas.forEach(Replica::stop);
    if (bridge != null) {
      bridge.close();
    }
  }

  private final class Replica {
    private final int port = Ports.free();
    private HttpServer server;
    private Application application;
    private URI registry;
    private boolean inService;

    void start(URI newRegistry) throws IOException {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
      server.createContext(
          "/",
          exchange -> {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
          });
      server.start();
      application = launcher.start(newRegistry, port);
      registry = newRegistry;
      inService = true;
    }

    /** Deregisters, and serves calls until no consumer knows the replica. */
    void stop() {
      application.close();
      inService = false;
      awaitConsumers();
      server.stop(0);
    }
  }

  private final class Consumer {
    private final URI registry;
    private final Application application;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger calls = new AtomicInteger();

    Consumer(URI registry) {
      this.registry = registry;
      this.application = launcher.start(registry, 0);
    }

    void call() {
      try {
        List<URI> instances = application.lookUp();
        if (instances.isEmpty()) {
          record("no instance");
        } else if (Set.copyOf(instances).size() < instances.size()) {
          record("an instance is listed twice");
        } else {
          HTTP.get(instances.get(calls.get() % instances.size()), "/").expect(204);
        }
      } catch (IOException | RuntimeException | AssertionError failure) {
        record(failure.toString());
      }
      calls.incrementAndGet();
    }

    private void record(String fault) {
      faults.add("%s, on %s, while %s".formatted(fault, name(registry), step));
    }

    void awaitReplicas() {
      List<Integer> expected =
          replicas.stream()
              .filter(
                  replica -> replica.inService && (bridged || replica.registry.equals(registry)))
              .map(replica -> replica.port)
              .sorted()
              .toList();
      Await.until(
          TIMEOUT,
          () ->
              "%s: %s lists the ports %s, not %s"
                  .formatted(step, name(registry), expected, application.lookUp()),
          () -> application.lookUp().stream().map(URI::getPort).sorted().toList().equals(expected));
    }

    void close() {
      thread.shutdown();
      Await.until(TIMEOUT, () -> "the last call ends", thread::isTerminated);
      application.close();
    }
  }
}

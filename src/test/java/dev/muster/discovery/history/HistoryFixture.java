package dev.muster.discovery.history;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.protection.LeaseMonitor;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.WebhookFixture;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.leader.NodeReaper;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.leader.SteppedThreads;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.session.Sessions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;

/** The service {@code shop/cart} with the real registry and leader tasks, in simulated time. */
abstract class HistoryFixture {
  static final Path CART = InstanceKey.servicePath("shop", "cart");
  static final Requester ANN = Requester.ANYONE.by("ann");

  /** An instance is removed two TTLs after its last heartbeat, and recorded a second later. */
  static final long REMOVAL_MILLIS = 33_000;

  final WebhookFixture world = new WebhookFixture();
  final LocalStore store = world.store;
  final InstanceStatusWriter statusWriter = new InstanceStatusWriter(store, () -> world.nowMillis);
  final InstanceDrains drains = new InstanceDrains(store, statusWriter, () -> world.nowMillis);
  final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  final Sessions sessions = new Sessions(store, heartbeats);
  final InstanceRegistry registry =
      new InstanceRegistry(store, sessions, heartbeats, AddressPolicy.NONE, () -> world.nowMillis);

  /** The sessions that send heartbeats, by their instance. */
  final Map<InstanceKey, Long> running = new HashMap<>();

  final SteppedThreads threads = new SteppedThreads();
  private LeaderTask recorder;
  private List<LeaderTask> tasks = List.of();
  private SessionExpiry expiry;
  private long termMillis;

  HistoryFixture() {
    world.putWebhook("operator", "service.*");
    electLeader();
    advance(1_000);
  }

  /** Starts a term whose tasks have nothing in memory. */
  final void electLeader() {
    var monitor = new LeaseMonitor(store, statusWriter, store.clock());
    expiry = new SessionExpiry(store, monitor);
    recorder =
        new JobRunner(
            store,
            threads,
            leadership -> new HistoryRecorder(leadership, store.clock(), monitor::hasExpired));
    tasks =
        List.of(
            monitor,
            expiry,
            new JobRunner(
                store,
                Runnable::run,
                leadership ->
                    new NodeReaper(
                        leadership,
                        path -> path.isAtOrUnder(InstanceKey.SERVICES),
                        60_000,
                        store.clock())),
            recorder);
    var claim = new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty());
    var term = new LeaderTerm(world.commit(List.of(claim)));
    tasks.forEach(task -> task.begin(term));
    termMillis = 0;
  }

  final void advance(long millis) {
    advance(millis, tasks);
  }

  /** Lets time pass in which the recorder gets no turn. */
  final void advanceWithoutHistory(long millis) {
    advance(millis, tasks.stream().filter(task -> !task.equals(recorder)).toList());
  }

  private void advance(long millis, List<LeaderTask> ticking) {
    long step = millis > 600_000 ? 5_000 : 250;
    for (long passed = 0; passed < millis; passed += step) {
      world.nowMillis += step;
      termMillis += step;
      running.values().forEach(expiry::recordHeartbeat);
      ticking.forEach(task -> task.tick(termMillis));
    }
  }

  static InstanceKey key(int number) {
    return new InstanceKey("shop", "cart", "cart-" + number);
  }

  /** Has no mass-failure protection, which would keep crashed instances registered. */
  static Registration registration(int number) {
    return Registration.of("10.0." + number / 250 + "." + (number % 250 + 1), 80)
        .with(new Safeguards(false, false))
        .by(new Registrant("rest", "10.9.9.9", null));
  }

  void start(InstanceKey key, Registration registration) {
    running.put(key, registry.register(key, registration).join().session());
    running.values().removeIf(session -> session == null);
  }

  void start(int from, int to) {
    IntStream.rangeClosed(from, to).forEach(i -> start(key(i), registration(i)));
    advance(2_000);
  }

  void crash(int from, int to) {
    IntStream.rangeClosed(from, to).forEach(i -> running.remove(key(i)));
  }

  void deregister(int number) {
    running.remove(key(number));
    registry.deregister(key(number), ANN).join();
  }

  void report(int from, int to, Health health, String output) {
    var reports = new HealthReports(store, statusWriter, () -> world.nowMillis);
    IntStream.rangeClosed(from, to)
        .forEach(i -> reports.record(key(i), new HealthReport(health, output)).join());
  }

  ServiceRecord record() {
    return ServiceRecord.of(store.local(), CART);
  }

  /** Returns each entry as its instances or its count, its summary and its actor. */
  List<String> history() {
    return record().entries().stream()
        .map(entry ->
            ((entry.count() > 3
                        ? entry.count() + "x"
                        : String.join(",", entry.instances().keySet()))
                    + " "
                    + HistoryWording.summary(entry)
                    + (entry.actor().isEmpty() ? "" : " by " + entry.actor()))
                .strip())
        .toList();
  }

  String last() {
    return history().get(history().size() - 1);
  }

  int expected() {
    return ServiceHealth.of(store.local(), CART).expected();
  }

  List<String> problems() {
    return new ProblemScans(store).kinds();
  }

  List<String> events() {
    return world.deliveries("operator").stream().map(Delivery::type).toList();
  }
}

package dev.muster.discovery.health.runner;

import dev.muster.concurrent.Scheduler;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.memory.SocketBudget;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the active checks that are assigned to this node, and writes changes of their health.
 *
 * <p>One thread does all the work, several times a second: it applies registration changes, starts
 * the probes that are due, and processes finished ones. An instance without checks costs one scan
 * of its bytes. {@link Confirmations} asks other nodes before a failure without a response counts.
 *
 * <p>A node probes only while it can reach a quorum and the leader. A partitioned node cannot
 * write, and its failures may be caused by its own network, so it discards its results.
 */
public final class CheckRunner implements AutoCloseable {
  static final long TICK_MILLIS = 50;

  /** A check that waits this long for its turn is late. */
  static final long LATE_MILLIS = 5_000;

  /**
   * Half of the intervals are shorter by up to this fraction, so that probes do not synchronize.
   * None is longer, so a failure is seen within one interval.
   */
  private static final double JITTER = 0.1;

  private static final Logger LOG = Logger.getLogger(CheckRunner.class);

  private final ReplicatedStore store;
  private final DoubleSupplier random;
  private final CheckStatusWriter statusWriter;
  private final LocalProbes probes;
  private final Confirmations confirmations;
  private final CheckedInstances instances;
  private final RunnerClock clock = new RunnerClock();

  /** Tasks that other threads pass to the runner's thread. */
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

  private final Scheduler thread = new Scheduler("muster-checks");

  // Confined to the runner's thread.
  private final Map<InstanceKey, List<OwnedCheck>> owned = new HashMap<>();

  /**
   * The checks that are not in flight. A check's due time must not change while it is in this set.
   */
  private final TreeSet<OwnedCheck> schedule =
      new TreeSet<>(
          Comparator.<OwnedCheck>comparingLong(check -> check.dueMillis)
              .thenComparingLong(check -> check.sequence));

  private long nextSequence;
  private Set<String> reachableNodes = Set.of();
  private String self = "";

  private final AtomicInteger ownedCount = new AtomicInteger();
  private volatile int inFlight;
  private volatile int disputed;
  private volatile long delayMillis;

  /**
   * Creates a runner.
   *
   * @param sockets lends descriptors for more than {@link CheckLimits#PROBES_IN_FLIGHT_MIN} probes
   * @param random returns values in [0, 1) that spread probes over time
   */
  public CheckRunner(
      ReplicatedStore store,
      Prober prober,
      InstanceStatusWriter statusWriter,
      PeerProbes peerProbes,
      CheckListener listener,
      SocketBudget sockets,
      LongSupplier clockMillis,
      DoubleSupplier random) {
    this.store = store;
    this.random = random;
    this.statusWriter = new CheckStatusWriter(store, statusWriter, clock, clockMillis, inbox::add);
    this.probes = new LocalProbes(prober, listener, sockets, clock, inbox::add);
    this.confirmations =
        new Confirmations(peerProbes, this.statusWriter, listener, clock, inbox::add);
    this.instances = new CheckedInstances(store, inbox::add, this::onRemoved, this::onAdded);
  }

  public void start() {
    thread.repeat(
        Duration.ofMillis(TICK_MILLIS),
        () -> tick(TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
  }

  /** Returns the number of checks assigned to this node. */
  public int owned() {
    return ownedCount.get();
  }

  public int inFlight() {
    return inFlight;
  }

  /** Returns the number of this node's checks that keep failing here, but not on other nodes. */
  public int disputed() {
    return disputed;
  }

  /** Returns how long checks have been waiting for their turn, or 0 if none is late. */
  public long lateMillis() {
    long millis = delayMillis;
    return millis >= LATE_MILLIS ? millis : 0;
  }

  /**
   * Probes for another node, at the next tick. Only the target in this node's own state is probed,
   * under this node's allow list, so a request cannot make it probe anything else. Thread-safe.
   */
  public CompletableFuture<ProbeResult> probeForPeer(PeerProbes.ProbeRequest request) {
    CompletableFuture<ProbeResult> response = new CompletableFuture<>();
    inbox.add(() -> probeForPeer(request, response));
    return response;
  }

  private void probeForPeer(
      PeerProbes.ProbeRequest request, CompletableFuture<ProbeResult> response) {
    CheckedInstance instance = instances.find(request.key());
    CheckSpec spec = instance == null ? null : instance.check(request.check());
    if (instance == null
        || spec == null
        || instance.createdRevision() != request.createdRevision()
        || !request.target().equals(instance.target(spec))) {
      response.complete(new ProbeResult.Skipped("this node has a different registration"));
    } else {
      probes.probeForPeer(instance.target(spec), spec, response);
    }
  }

  /**
   * Runs one iteration. A test calls this instead of {@link #start}, at least twice a second of its
   * clock, because a longer gap counts as a stall of the node.
   */
  public void tick(long monotonicMillis) {
    clock.tick(monotonicMillis);
    instances.ensureWatching(monotonicMillis);
    for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
      task.run();
    }
    updateMembership();
    if (!reachableNodes.isEmpty()) {
      startDue();
      statusWriter.retry();
    }
    probes.startWaiting();
    confirmations.startWaiting();
    inFlight = probes.inFlight();
    disputed = confirmations.disputed();
    delayMillis = Math.max(probes.delayMillis(), confirmations.delayMillis());
  }

  /**
   * Reassigns the checks if the reachable nodes changed. Without a quorum and a leader, none count.
   */
  private void updateMembership() {
    ClusterStatus status = store.status();
    Set<String> reachable = new LinkedHashSet<>();
    for (ClusterStatus.Member member : status.members()) {
      if (member.reachable()) {
        reachable.add(member.name());
      }
    }
    boolean hasLeader = status.leader() != null && reachable.contains(status.leader());
    if (!hasLeader || status.reachableVoters() < status.quorum()) {
      reachable = Set.of();
    }
    if (reachable.equals(reachableNodes)) {
      return;
    }
    boolean wasPartitioned = reachableNodes.isEmpty();
    reachableNodes = reachable;
    self = status.node();
    statusWriter.setConnected(!reachable.isEmpty());
    if (reachableNodes.isEmpty()) {
      if (!owned.isEmpty()) {
        LOG.info("No quorum: pausing active checks on this node");
      }
      owned.values().forEach(checks -> checks.forEach(confirmations::forget));
      return;
    }
    if (wasPartitioned) {
      resetResults();
    }
    instances.all().forEach(this::tryAssign);
  }

  /** Logs an instance that cannot be checked, so that it does not affect the others. */
  private void tryAssign(CheckedInstance instance) {
    try {
      assign(instance);
    } catch (InvalidInstanceException e) {
      LOG.warnf("%s cannot be checked: %s", instance.key(), e.getMessage());
    }
  }

  private void resetResults() {
    for (List<OwnedCheck> checks : owned.values()) {
      for (OwnedCheck check : checks) {
        check.reset(statusWriter.storedHealth(check));
        reschedule(check, firstDueMillis(check.spec));
      }
    }
  }

  private void onAdded(CheckedInstance instance, @Nullable CheckedInstance before) {
    if (reachableNodes.isEmpty()) {
      return;
    }
    tryAssign(instance);
    for (OwnedCheck check : owned.getOrDefault(instance.key(), List.of())) {
      Prober.Target previous = before == null ? null : before.target(check.spec.id());
      if (previous != null && !previous.equals(check.target)) {
        reschedule(check, clock.nowMillis());
      }
    }
  }

  /** Sets the time of the next probe, unless one is in flight. */
  private void reschedule(OwnedCheck check, long dueMillis) {
    if (schedule.remove(check)) {
      check.dueMillis = dueMillis;
      schedule.add(check);
    }
  }

  /** Starts the instance's checks that belong to this node, and stops those that no longer do. */
  private void assign(CheckedInstance instance) {
    List<OwnedCheck> before = owned.getOrDefault(instance.key(), List.of());
    List<OwnedCheck> after = new ArrayList<>();
    List<CheckSpec> checks = null;
    for (int i = 0; i < instance.hashes().size(); i++) {
      long hash = instance.hashes().get(i);
      if (!self.equals(CheckPlacement.owner(reachableNodes, hash))) {
        continue;
      }
      OwnedCheck assigned = find(before, hash);
      if (assigned == null) {
        checks = checks == null ? instance.checks() : checks;
        assigned = acquire(instance, checks.get(i), hash);
      }
      after.add(assigned);
    }
    before.stream().filter(check -> !after.contains(check)).forEach(this::release);
    ownedCount.addAndGet(after.size() - before.size());
    if (after.isEmpty()) {
      owned.remove(instance.key());
    } else {
      owned.put(instance.key(), after);
    }
  }

  private void release(OwnedCheck check) {
    check.released = true;
    confirmations.forget(check);
    schedule.remove(check);
  }

  private static @Nullable OwnedCheck find(List<OwnedCheck> checks, long hash) {
    return checks.stream().filter(check -> check.hash == hash).findFirst().orElse(null);
  }

  private OwnedCheck acquire(CheckedInstance instance, CheckSpec spec, long hash) {
    OwnedCheck check =
        new OwnedCheck(
            instance, spec, instance.target(spec), hash, nextSequence++, firstDueMillis(spec));
    check.reset(statusWriter.storedHealth(check));
    schedule.add(check);
    statusWriter.writeIfChanged(check); // Writes the initial health if it is missing.
    return check;
  }

  private void onRemoved(CheckedInstance instance) {
    List<OwnedCheck> checks = owned.remove(instance.key());
    if (checks != null) {
      checks.forEach(this::release);
      ownedCount.addAndGet(-checks.size());
    }
  }

  private long firstDueMillis(CheckSpec spec) {
    long within =
        Math.min(spec.settings().intervalMillis(), CheckLimits.FIRST_PROBE_WITHIN_MILLIS_MAX);
    return clock.nowMillis() + (long) (random.getAsDouble() * within);
  }

  private long nextDueMillis(OwnedCheck check) {
    double factor = Math.min(1, 1 + JITTER * (2 * random.getAsDouble() - 1));
    // Each attempt at a check that cannot run asks all other nodes.
    long minMillis = check.obstacle == null ? 0 : CheckLimits.INTERVAL_MILLIS_DEFAULT;
    long intervalMillis = Math.max(minMillis, check.spec.settings().intervalMillis());
    return clock.nowMillis() + (long) (intervalMillis * factor);
  }

  private void startDue() {
    while (!schedule.isEmpty() && schedule.first().dueMillis <= clock.nowMillis()) {
      OwnedCheck check = schedule.first();
      schedule.remove(check);
      probes.probe(check, (result, elapsedMillis) -> onProbeEnded(check, result, elapsedMillis));
    }
  }

  private void onProbeEnded(OwnedCheck check, ProbeResult result, long elapsedMillis) {
    if (check.released) {
      return;
    }
    // The interval counts from the start, so slow probes do not lower the rate. The check is
    // rescheduled only now, so its probes never overlap.
    check.dueMillis = nextDueMillis(check) - elapsedMillis;
    check.elapsedMillis = elapsedMillis;
    schedule.add(check);
    if (!reachableNodes.isEmpty()) {
      confirmations.onProbed(check, result, self, reachableNodes);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    instances.close();
  }
}

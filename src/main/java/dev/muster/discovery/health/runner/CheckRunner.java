package dev.muster.discovery.health.runner;

import dev.muster.concurrent.Scheduler;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.InstanceKey;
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
 * of its bytes.
 *
 * <p>A node probes only while it can reach a quorum and the leader. A partitioned node cannot
 * write, and its failures may be caused by its own network, so it discards its results.
 */
public final class CheckRunner implements AutoCloseable {
  static final long TICK_MILLIS = 50;

  /** Each interval varies by up to this fraction, so that probes do not synchronize. */
  private static final double JITTER = 0.1;

  private static final Logger LOG = Logger.getLogger(CheckRunner.class);

  private final ReplicatedStore store;
  private final Prober prober;
  private final CheckListener listener;
  private final DoubleSupplier random;
  private final CheckStatusWriter statusWriter;
  private final CheckedInstances instances;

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
  private long nowMillis;

  private final AtomicInteger ownedCount = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();

  /** Creates a runner. {@code random} returns values in [0, 1) that spread probes over time. */
  public CheckRunner(
      ReplicatedStore store,
      Prober prober,
      InstanceStatusWriter statusWriter,
      PeerProbes peerProbes,
      CheckListener listener,
      LongSupplier clockMillis,
      DoubleSupplier random) {
    this.store = store;
    this.prober = prober;
    this.listener = listener;
    this.random = random;
    this.statusWriter =
        new CheckStatusWriter(store, statusWriter, peerProbes, listener, clockMillis, inbox::add);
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
    return inFlight.get();
  }

  /** Runs one iteration, on the runner's thread or from a test. */
  void tick(long monotonicMillis) {
    nowMillis = monotonicMillis;
    statusWriter.tick(monotonicMillis);
    instances.ensureWatching(monotonicMillis);
    for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
      task.run();
    }
    updateMembership();
    if (!reachableNodes.isEmpty()) {
      startDue();
      statusWriter.retry();
    }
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
    statusWriter.setReachableNodes(reachable);
    if (reachableNodes.isEmpty()) {
      LOG.info("No quorum: pausing active checks on this node");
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
        if (schedule.remove(check)) {
          check.dueMillis = firstDueMillis(check.spec);
          schedule.add(check);
        }
      }
    }
  }

  private void onAdded(CheckedInstance instance) {
    if (!reachableNodes.isEmpty()) {
      tryAssign(instance);
    }
  }

  /** Starts the instance's checks that belong to this node, and stops those that no longer do. */
  private void assign(CheckedInstance instance) {
    String self = store.status().node();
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
    return nowMillis + (long) (random.getAsDouble() * within);
  }

  private long nextDueMillis(CheckSpec spec) {
    double factor = 1 + JITTER * (2 * random.getAsDouble() - 1);
    return nowMillis + (long) (spec.settings().intervalMillis() * factor);
  }

  private void startDue() {
    while (inFlight.get() < CheckLimits.PROBES_IN_FLIGHT_MAX) {
      OwnedCheck check = schedule.isEmpty() ? null : schedule.first();
      if (check == null || check.dueMillis > nowMillis) {
        return;
      }
      schedule.remove(check);
      start(check);
    }
  }

  private void start(OwnedCheck check) {
    inFlight.incrementAndGet();
    // The interval counts from the start, so slow probes do not lower the rate. The check is
    // rescheduled only when this probe ends, so its probes never overlap.
    long nextDueMillis = nextDueMillis(check.spec);
    long startNanos = System.nanoTime();
    var unused =
        prober
            .probe(check.target, check.spec)
            .whenComplete(
                (result, failed) -> {
                  ProbeResult probeResult =
                      result != null ? result : new ProbeResult.Skipped(String.valueOf(failed));
                  listener.probed(
                      check.spec.type(), outcomeLabel(probeResult), System.nanoTime() - startNanos);
                  inbox.add(() -> onProbeEnded(check, probeResult, nextDueMillis));
                });
  }

  private static String outcomeLabel(ProbeResult result) {
    return result instanceof ProbeResult.Completed completed
        ? completed.health().text()
        : "not_asked";
  }

  private void onProbeEnded(OwnedCheck check, ProbeResult result, long nextDueMillis) {
    inFlight.decrementAndGet();
    if (check.released) {
      return;
    }
    check.dueMillis = nextDueMillis;
    schedule.add(check);
    if (result instanceof ProbeResult.Completed completed && !reachableNodes.isEmpty()) {
      check.output = completed.output();
      check.lastResult = completed.health();
      check.thresholds.observe(completed.health());
      statusWriter.writeIfChanged(check);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    instances.close();
  }
}

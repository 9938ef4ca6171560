package dev.muster.discovery.health.check;

import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Verdicts;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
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
  private final CheckVerdicts verdicts;
  private final CheckedInstances instances;

  /** Tasks that other threads pass to the runner's thread. */
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread created = new Thread(task, "muster-checks");
            created.setDaemon(true);
            return created;
          });

  // Confined to the runner's thread.
  private final Map<InstanceKey, List<OwnedCheck>> owned = new HashMap<>();

  /**
   * The checks that are not in flight. A check's due time must not change while it is in this set.
   */
  private final TreeSet<OwnedCheck> due =
      new TreeSet<>(
          Comparator.<OwnedCheck>comparingLong(check -> check.dueMillis)
              .thenComparingLong(check -> check.number));

  private long numbers;
  private Set<String> up = Set.of();
  private long nowMillis;

  private final AtomicInteger ownedCount = new AtomicInteger();
  private final AtomicInteger underWay = new AtomicInteger();

  /** Creates a runner. {@code random} returns values in [0, 1) that spread probes over time. */
  public CheckRunner(
      ReplicatedStore store,
      Prober prober,
      Verdicts verdicts,
      SecondOpinions opinions,
      CheckListener listener,
      LongSupplier clockMillis,
      DoubleSupplier random) {
    this.store = store;
    this.prober = prober;
    this.listener = listener;
    this.random = random;
    this.verdicts = new CheckVerdicts(store, verdicts, opinions, listener, clockMillis, inbox::add);
    this.instances = new CheckedInstances(store, inbox::add, this::dropped, this::added);
  }

  public void start() {
    var unused =
        thread.scheduleWithFixedDelay(
            () -> {
              try {
                tick(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
              } catch (Throwable unexpected) {
                // Catches errors too, because any exception would cancel the schedule.
                LOG.error("Active checks failed and will be retried", unexpected);
              }
            },
            TICK_MILLIS,
            TICK_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Returns the number of checks assigned to this node. */
  public int owned() {
    return ownedCount.get();
  }

  /** Returns the number of this node's probes in flight. */
  public int underWay() {
    return underWay.get();
  }

  /** Runs one iteration, on the runner's thread or from a test. */
  void tick(long monotonicMillis) {
    nowMillis = monotonicMillis;
    verdicts.tick(monotonicMillis);
    instances.follow(monotonicMillis);
    for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
      task.run();
    }
    lookWhoIsUp();
    if (!up.isEmpty()) {
      startDue();
      verdicts.retry();
    }
  }

  /**
   * Reassigns the checks if the reachable nodes changed. Without a quorum and a leader, none count.
   */
  private void lookWhoIsUp() {
    ClusterStatus status = store.status();
    Set<String> reachable = new LinkedHashSet<>();
    for (ClusterStatus.Member member : status.members()) {
      if (member.reachable()) {
        reachable.add(member.name());
      }
    }
    boolean led = status.leader() != null && reachable.contains(status.leader());
    if (!led || status.reachableVoters() < status.quorum()) {
      reachable = Set.of();
    }
    if (reachable.equals(up)) {
      return;
    }
    boolean wasCutOff = up.isEmpty();
    up = reachable;
    verdicts.up(reachable);
    if (up.isEmpty()) {
      LOG.info("No quorum: pausing active checks on this node");
      return;
    }
    if (wasCutOff) {
      forgetStreaks();
    }
    for (CheckedInstance instance : instances.all()) {
      shareIfReadable(instance);
    }
  }

  /** Logs an instance that cannot be checked, so that it does not affect the others. */
  private void shareIfReadable(CheckedInstance instance) {
    try {
      share(instance);
    } catch (InvalidInstanceException unusable) {
      LOG.warnf("%s cannot be checked: %s", instance.key(), unusable.getMessage());
    }
  }

  private void forgetStreaks() {
    for (List<OwnedCheck> checks : owned.values()) {
      for (OwnedCheck check : checks) {
        check.forget(verdicts.written(check));
        if (due.remove(check)) {
          check.dueMillis = first(check.spec);
          due.add(check);
        }
      }
    }
  }

  private void added(CheckedInstance instance) {
    if (!up.isEmpty()) {
      shareIfReadable(instance);
    }
  }

  /** Starts the instance's checks that belong to this node, and stops those that no longer do. */
  private void share(CheckedInstance instance) {
    String self = store.status().node();
    List<OwnedCheck> before = owned.getOrDefault(instance.key(), List.of());
    List<OwnedCheck> after = new ArrayList<>();
    List<CheckSpec> checks = null;
    for (int i = 0; i < instance.hashes().size(); i++) {
      long hash = instance.hashes().get(i);
      if (!self.equals(Placement.first(up, hash))) {
        continue;
      }
      OwnedCheck kept = find(before, hash);
      if (kept == null) {
        checks = checks == null ? instance.checks() : checks;
        kept = take(instance, checks.get(i), hash);
      }
      after.add(kept);
    }
    for (OwnedCheck check : before) {
      if (!after.contains(check)) {
        giveAway(check);
      }
    }
    ownedCount.addAndGet(after.size() - before.size());
    if (after.isEmpty()) {
      owned.remove(instance.key());
    } else {
      owned.put(instance.key(), after);
    }
  }

  private void giveAway(OwnedCheck check) {
    check.given = true;
    due.remove(check);
  }

  private static @Nullable OwnedCheck find(List<OwnedCheck> checks, long hash) {
    for (OwnedCheck check : checks) {
      if (check.hash == hash) {
        return check;
      }
    }
    return null;
  }

  private OwnedCheck take(CheckedInstance instance, CheckSpec spec, long hash) {
    OwnedCheck check =
        new OwnedCheck(instance, spec, instance.target(spec), hash, numbers++, first(spec));
    check.forget(verdicts.written(check));
    due.add(check);
    verdicts.settle(check); // Writes the initial health if it is missing.
    return check;
  }

  private void dropped(CheckedInstance instance) {
    List<OwnedCheck> checks = owned.remove(instance.key());
    if (checks != null) {
      checks.forEach(this::giveAway);
      ownedCount.addAndGet(-checks.size());
    }
  }

  private long first(CheckSpec spec) {
    long within =
        Math.min(spec.terms().intervalMillis(), CheckLimits.FIRST_PROBE_WITHIN_MILLIS_MAX);
    return nowMillis + (long) (random.getAsDouble() * within);
  }

  private long next(CheckSpec spec) {
    double part = 1 + JITTER * (2 * random.getAsDouble() - 1);
    return nowMillis + (long) (spec.terms().intervalMillis() * part);
  }

  private void startDue() {
    while (underWay.get() < CheckLimits.PROBES_UNDER_WAY_MAX) {
      OwnedCheck check = due.isEmpty() ? null : due.first();
      if (check == null || check.dueMillis > nowMillis) {
        return;
      }
      due.remove(check);
      start(check);
    }
  }

  private void start(OwnedCheck check) {
    underWay.incrementAndGet();
    // The interval counts from the start, so slow probes do not lower the rate. The check is
    // rescheduled only when this probe ends, so its probes never overlap.
    long next = next(check.spec);
    long began = System.nanoTime();
    var unused =
        prober
            .probe(check.target, check.spec)
            .whenComplete(
                (result, failed) -> {
                  ProbeResult told =
                      result != null ? result : new ProbeResult.NotAsked(String.valueOf(failed));
                  listener.probed(check.spec.type(), outcome(told), System.nanoTime() - began);
                  inbox.add(() -> ended(check, told, next));
                });
  }

  private static String outcome(ProbeResult result) {
    return result instanceof ProbeResult.Found found ? found.health().text() : "not_asked";
  }

  private void ended(OwnedCheck check, ProbeResult result, long next) {
    underWay.decrementAndGet();
    if (check.given) {
      return;
    }
    check.dueMillis = next;
    due.add(check);
    if (result instanceof ProbeResult.Found found && !up.isEmpty()) {
      check.output = found.output();
      check.found = found.health();
      check.streak.observe(found.health());
      verdicts.settle(check);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    instances.close();
  }
}

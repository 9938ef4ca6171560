package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.CriticalReaper;
import dev.muster.discovery.health.FlapDamping;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Writes a check's health when it differs from the stored one. Flap damping can delay a recovery. A
 * check that no node can run keeps its health, and its output says why. Confined to the runner's
 * thread.
 */
final class CheckStatusWriter {
  static final long RETRY_MILLIS = 1_000;

  private static final Logger LOG = Logger.getLogger(CheckStatusWriter.class);

  private final ReplicatedStore store;
  private final InstanceStatusWriter statusWriter;
  private final RunnerClock clock;
  private final LongSupplier clockMillis;
  private final Consumer<Runnable> runnerThread;
  private final List<OwnedCheck> failedWrites = new ArrayList<>();
  private final Set<OwnedCheck> damped = new LinkedHashSet<>();
  private boolean isConnected;
  private long nextRetryMillis;

  /** Creates a writer. {@code runnerThread} accepts tasks from any thread. */
  CheckStatusWriter(
      ReplicatedStore store,
      InstanceStatusWriter statusWriter,
      RunnerClock clock,
      LongSupplier clockMillis,
      Consumer<Runnable> runnerThread) {
    this.store = store;
    this.statusWriter = statusWriter;
    this.clock = clock;
    this.clockMillis = clockMillis;
    this.runnerThread = runnerThread;
  }

  /** Sets whether this node has a quorum and a leader. */
  void setConnected(boolean connected) {
    isConnected = connected;
  }

  private static String component(OwnedCheck check) {
    return InstanceStatus.CHECK + check.spec.id();
  }

  /** Returns the check's stored health, or its initial health if none is stored. */
  Health storedHealth(OwnedCheck check) {
    Node node = node(check);
    Health stored = node == null ? null : findStoredHealth(check, node);
    return stored == null ? check.spec.settings().initial() : stored;
  }

  /**
   * Returns the instance's node, or null if it was removed or replaced. The watch reports that
   * soon.
   */
  private @Nullable Node node(OwnedCheck check) {
    Node node = store.local().tree().find(check.instance.key().path());
    boolean same =
        node != null && node.stat().createdRevision() == check.instance.createdRevision();
    return same ? node : null;
  }

  private static @Nullable Health findStoredHealth(OwnedCheck check, Node node) {
    InstanceStatus.Component component = InstanceStatus.of(node).components().get(component(check));
    return component == null ? null : component.health();
  }

  /** Returns whether the instance may be deleted within this time if the check stays critical. */
  boolean removesInstanceWithin(OwnedCheck check, long millis) {
    Node node = node(check);
    // A check of an agent's node can delete other instances, which store the delay.
    return check.instance.key().service().equals(AgentOptions.NODES_SERVICE)
        || (node != null
            && CriticalReaper.isOverdue(
                node, component(check), since -> clockMillis.getAsLong() + millis - since));
  }

  /** Writes the check's health if it differs from the stored one. */
  void writeIfChanged(OwnedCheck check) {
    Node node = node(check);
    if (check.reporting || node == null || !node.data().equals(check.instance.stored())) {
      return;
    }
    if (check.obstacle != null) {
      writeObstacle(check, node, InstanceStatus.CANNOT_CHECK + check.obstacle);
      return;
    }
    Health stored = findStoredHealth(check, node);
    Health health = check.thresholds.health();
    Health storedHealth = stored == null ? Health.PASSING : stored;
    if (health.compareTo(storedHealth) >= 0) {
      check.betterSinceMillis = -1;
    }
    damped.remove(check);
    if (health == storedHealth && !isFirstResult(check, node, health)) {
      return;
    }
    if (isDamped(check, node, health, storedHealth)) {
      damped.add(check);
      return;
    }
    String component = component(check);
    String output = check.output.isEmpty() ? InstanceStatus.NOT_CHECKED : check.output;
    write(
        check,
        node,
        status -> {
          long nowMillis = clockMillis.getAsLong();
          // A missing component counts as passing, so a first pass changes only the output.
          return status
              .withComponentHealth(component, health, output, nowMillis)
              .withComponentOutput(component, output, nowMillis);
        });
  }

  private void writeObstacle(OwnedCheck check, Node node, String output) {
    UnaryOperator<InstanceStatus> change =
        status -> status.withComponentOutput(component(check), output, clockMillis.getAsLong());
    InstanceStatus stored = InstanceStatus.of(node);
    if (!change.apply(stored).equals(stored)) {
      write(check, node, change);
    }
  }

  /**
   * Returns whether a probe has confirmed a health that was only presumed, so that its output is
   * worth storing.
   */
  private static boolean isFirstResult(OwnedCheck check, Node node, Health health) {
    return check.lastResult == health
        && !check.output.isEmpty()
        && (findStoredHealth(check, node) == null
            || InstanceStatus.of(node).isUnchecked(component(check)));
  }

  /** Returns whether flap damping still delays a recovery. */
  private boolean isDamped(OwnedCheck check, Node node, Health health, Health storedHealth) {
    if (health.compareTo(storedHealth) >= 0 || !Safeguards.of(node).flapDamping()) {
      return false;
    }
    if (check.betterSinceMillis < 0) {
      check.betterSinceMillis = clock.nowMillis();
    }
    long hold = FlapDamping.holdMillis(InstanceStatus.of(node).history(), clockMillis.getAsLong());
    return clock.nowMillis() - check.betterSinceMillis < hold
        && FlapDamping.hasSubstitute(check.instance.key(), store.local());
  }

  /** Writes a result, unless the registration changes first and may then have another target. */
  private void write(OwnedCheck check, Node node, UnaryOperator<InstanceStatus> change) {
    InstanceKey key = check.instance.key();
    check.reporting = true;
    var _ =
        statusWriter
            .update(
                key,
                check.instance.createdRevision(),
                List.of(new Guard.Version(key.path(), node.stat().version())),
                change)
            .whenComplete((outcome, failed) ->
                runnerThread.accept(() -> {
                  check.reporting = false;
                  if (failed != null) {
                    LOG.debugf("Could not store a check result: %s", failed.getMessage());
                    failedWrites.add(check);
                  } else if (!check.released && isConnected) {
                    writeIfChanged(check); // The health may have changed meanwhile.
                  }
                }));
  }

  /** Retries failed writes and delayed recoveries. */
  void retry() {
    if (clock.nowMillis() < nextRetryMillis || (failedWrites.isEmpty() && damped.isEmpty())) {
      return;
    }
    nextRetryMillis = clock.nowMillis() + RETRY_MILLIS;
    List<OwnedCheck> checks = new ArrayList<>(failedWrites);
    checks.addAll(damped);
    failedWrites.clear();
    damped.clear();
    checks.stream().filter(check -> !check.released).forEach(this::writeIfChanged);
  }
}

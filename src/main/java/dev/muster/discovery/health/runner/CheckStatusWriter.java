package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.FlapDamping;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Writes a check's health when it differs from the stored one. Flap damping can delay a recovery,
 * and a critical result can require confirmation by another node. Confined to the runner's thread.
 */
final class CheckStatusWriter {
  static final long RETRY_MILLIS = 1_000;

  private static final Logger LOG = Logger.getLogger(CheckStatusWriter.class);

  private final ReplicatedStore store;
  private final InstanceStatusWriter statusWriter;
  private final PeerProbes peerProbes;
  private final CheckListener listener;
  private final LongSupplier clockMillis;
  private final Consumer<Runnable> runnerThread;
  private final List<OwnedCheck> failedWrites = new ArrayList<>();
  private final Set<OwnedCheck> damped = new LinkedHashSet<>();
  private Set<String> reachableNodes = Set.of();
  private long nowMillis;
  private long nextRetryMillis;

  /** Creates a writer. {@code runnerThread} accepts tasks from any thread. */
  CheckStatusWriter(
      ReplicatedStore store,
      InstanceStatusWriter statusWriter,
      PeerProbes peerProbes,
      CheckListener listener,
      LongSupplier clockMillis,
      Consumer<Runnable> runnerThread) {
    this.store = store;
    this.statusWriter = statusWriter;
    this.peerProbes = peerProbes;
    this.listener = listener;
    this.clockMillis = clockMillis;
    this.runnerThread = runnerThread;
  }

  void tick(long monotonicMillis) {
    nowMillis = monotonicMillis;
  }

  /** Sets the reachable nodes. The set is empty while this node has no quorum. */
  void setReachableNodes(Set<String> nodes) {
    reachableNodes = nodes;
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

  /** Writes the check's health if it differs from the stored one. */
  void writeIfChanged(OwnedCheck check) {
    Node node = node(check);
    if (check.reporting || node == null) {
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
    check.reporting = true;
    String peer = CheckPlacement.backup(reachableNodes, check.hash);
    boolean initial = stored == null && check.output.isEmpty();
    if (health == Health.CRITICAL
        && health != storedHealth
        && check.spec.settings().secondOpinion()
        && peer != null
        && !initial) {
      requestConfirmation(check, peer);
    } else {
      write(check, health);
    }
  }

  /**
   * Returns whether the first probe confirmed the initial health, so that its output is worth
   * storing.
   */
  private static boolean isFirstResult(OwnedCheck check, Node node, Health health) {
    return check.lastResult == health
        && !check.output.isEmpty()
        && InstanceStatus.of(node).isUnchecked(component(check));
  }

  /** Returns whether flap damping still delays a recovery. */
  private boolean isDamped(OwnedCheck check, Node node, Health health, Health storedHealth) {
    if (health.compareTo(storedHealth) >= 0 || !Safeguards.of(node).flapDamping()) {
      return false;
    }
    if (check.betterSinceMillis < 0) {
      check.betterSinceMillis = nowMillis;
    }
    long hold = FlapDamping.holdMillis(InstanceStatus.of(node).history(), clockMillis.getAsLong());
    return nowMillis - check.betterSinceMillis < hold
        && FlapDamping.hasSubstitute(check.instance.key(), store.local());
  }

  /** Asks another node to probe, because the fault may be in this node's route to the instance. */
  private void requestConfirmation(OwnedCheck check, String peer) {
    var request =
        new PeerProbes.ProbeRequest(
            check.instance.key(), check.instance.createdRevision(), check.spec.id());
    var unused =
        peerProbes
            .probeFrom(peer, request, Duration.ofMillis(check.spec.settings().timeoutMillis()))
            .whenComplete(
                (peerResult, failed) ->
                    runnerThread.accept(() -> onPeerResult(check, peer, peerResult)));
  }

  private void onPeerResult(OwnedCheck check, String peer, @Nullable ProbeResult peerResult) {
    check.reporting = false;
    if (check.released || reachableNodes.isEmpty()) {
      return;
    }
    if (check.thresholds.health() != Health.CRITICAL) {
      writeIfChanged(check); // The health may have changed meanwhile.
      return;
    }
    if (peerResult instanceof ProbeResult.Completed completed
        && completed.health() != Health.CRITICAL) {
      LOG.infof(
          "%s reports check %s of %s as %s but this node reports critical (%s); keeping"
              + " the current status",
          peer, check.spec.id(), check.instance.key(), completed.health().text(), check.output);
      listener.disputed();
      check.reset(storedHealth(check));
      return;
    }
    check.reporting = true;
    write(check, Health.CRITICAL);
  }

  private void write(OwnedCheck check, Health health) {
    var result =
        new InstanceStatusWriter.HealthResult(
            check.instance.key(),
            check.instance.createdRevision(),
            component(check),
            health,
            check.output.isEmpty() ? InstanceStatus.NOT_CHECKED : check.output);
    var unused =
        statusWriter
            .report(result)
            .whenComplete(
                (outcome, failed) ->
                    runnerThread.accept(
                        () -> {
                          check.reporting = false;
                          if (failed != null) {
                            LOG.debugf("Could not store a check result: %s", failed.getMessage());
                            failedWrites.add(check);
                          } else if (!check.released && !reachableNodes.isEmpty()) {
                            writeIfChanged(check); // The health may have changed meanwhile.
                          }
                        }));
  }

  /** Retries failed writes and delayed recoveries. */
  void retry() {
    if (nowMillis < nextRetryMillis || (failedWrites.isEmpty() && damped.isEmpty())) {
      return;
    }
    nextRetryMillis = nowMillis + RETRY_MILLIS;
    List<OwnedCheck> checks = new ArrayList<>(failedWrites);
    checks.addAll(damped);
    failedWrites.clear();
    damped.clear();
    checks.stream().filter(check -> !check.released).forEach(this::writeIfChanged);
  }
}

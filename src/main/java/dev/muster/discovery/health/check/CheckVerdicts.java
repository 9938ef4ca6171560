package dev.muster.discovery.health.check;

import dev.muster.discovery.FlapDamping;
import dev.muster.discovery.Health;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Safeguards;
import dev.muster.discovery.Verdicts;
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
final class CheckVerdicts {
  /** The delay before a failed write is retried. */
  static final long RETRY_MILLIS = 1_000;

  private static final Logger LOG = Logger.getLogger(CheckVerdicts.class);

  private final ReplicatedStore store;
  private final Verdicts verdicts;
  private final SecondOpinions opinions;
  private final CheckListener listener;
  private final LongSupplier clockMillis;
  private final Consumer<Runnable> later;
  private final List<OwnedCheck> unwritten = new ArrayList<>();
  private final Set<OwnedCheck> heldBack = new LinkedHashSet<>();
  private Set<String> up = Set.of();
  private long nowMillis;
  private long retryMillis;

  /** Creates a writer. {@code later} passes a task from any thread to the runner's thread. */
  CheckVerdicts(
      ReplicatedStore store,
      Verdicts verdicts,
      SecondOpinions opinions,
      CheckListener listener,
      LongSupplier clockMillis,
      Consumer<Runnable> later) {
    this.store = store;
    this.verdicts = verdicts;
    this.opinions = opinions;
    this.listener = listener;
    this.clockMillis = clockMillis;
    this.later = later;
  }

  void tick(long monotonicMillis) {
    nowMillis = monotonicMillis;
  }

  /** Sets the reachable nodes. The set is empty while this node has no quorum. */
  void up(Set<String> nodes) {
    up = nodes;
  }

  private static String component(OwnedCheck check) {
    return InstanceStatus.CHECK + check.spec.id();
  }

  /** Returns the check's stored health, or its initial health if none is stored. */
  Health written(OwnedCheck check) {
    Node node = node(check);
    Health shown = node == null ? null : shown(check, node);
    return shown == null ? check.spec.terms().initial() : shown;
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

  private static @Nullable Health shown(OwnedCheck check, Node node) {
    InstanceStatus.Component component = InstanceStatus.of(node).components().get(component(check));
    return component == null ? null : component.health();
  }

  /** Writes the check's health if it differs from the stored one. */
  void settle(OwnedCheck check) {
    Node node = node(check);
    if (check.reporting || node == null) {
      return;
    }
    Health shown = shown(check, node);
    Health verdict = check.streak.verdict();
    Health written = shown == null ? Health.PASSING : shown;
    if (verdict.compareTo(written) >= 0) {
      check.betterSinceMillis = -1;
    }
    heldBack.remove(check);
    if (verdict == written && !isFirstWord(check, node, verdict)) {
      return;
    }
    if (isHeldBack(check, node, verdict, written)) {
      heldBack.add(check);
      return;
    }
    check.reporting = true;
    String other = Placement.second(up, check.hash);
    boolean initial = shown == null && check.output.isEmpty();
    if (verdict == Health.CRITICAL
        && verdict != written
        && check.spec.terms().secondOpinion()
        && other != null
        && !initial) {
      askAnother(check, other);
    } else {
      write(check, verdict);
    }
  }

  /**
   * Returns whether the first probe confirmed the initial health, so that its output is worth
   * storing.
   */
  private static boolean isFirstWord(OwnedCheck check, Node node, Health verdict) {
    return check.found == verdict
        && !check.output.isEmpty()
        && InstanceStatus.of(node).isUnchecked(component(check));
  }

  /** Returns whether flap damping still delays a recovery. */
  private boolean isHeldBack(OwnedCheck check, Node node, Health verdict, Health written) {
    if (verdict.compareTo(written) >= 0 || !Safeguards.of(node).flapDamping()) {
      return false;
    }
    if (check.betterSinceMillis < 0) {
      check.betterSinceMillis = nowMillis;
    }
    long hold = FlapDamping.holdMillis(InstanceStatus.of(node).history(), clockMillis.getAsLong());
    return nowMillis - check.betterSinceMillis < hold;
  }

  /** Asks another node to probe, because the fault may be in this node's route to the instance. */
  private void askAnother(OwnedCheck check, String other) {
    var question =
        new SecondOpinions.Question(
            check.instance.key(), check.instance.createdRevision(), check.spec.id());
    var unused =
        opinions
            .ask(other, question, Duration.ofMillis(check.spec.terms().timeoutMillis()))
            .whenComplete((opinion, failed) -> later.accept(() -> heard(check, other, opinion)));
  }

  private void heard(OwnedCheck check, String other, @Nullable ProbeResult opinion) {
    check.reporting = false;
    if (check.given || up.isEmpty()) {
      return;
    }
    if (check.streak.verdict() != Health.CRITICAL) {
      settle(check); // The health may have changed meanwhile.
      return;
    }
    if (opinion instanceof ProbeResult.Found found && found.health() != Health.CRITICAL) {
      LOG.infof(
          "%s reports check %s of %s as %s but this node reports critical (%s); keeping"
              + " the current status",
          other, check.spec.id(), check.instance.key(), found.health().text(), check.output);
      listener.disputed();
      check.forget(written(check));
      return;
    }
    check.reporting = true;
    write(check, Health.CRITICAL);
  }

  private void write(OwnedCheck check, Health verdict) {
    var finding =
        new Verdicts.Finding(
            check.instance.key(),
            check.instance.createdRevision(),
            component(check),
            verdict,
            check.output.isEmpty() ? InstanceStatus.NOT_CHECKED : check.output);
    var unused =
        verdicts
            .report(finding)
            .whenComplete(
                (outcome, failed) ->
                    later.accept(
                        () -> {
                          check.reporting = false;
                          if (failed != null) {
                            LOG.debugf("Could not store a check result: %s", failed.getMessage());
                            unwritten.add(check);
                          } else if (!check.given && !up.isEmpty()) {
                            settle(check); // The health may have changed meanwhile.
                          }
                        }));
  }

  /** Retries failed writes and delayed recoveries. */
  void retry() {
    if (nowMillis < retryMillis || (unwritten.isEmpty() && heldBack.isEmpty())) {
      return;
    }
    retryMillis = nowMillis + RETRY_MILLIS;
    List<OwnedCheck> again = new ArrayList<>(unwritten);
    again.addAll(heldBack);
    unwritten.clear();
    heldBack.clear();
    for (OwnedCheck check : again) {
      if (!check.given) {
        settle(check);
      }
    }
  }
}

package dev.muster.config.restarter;

import dev.muster.config.history.Releases;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates canaries, publications, halts, rollbacks and retests into a process's {@link Need}, so
 * that the {@link Restarter} knows none of them. Use it for one state only.
 */
final class Needs {
  private static final Status RETESTING = Status.waiting(ReasonKind.AWAITS_RETEST.of());

  private final Restarts restarts;
  private final State state;
  private final String namespace;
  private final Confirmations confirmations;
  private final Map<String, Optional<Served>> published = new HashMap<>();
  private final Map<String, Served> canaries = new TreeMap<>();

  /**
   * A process that has opted in.
   *
   * @param served the latest change of each of its items
   * @param pending those that it has put off until a restart
   */
  record Subject(
      Cohort cohort,
      String client,
      Consent consent,
      long startRevision,
      List<Served> served,
      List<Served> pending) {}

  Needs(Restarts restarts) {
    this.restarts = restarts;
    this.state = restarts.state();
    this.namespace = restarts.namespace();
    this.confirmations = new Confirmations(restarts);
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
      if (!rollout.first().isHalted()) {
        rollout
            .items()
            .forEach(part -> canaries.put(part.item(), Served.ofCanary(state, rollout, part)));
      }
    }
  }

  /** Returns null if the client is no canary, and the item has no release. */
  @Nullable Served served(String item, Audience.Recipient recipient) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    return rollout != null && rollout.evaluate(recipient).isTargeted()
        ? canaries.get(item)
        : published
            .computeIfAbsent(
                item,
                first ->
                    Optional.ofNullable(Releases.latest(state, namespace, item))
                        .map(release -> Served.ofRelease(state, namespace, item, release)))
            .orElse(null);
  }

  /** Returns null if a restart would do nothing for the process. */
  @Nullable Need of(Subject process) {
    for (Served change : process.served) {
      if (change.rollout() == null
          && change.roster().awaitsStartWithout(process.cohort, process.client)) {
        return retest(change, null);
      }
    }
    if (process.pending.isEmpty()) {
      return null;
    }
    // Content that is older than the process differs from what it runs only after a canary.
    boolean hasLostCanary =
        process.consent.startedWithCanary()
            && process.pending.stream()
                .anyMatch(
                    each ->
                        each.revision() < process.startRevision
                            && each.roster().retests().isEmpty())
            && process.pending.stream().noneMatch(each -> each.isDeletion() && !each.isRollback());
    for (Served canary : hasLostCanary ? canaries.values() : List.<Served>of()) {
      Retest retest = canary.roster().retests().get(process.cohort);
      if (retest != null && retest.phase() == Phase.WITHDRAWN) {
        // The process may yet recover, so the rollout says when it needs this start.
        boolean isRequested =
            Objects.requireNonNull(canary.rollout()).plan().why().has(ReasonKind.MUSTER_RESTARTS)
                || restarts.permits(
                    process.cohort.application(), process.client, process.consent.run());
        return retest(canary, isRequested ? null : RETESTING);
      }
    }
    ChangeRollout rollout =
        process.pending.stream()
            .flatMap(each -> Stream.ofNullable(each.rollout()))
            .findFirst()
            .orElse(null);
    boolean isUndo =
        rollout == null
            && (hasLostCanary
                || process.pending.stream()
                    .anyMatch(
                        each ->
                            each.isRollback() && each.publishedRevision() > process.startRevision));
    Purpose forward = rollout == null ? Purpose.PUBLICATION : Purpose.CANARY;
    Target target = Served.target(isUndo ? Purpose.UNDO : forward, process.pending);
    Status unconfirmed = confirmations.missing(process, target);
    return new Need(
        target,
        isUndo || process.pending.stream().allMatch(Served::hasPassedCanary),
        process.pending.stream().allMatch(Served::judgesRequests),
        rollout != null && rollout.first().roster().canaries().containsKey(process.client)
            ? rollout
            : null,
        unconfirmed != null || isUndo ? unconfirmed : trialHold(process, rollout));
  }

  private static Need retest(Served change, @Nullable Status hold) {
    return new Need(
        Served.target(Purpose.RETEST, List.of(change)), false, change.judgesRequests(), null, hold);
  }

  /** A suspected change spreads no further, except to repeat its failure. */
  private static @Nullable Status trialHold(Subject process, @Nullable ChangeRollout rollout) {
    if (rollout != null && rollout.plan().status() == RolloutStatus.PAUSED) {
      return Status.waiting(ReasonKind.ROLLOUT_PAUSED.of());
    }
    for (Served change : process.pending) {
      Retest own = change.roster().retests().get(process.cohort);
      boolean repeats =
          own != null
              && own.phase() == Phase.REPEATED
              && (change.rollout() != null || own.clients().indexOf(process.client) == 0);
      if (!repeats && change.roster().retests().values().stream().anyMatch(Retest::awaitsResult)) {
        return RETESTING;
      }
    }
    return null;
  }
}

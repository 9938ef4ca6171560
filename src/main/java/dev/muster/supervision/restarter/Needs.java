package dev.muster.supervision.restarter;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.config.restart.ValueDigest;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.run.Overrides;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.RunItem;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates canaries, publications, halts, rollbacks and retests into a run's {@link Uptake}, so
 * that the rolling update knows none of them. Use it for one state only.
 */
final class Needs {
  private static final Status RETESTING =
      Status.waiting(Hold.ROLLOUT, ReasonKind.AWAITS_RETEST.of());

  private final Restarts restarts;
  private final State state;
  private final String namespace;
  private final Confirmations confirmations;
  private final Map<String, Optional<Served>> published = new HashMap<>();
  private final Map<String, Served> canaries = new TreeMap<>();

  /** The delivered items that a change or a canary deletes. Processes no longer list them. */
  private final List<String> deleted;

  /**
   * A run that has opted in.
   *
   * @param served the latest change of each of its items
   * @param pending those that it has put off until a restart
   */
  record Subject(Cohort cohort, Run run, List<Served> served, List<Served> pending) {}

  Needs(Restarts restarts, Runs runs) {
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
    this.deleted =
        runs.deliveredItems()
            .filter(item -> {
              Rollout rollout = Rollouts.find(state, namespace, item);
              return (rollout != null && rollout.isDeletion())
                  || Configs.find(state, namespace, item) == null;
            })
            .toList();
  }

  /** Returns the items that a run must be read with, beside those that its record lists. */
  List<String> deletedItems() {
    return deleted;
  }

  Uptake of(Cohort cohort, Run run) {
    List<Served> all = new ArrayList<>();
    List<Served> pending = new ArrayList<>();
    boolean isReported = true;
    List<RunItem> layers = run.layers();
    for (RunItem layer : layers) {
      Served served = served(layer.name(), run);
      if (served == null || !layer.isConfirmed()) {
        isReported = false;
      } else if (layer.needsRestart()) {
        pending.add(served);
      }
      if (served != null) {
        all.add(served);
      }
    }
    for (String item : deleted) {
      // A process that has started as a canary of the deletion has never received the item.
      boolean hadItem = run.items().containsKey(item);
      Served deletion = hadItem || isDeletedFor(cohort, item) ? served(item, run) : null;
      if (deletion != null && deletion.isDeletion()) {
        all.add(deletion);
        // A deleted item has no revision to report on, so another one carries its report.
        if (hadItem && !pending.isEmpty() && deletion.revision() > run.start().revision()) {
          pending.add(deletion);
        }
      }
    }
    long revision = all.stream().mapToLong(Served::revision).reduce(0, Math::max);
    if (layers.stream().anyMatch(each -> each.isConfirmed() && each.last().use() == Use.REJECTED)) {
      return new Uptake(run, Uptake.Result.REJECTED, revision, null);
    } else if (!isReported) {
      return new Uptake(run, Uptake.Result.UNREPORTED, revision, null);
    }
    Need need = run.consent() == null ? null : need(new Subject(cohort, run, all, pending));
    if (need != null || !pending.isEmpty()) {
      return new Uptake(run, Uptake.Result.OUTDATED, revision, need);
    }
    boolean isRetested =
        all.stream()
            .anyMatch(each ->
                each.rollout() == null && each.roster().canaries().containsKey(run.client()));
    return new Uptake(
        run, isRetested ? Uptake.Result.WITHDRAWN : Uptake.Result.CURRENT, revision, null);
  }

  /** Returns whether a canary deletes an item that a cohort's application reads. */
  private boolean isDeletedFor(Cohort cohort, String item) {
    Served canary = canaries.get(item);
    return canary != null
        && canary.isDeletion()
        && Trial.of(state, Objects.requireNonNull(canary.rollout()))
            .readers(state)
            .getOrDefault(item, Set.of())
            .contains(cohort.application());
  }

  /** Returns null if the run is no canary, and the item has no release. */
  private @Nullable Served served(String item, Run run) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    return rollout != null && rollout.evaluate(run.recipient()).isTargeted()
        ? canaries.get(item)
        : published(item);
  }

  private @Nullable Served published(String item) {
    return published
        .computeIfAbsent(
            item,
            first ->
                Optional.ofNullable(Releases.latest(state, namespace, item))
                    .map(release -> Served.ofRelease(state, namespace, item, release)))
        .orElse(null);
  }

  /**
   * Returns a digest of the values of an item that a cohort's next start is meant to get. It stays
   * the same through a further step, a publication and a change of comments, but not through a
   * halt, a rollback or a retest.
   */
  String values(Cohort cohort, String item) {
    var digest = new ValueDigest(state, namespace, item);
    Served canary = canaries.get(item);
    Rollout part = Rollouts.find(state, namespace, item);
    if (canary != null && part != null && !isWithdrawn(canary, cohort)) {
      return digest.of(part.isDeletion() ? null : Content.of(part.content()));
    }
    Node node = Configs.find(state, namespace, item);
    Served release = published(item);
    return release != null && isWithdrawn(release, cohort)
        ? "withdrawn"
        : digest.of(node == null ? null : Content.of(node));
  }

  /** Returns a test for the runs that override a key that the latest changes of some items edit. */
  Overrides overrides(Set<String> items) {
    Map<String, Long> revisions = new HashMap<>();
    for (String item : items) {
      Optional.ofNullable(latest(item))
          .ifPresent(change -> revisions.put(item, change.publishedRevision()));
    }
    return new Overrides(state, namespace, revisions);
  }

  private static boolean isWithdrawn(Served change, Cohort cohort) {
    Retest retest = change.roster().retests().get(cohort);
    return retest != null && retest.phase() == Phase.WITHDRAWN;
  }

  /** Returns whether a rollout runs for an item, and so acts on the failure of its canary. */
  boolean isInTrial(String item) {
    Served canary = canaries.get(item);
    return canary != null && Objects.requireNonNull(canary.rollout()).plan().hasSteps();
  }

  /** Returns whether an item's canary, or else its published content, undoes a change. */
  boolean isUndo(String item) {
    Served latest = latest(item);
    return latest != null && latest.isRollback();
  }

  private @Nullable Served latest(String item) {
    return canaries.containsKey(item) ? canaries.get(item) : published(item);
  }

  /** Returns null if a restart would do nothing for the process. */
  private @Nullable Need need(Subject process) {
    Run run = process.run;
    for (Served change : process.served) {
      if (change.rollout() == null
          && change.roster().awaitsStartWithout(process.cohort, run.client())) {
        return retest(change, null);
      }
    }
    if (process.pending.isEmpty()) {
      return null;
    }
    long startRevision = run.start().revision();
    // Content that is older than the process differs from what it runs only after a canary.
    boolean hasLostCanary =
        run.says(Consent::startedWithCanary)
            && process.pending.stream()
                .anyMatch(
                    each -> each.revision() < startRevision && each.roster().retests().isEmpty())
            && process.pending.stream().noneMatch(each -> each.isDeletion() && !each.isRollback());
    for (Served canary : hasLostCanary ? canaries.values() : List.<Served>of()) {
      if (isWithdrawn(canary, process.cohort)) {
        // The process may yet recover, so the rollout says when it needs this start.
        boolean isRequested =
            Objects.requireNonNull(canary.rollout()).plan().has(RolloutCondition.START_WITHOUT)
                || run.says(each ->
                    restarts.permits(process.cohort.application(), run.client(), each.run()));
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
                        each -> each.isRollback() && each.publishedRevision() > startRevision));
    Purpose forward = rollout == null ? Purpose.PUBLICATION : Purpose.CANARY;
    Target target = Served.target(isUndo ? Purpose.UNDO : forward, process.pending);
    Status unconfirmed = confirmations.missing(process, target);
    return new Need(
        target,
        process.pending.stream().map(Served::item).collect(Collectors.toSet()),
        process.pending.stream().allMatch(Served::judgesRequests),
        rollout != null && rollout.first().roster().canaries().containsKey(run.client())
            ? rollout
            : null,
        unconfirmed != null || isUndo ? unconfirmed : trialHold(process, rollout));
  }

  private static Need retest(Served change, @Nullable Status hold) {
    Target target = Served.target(Purpose.RETEST, List.of(change));
    return new Need(target, Set.of(change.item()), change.judgesRequests(), null, hold);
  }

  /** A suspected change spreads no further, except to repeat its failure. */
  private @Nullable Status trialHold(Subject process, @Nullable ChangeRollout rollout) {
    if (rollout != null && rollout.plan().status() == RolloutStatus.PAUSED) {
      return Status.waiting(Hold.ROLLOUT, ReasonKind.ROLLOUT_PAUSED.of());
    }
    for (Served change : process.pending) {
      Retest own = change.roster().retests().get(process.cohort);
      boolean repeats =
          own != null
              && own.phase() == Phase.REPEATED
              && (change.rollout() != null || own.clients().indexOf(process.run.client()) == 0);
      if (!repeats && change.roster().retests().values().stream().anyMatch(Retest::awaitsResult)) {
        return RETESTING;
      }
      // The newer change may correct this one, and would restart the process again in any case.
      Served newer = rollout == null ? canaries.get(change.item()) : null;
      if (newer != null
          && process.run.isReady()
          && Trial.needsStart(newer.roster(), process.cohort)) {
        return Status.waiting(Hold.ROLLOUT, ReasonKind.AWAITS_NEWER.of());
      }
    }
    return null;
  }
}

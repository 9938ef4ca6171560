package dev.muster.config.controller;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.Roster;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.LargeTransactions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Finds the changes that are in their bake time during one leader's term, and carries out what
 * their trials conclude. Only one round at a time uses it.
 */
final class BakeProgress {
  private final ReplicatedStore store;
  private final Guard fence;
  private final AutomaticRollback rollback;
  private final RegisteredInstance.Decoder registry;
  private final Supplier<TrialWatch> newWatch;

  /** A finished write removes its entry, on another thread. */
  private final Queue<Watched> bakes = new ConcurrentLinkedQueue<>();

  private volatile long scannedRevision;

  /** One of a change's releases, and its bake time as it was found. */
  private record Watched(Release release, Bake found, TrialWatch watch) {}

  BakeProgress(
      ReplicatedStore store,
      Guard fence,
      AutomaticRollback rollback,
      RegisteredInstance.Decoder registry,
      Supplier<TrialWatch> newWatch) {
    this.store = store;
    this.fence = fence;
    this.rollback = rollback;
    this.registry = registry;
    this.newWatch = newWatch;
  }

  /** Returns whether a round would have nothing to do, and then counts the state as scanned. */
  boolean skipsRound(State state) {
    boolean isIdle = bakes.isEmpty() && withNews(state).isEmpty();
    if (isIdle) {
      scannedRevision = state.revision();
    }
    return isIdle;
  }

  /** Returns the namespaces that have new releases, which may have a bake time. */
  private List<String> withNews(State state) {
    Node all = state.tree().find(Releases.ALL);
    return all == null || all.stat().subtreeRevision() <= scannedRevision
        ? List.of()
        : all.children().entrySet().stream()
            .filter(histories -> histories.getValue().stat().subtreeRevision() > scannedRevision)
            .map(Map.Entry::getKey)
            .filter(namespace -> RolloutNotes.mayBake(state, namespace))
            .toList();
  }

  /** Judges each change, and adds the resulting writes to a list. */
  void round(State state, long elapsedMillis, List<CompletableFuture<?>> writes) {
    for (String namespace : withNews(state)) {
      Set<Long> seen = new HashSet<>();
      for (String item : Releases.changedAfter(state, namespace, scannedRevision).toList()) {
        Release latest = Releases.latest(state, namespace, item);
        if (latest != null && latest.revision() > scannedRevision && seen.add(latest.revision())) {
          Optional.ofNullable(Bake.find(state, namespace, latest))
              .ifPresent(bake -> bakes.add(new Watched(latest, bake, newWatch.get())));
        }
      }
    }
    scannedRevision = state.revision();
    for (Watched each : bakes) {
      Scheduler.runLoggingFailure(
          () ->
              writes.add(
                  advance(state, each, elapsedMillis)
                      .thenApply(hasEnded -> hasEnded && bakes.remove(each))));
    }
  }

  /** Completes with whether the bake time has ended. */
  private CompletableFuture<Boolean> advance(State state, Watched watched, long elapsedMillis) {
    Bake stored = Bake.find(state, watched.found.namespace(), watched.release);
    Bake bake = stored != null && stored.node() != null ? stored : watched.found;
    Map<String, Release> releases = bake.standing(state);
    if (bake.node() != null && bake.outcome() != Bake.Outcome.BAKING) {
      return CompletableFuture.completedFuture(true);
    } else if (releases.isEmpty()) {
      return submit(state, bake, bake.end(state, Bake.Outcome.ENDED, bake.roster().account()));
    }
    Trial trial = Trial.of(bake, releases);
    if (bake.outcome() == Bake.Outcome.UNVERIFIED) {
      // The bake time ended before any leader saw it. Without a record, that would be forgotten.
      return endWithoutEvidence(state, trial, bake, bake.outcome(), bake.verdict());
    }
    ClusterClock clock = store.clock();
    long ageMillis = clock.ageMillis(bake.publishedMillis());
    Evidence evidence = new EvidenceReader(state, trial, registry, clock::ageMillis).read();
    Findings findings =
        watched.watch.observe(
            state,
            trial,
            evidence,
            client -> false,
            Math.min(elapsedMillis, ageMillis),
            clock.millis());
    Decision.Halt halt = Decision.halt(trial, evidence, findings);
    if (halt != null) {
      return rollback.run(fence, trial, bake, halt);
    }
    Roster roster = CanarySelection.next(trial, findings, 0, clock.millis());
    boolean isWithdrawn = roster.has(Phase.WITHDRAWN);
    String obstacle = isWithdrawn ? Withdrawals.obstacle(state, bake.namespace(), releases) : null;
    if (obstacle != null) {
      String why = roster.account() + " That failed, because " + obstacle + ".";
      return rollback.report(fence, trial, bake, why, bake.end(state, Bake.Outcome.FAILED, why));
    }
    for (Retest retest : roster.retests().values()) {
      if (retest.phase() == Phase.UNRESOLVED && !bake.roster().retests().containsValue(retest)) {
        return rollback
            .report(fence, trial, bake, roster.account(), bake.setRoster(state, roster))
            .thenApply(done -> false);
      }
    }
    long overMillis = ageMillis - bake.plan().checks().bakeMillis();
    boolean isOpen =
        isWithdrawn
            || roster.has(Phase.REPEATED)
            || findings.cohorts().stream()
                .anyMatch(
                    each ->
                        each.isInDoubt() || each.hasExits() || awaitsMetric(trial, findings, each));
    if (overMillis >= (isOpen ? Bake.OVERTIME_MILLIS : 0)) {
      return finish(state, trial, bake, findings, roster);
    }
    // The end of a later rollout of an item also deletes its withdrawal.
    boolean isStored =
        bake.node() != null
            && roster.equals(bake.roster())
            && (!isWithdrawn
                || Withdrawals.items(state, bake.namespace()).containsAll(releases.keySet()));
    return submit(state, bake, isStored ? List.of() : bake.setRoster(state, roster))
        .thenApply(done -> false);
  }

  /** Returns whether the metric check applies and has no result yet, as under a new leader. */
  private static boolean awaitsMetric(Trial trial, Findings findings, CohortFindings cohort) {
    return trial.plan().checks().metric() != null
        && !findings.metrics().containsKey(cohort.cohort())
        && cohort.count(each -> each.runsChange() && !each.member().hasNewerChange()) > 0;
  }

  private CompletableFuture<Boolean> finish(
      State state, Trial trial, Bake bake, Findings findings, Roster roster) {
    String account = roster.account();
    if (roster.retests().values().stream().anyMatch(each -> each.phase() != Phase.CLEARED)) {
      List<Change> end = bake.end(state, Bake.Outcome.FAILED, account);
      return roster.has(Phase.UNRESOLVED)
          ? submit(state, bake, end)
          : rollback.report(fence, trial, bake, account, end);
    }
    for (CohortFindings cohort : findings.cohorts()) {
      MetricWatch.Sample metric = findings.metrics().get(cohort.cohort());
      boolean isUnwell = cohort.has(Standing.UNWELL) && cohort.count(Observed::isWell) == 0;
      if (isUnwell
          || awaitsMetric(trial, findings, cohort)
          || (metric != null && !metric.passes())) {
        String why =
            metric == null
                ? "No process of " + cohort.cohort().describe() + " has stayed well."
                : metric.describeProblem(cohort.cohort());
        boolean isAccepted =
            bake.plan().checks().publishesUntried()
                && findings.metrics().values().stream()
                    .allMatch(each -> each.passes() || each.result() == MetricWatch.Result.NO_DATA);
        Bake.Outcome outcome = isAccepted ? Bake.Outcome.PASSED : Bake.Outcome.UNVERIFIED;
        return endWithoutEvidence(state, trial, bake, outcome, (why + " " + account).strip());
      }
    }
    return submit(state, bake, bake.end(state, Bake.Outcome.PASSED, account));
  }

  private CompletableFuture<Boolean> endWithoutEvidence(
      State state, Trial trial, Bake bake, Bake.Outcome outcome, String why) {
    List<Change> changes = bake.end(state, outcome, why);
    changes.addAll(Outbox.emit(state, RolloutEvents.unverified(trial, why)));
    return submit(state, bake, changes);
  }

  private CompletableFuture<Boolean> submit(State state, Bake bake, List<Change> changes) {
    return changes.isEmpty()
        ? CompletableFuture.completedFuture(true)
        : LargeTransactions.submit(
                store,
                state,
                new Command.Transact(List.of(fence, bake.unchanged()), changes),
                WhenFull.REJECT)
            .thenApply(reply -> reply instanceof Reply.Done);
  }
}

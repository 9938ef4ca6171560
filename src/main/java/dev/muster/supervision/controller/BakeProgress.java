package dev.muster.supervision.controller;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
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
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.EvidenceReader;
import dev.muster.supervision.controller.evidence.Member.Condition;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.run.Use;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Finds the changes that are in their bake time during one leader's term, and carries out what
 * their trials conclude. Only one round at a time uses it.
 */
final class BakeProgress {
  /** The name of the baseline that marks a cohort as having run before the change. */
  private static final String RAN_BEFORE = "processes";

  private final ReplicatedStore store;
  private final Guard fence;
  private final AutomaticRollback rollback;
  private final RegisteredInstance.Decoder registry;
  private final Supplier<TrialWatch> newWatch;

  /** A finished write removes its entry, on another thread. */
  private final Queue<Watched> bakes = new ConcurrentLinkedQueue<>();

  private volatile long scannedRevision;

  /** One of a change's releases, and its bake time as it was found. */
  private record Watched(Release release, Bake found, TrialWatch watch, Set<Cohort> ranBefore) {}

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
    boolean isIdle = bakes.isEmpty() && !Bake.lacksMark(state) && withNews(state).isEmpty();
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
              .ifPresent(
                  bake -> bakes.add(new Watched(latest, bake, newWatch.get(), new TreeSet<>())));
        }
      }
    }
    scannedRevision = state.revision();
    markRecorded(state, writes);
    for (Watched each : bakes) {
      Scheduler.runLoggingFailure(() ->
          writes.add(
              advance(state, each, elapsedMillis)
                  .thenApply(hasEnded -> hasEnded && bakes.remove(each))));
    }
  }

  /** Moves the mark past the bake times that have got their records. */
  private void markRecorded(State state, List<CompletableFuture<?>> writes) {
    long untilRevision = state.revision();
    boolean hasNews = Bake.lacksMark(state);
    for (Watched each : bakes) {
      if (!each.found.hasRecord(state)) {
        untilRevision = Math.min(untilRevision, each.found.revision() - 1);
      } else {
        hasNews |= Bake.isBeyondMark(state, each.found.revision());
      }
    }
    if (hasNews) {
      writes.add(
          store.submit(new Command.Transact(List.of(fence), List.of(Bake.mark(untilRevision)))));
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
      return submit(bake, bake.end(state, Bake.Outcome.ENDED, bake.roster().account()));
    }
    Trial trial = Trial.of(state, bake, releases);
    if (bake.outcome() == Bake.Outcome.UNVERIFIED) {
      // The bake time ended before any leader saw it. Without a record, that would be forgotten.
      return endWithoutEvidence(state, trial, bake, bake.outcome(), bake.why())
          .thenApply(done -> false);
    }
    ClusterClock clock = store.clock();
    long ageMillis = clock.ageMillis(bake.publishedMillis());

    var policy =
        new BakePolicy(
            trial,
            Math.min(
                ageMillis - trial.durationMillis(), trial.restarts().idleMillis(clock::ageMillis)),
            watched.ranBefore,
            firstItems(state, bake, releases));
    Evidence evidence = new EvidenceReader(state, trial, policy, registry, clock::ageMillis).read();
    addEarlierCohorts(watched.ranBefore, bake, evidence);
    Findings findings =
        policy.requireControl(
            watched.watch.observe(
                trial, policy, evidence, client -> false, Math.min(elapsedMillis, ageMillis)));
    Reason proof = policy.proof(evidence, findings);
    if (proof != null) {
      return rollback.run(fence, trial, bake, proof);
    }
    Roster roster =
        RetestSelection.next(trial, findings, clock.millis())
            .withBaseline(watched.ranBefore, RAN_BEFORE)
            .storable();
    boolean isWithdrawn = roster.has(Phase.WITHDRAWN);
    String obstacle = isWithdrawn ? Withdrawals.obstacle(state, bake.namespace(), releases) : null;
    if (obstacle != null) {
      Reason why = roster.account().and(ReasonKind.NOT_WITHDRAWN.of(obstacle));
      return rollback.report(fence, trial, bake, why, bake.end(state, Bake.Outcome.FAILED, why));
    }
    for (Retest retest : roster.retests().values()) {
      if (retest.phase() == Phase.UNRESOLVED && !bake.roster().retests().containsValue(retest)) {
        return rollback
            .report(fence, trial, bake, roster.account(), bake.setRoster(state, roster))
            .thenApply(done -> false);
      }
    }
    BakePolicy.End end = policy.end(findings, roster);
    if (end != null) {
      return finish(state, trial, bake, end);
    }
    // The end of a later rollout of an item also deletes its withdrawal.
    boolean isStored =
        bake.node() != null
            && roster.equals(bake.roster())
            && (!isWithdrawn
                || Withdrawals.items(state, bake.namespace()).containsAll(releases.keySet()));
    return submit(bake, isStored ? List.of() : bake.setRoster(state, roster))
        .thenApply(done -> false);
  }

  /** Adds the cohorts of which a process was up before the change, even if it has ended since. */
  private static void addEarlierCohorts(Set<Cohort> cohorts, Bake bake, Evidence evidence) {
    bake.roster().baselines().keySet().stream()
        .filter(key -> key.name().equals(RAN_BEFORE))
        .forEach(key -> cohorts.add(key.cohort()));
    evidence.members().stream()
        .filter(each -> each.ranBefore() && !each.run().isReader())
        .filter(each -> each.condition() == Condition.HEALTHY || each.use() != Use.NONE)
        .forEach(each -> cohorts.add(each.cohort()));
  }

  private static Set<String> firstItems(State state, Bake bake, Map<String, Release> releases) {
    Set<String> items = new HashSet<>();
    releases.forEach((item, release) -> {
      Release previous = Releases.find(state, bake.namespace(), item, release.number() - 1);
      if (previous == null || previous.isDeletion()) {
        items.add(item);
      }
    });
    return items;
  }

  /** An unresolved retest has already been reported. */
  private CompletableFuture<Boolean> finish(
      State state, Trial trial, Bake bake, BakePolicy.End end) {
    List<Change> changes = bake.end(state, end.outcome(), end.reason());
    if (end.isComplete() || bake.roster().has(Phase.UNRESOLVED)) {
      return submit(bake, changes);
    }
    return end.outcome() == Bake.Outcome.FAILED
        ? rollback.report(fence, trial, bake, end.reason(), changes)
        : endWithoutEvidence(state, trial, bake, end.outcome(), end.reason());
  }

  private CompletableFuture<Boolean> endWithoutEvidence(
      State state, Trial trial, Bake bake, Bake.Outcome outcome, Reason why) {
    List<Change> changes = bake.end(state, outcome, why);
    changes.addAll(Outbox.emit(state, RolloutEvents.unverified(trial, why.text())));
    return submit(bake, changes);
  }

  private CompletableFuture<Boolean> submit(Bake bake, List<Change> changes) {
    return changes.isEmpty()
        ? CompletableFuture.completedFuture(true)
        : LargeTransactions.submit(
                store,
                new Command.Transact(List.of(fence, bake.unchanged()), changes),
                WhenFull.REJECT)
            .thenApply(reply -> reply instanceof Reply.Done);
  }
}

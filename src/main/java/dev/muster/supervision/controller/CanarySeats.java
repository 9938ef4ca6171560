package dev.muster.supervision.controller;

import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Roster;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Gives the free seats of a {@link Roster} to processes as they start. A seat is taken through the
 * log before the process gets its configuration, so that of many that start at once, on any nodes,
 * only as many as there are seats get the canary.
 */
@Singleton
public class CanarySeats {
  private static final int ATTEMPTS_MAX = 4;

  /** Without a quorum, a process starts on the published configuration after this delay. */
  private static final long TIMEOUT_MILLIS = 1_000;

  private final ReplicatedStore store;

  public CanarySeats(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * Makes a starting process a canary of each rollout that waits for one. The result never fails,
   * and is already complete if there is no such rollout.
   *
   * @param mayRead tests an item. A caller that cannot be served the canary must not hold it up
   */
  public CompletableFuture<?> offer(
      Identity process, ClientSpec request, Predicate<String> mayRead) {
    return attempt(process, request, mayRead, ATTEMPTS_MAX);
  }

  private CompletableFuture<?> attempt(
      Identity process, ClientSpec request, Predicate<String> mayRead, int attemptsLeft) {
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    State state = store.local();
    String namespace = request.namespace();
    Cohort cohort =
        Cohort.ofProfiles(request.app(), request.profiles(), process.kind() == Kind.READS_ONCE);
    // A process tries one change of a source: the one that it has, or else one that waits for it.
    Predicate<ChangeRollout> lists =
        each -> each.first().roster().canaries().containsKey(process.client());
    List<ChangeRollout> rollouts =
        ChangeRollout.list(state, namespace).stream()
            .filter(each -> !each.first().isHalted())
            .sorted(
                Comparator.comparing((ChangeRollout each) -> !lists.test(each))
                    .thenComparing(each -> !each.plan().isWaiting()))
            .toList();
    boolean isBusy = false;
    for (ChangeRollout rollout : rollouts) {
      Roster roster = rollout.first().roster();
      boolean isExclusive =
          (!roster.seats().isEmpty() || lists.test(rollout))
              && new Overtaking(state, rollout).isFromSource();
      if ((isBusy && isExclusive) || !rollout.plan().audience().admits(process.labels())) {
        continue;
      }
      isBusy |= isExclusive && lists.test(rollout);
      Roster taken = roster.withStart(process.client(), cohort, store.clock().millis());
      if (taken != null
          && rollout.itemNames().stream().anyMatch(mayRead)
          && isJudged(state, namespace, process)) {
        isBusy |= isExclusive;
        guards.add(rollout.unchangedWithRoster());
        changes.addAll(rollout.setRoster(taken));
      }
    }
    Set<Long> seen = new HashSet<>();
    for (String item : Withdrawals.items(state, namespace)) {
      Release release = Releases.latest(state, namespace, item);
      Bake bake =
          release != null && mayRead.test(item) && seen.add(release.revision())
              ? Bake.find(state, namespace, release)
              : null;
      Roster taken =
          bake == null || process.isReader()
              ? null
              : bake.roster().withStart(process.client(), cohort, store.clock().millis());
      if (bake != null && taken != null) {
        guards.add(bake.unchanged());
        changes.addAll(bake.setRoster(state, taken));
      }
    }
    if (changes.isEmpty() || attemptsLeft == 0) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .submit(new Command.Transact(guards, changes))
        .thenCompose(reply ->
            reply instanceof Reply.Done
                ? CompletableFuture.completedFuture(true)
                : attempt(process, request, mayRead, attemptsLeft - 1).thenApply(done -> true))
        .exceptionally(failure -> false)
        .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static boolean isJudged(State state, String namespace, Identity process) {
    return !process.isReader()
        || ProcessIndex.of(state, namespace)
            .concernedBy(Set.of(), Set.of(process.application()))
            .stream()
            .noneMatch(each ->
                process.application().equals(each.application()) && each.identity().isRegistrar());
  }
}

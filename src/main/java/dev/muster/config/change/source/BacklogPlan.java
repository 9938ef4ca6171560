package dev.muster.config.change.source;

import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeScope;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.Planner;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.check.ShownValues;
import dev.muster.config.check.ValueChange;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plan of all items of a {@link Backlog} in one state. Use it on one worker thread. */
final class BacklogPlan implements ChangeGroups.Facts {
  private final ChangeSource source;
  private final Backlog backlog;
  private final Plan whole;
  private final Map<String, Set<String>> readers;
  private final Set<String> differing = new HashSet<>();
  private final Map<Set<String>, Optional<Plan>> rollbacks = new HashMap<>();
  private final Map<Set<String>, Optional<RuntimeException>> problems = new HashMap<>();

  /**
   * Plans the items. Throws if a concurrent write has made the source's edits obsolete.
   *
   * @param earlier a plan of the same sync, whose checks still hold unless something was published
   */
  BacklogPlan(
      Planner planner,
      State state,
      ChangeSource source,
      Backlog backlog,
      @Nullable BacklogPlan earlier) {
    var changeSet =
        new ChangeSet(
            source.update(state).namespace(),
            source.changes(backlog.items()),
            Publication.ANONYMOUS);
    this.source = source;
    this.backlog = backlog;
    // Without the right to compare secrets, each sync would publish all of them again.
    this.whole = planner.plan(state, source.withTerms(changeSet).withReveal(item -> true));
    for (Blocker problem : whole.problems()) {
      if (GuardedStore.isInterruption(problem.error())) {
        throw problem.error();
      }
    }
    this.readers = PlanReaders.of(whole).readers();
    whole.changedSteps().forEach(step -> differing.add(step.item()));
    differing.addAll(whole.invalidItems());
    differing.addAll(source.unavailable());
    if (earlier != null
        && state.tree().subtreeRevision(NamespaceNodes.configs(whole.namespace()))
            <= earlier.whole.state().revision()) {
      problems.putAll(earlier.problems);
    }
  }

  /**
   * Runs a step, and returns its failure. Throws if the cluster or a concurrent write interrupts
   * it.
   */
  static Optional<RuntimeException> failureOf(Runnable step) {
    try {
      step.run();
      return Optional.empty();
    } catch (RuntimeException thrown) {
      if (GuardedStore.isInterruption(thrown)) {
        throw thrown;
      }
      return Optional.of(
          GuardedStore.unwrap(thrown) instanceof RuntimeException cause ? cause : thrown);
    }
  }

  /** Returns the plan that publishes a group, which is made of these commits. */
  Plan of(ChangeGroups.Group group, List<GitCommit> commits) {
    var origin =
        new Origin(source.update(whole.state()).kind(), commits, source.path().toString(), null);
    Plan plan = group.isRollback() ? rollback(group.items()).orElseThrow() : whole;
    return plan.part(
        group.items(),
        source.publication(commits).allowing(backlog.allowed(group.items())),
        origin);
  }

  @Override
  public Map<String, Set<String>> readers() {
    return readers;
  }

  @Override
  public boolean differs(String item) {
    return differing.contains(item);
  }

  @Override
  public boolean isMalformed(String item) {
    return whole.invalidItems().contains(item) || source.unavailable().contains(item);
  }

  @Override
  public @Nullable RuntimeException problem(Set<String> items) {
    return problems.computeIfAbsent(items, first -> failureOf(() -> check(items))).orElse(null);
  }

  private void check(Set<String> items) {
    // A revert is checked as the rollback that it is published as.
    Plan plan = rollback(items).orElseGet(() -> part(items));
    source.check(plan);
    for (String item : items) {
      if (source.unavailable().contains(item) && !plan.changedSteps().isEmpty()) {
        throw new MusterException(
            ErrorCode.SYNC_BLOCKED,
            "It changed together with '%s', which is not followed.".formatted(item));
      }
    }
  }

  @Override
  public boolean isRevert(Set<String> items) {
    return rollback(items).isPresent();
  }

  @Override
  public boolean refersTo(Set<String> items, Set<String> others) {
    Set<String> both = new HashSet<>(items);
    both.addAll(others);
    boolean hasPlaceholder =
        part(items).changedSteps().stream()
            .map(Plan.Step::after)
            .anyMatch(after -> after != null && after.content().contains("${"));
    // Shared files go first, so that two changes never wait for each other.
    if (!hasPlaceholder
        || !ChangeScope.of(items, readers).sharers().isEmpty()
        || problem(both) != null) {
      return false;
    }
    ChangeImpact impact = part(items).impact();
    ShownValues alone = impact.values(item -> false);
    ShownValues together = part(both).impact().values(item -> false);
    return impact.applications().all().stream()
        .flatMap(application -> application.clients().stream())
        .anyMatch(client -> !unresolved(together, client).containsAll(unresolved(alone, client)));
  }

  /** Returns the changed keys whose new values keep a placeholder. */
  private static List<String> unresolved(ShownValues values, ClientSpec client) {
    return Stream.ofNullable(values.effectOn(client))
        .flatMap(effect -> effect.keys().stream())
        .filter(change -> change.after() != null && change.after().contains("${"))
        .map(ValueChange::key)
        .toList();
  }

  @Override
  public boolean cannotOvertake(PendingChange change) {
    return Overtaking.blockedSince(whole.state(), whole.namespace(), change) != 0;
  }

  @Override
  public boolean isBlockedBy(PendingChange change, Set<String> items) {
    Rollout part = Rollouts.find(whole.state(), whole.namespace(), change.items().first());
    return part != null
        && items.stream().anyMatch(item -> Overtaking.isBlockedBy(part.plan(), item));
  }

  private Optional<Plan> rollback(Set<String> items) {
    return rollbacks.computeIfAbsent(items, first -> Optional.ofNullable(part(items).asRollback()));
  }

  private Plan part(Set<String> items) {
    return whole.part(items, Publication.ANONYMOUS.allowing(backlog.allowed(items)), Origin.DIRECT);
  }
}

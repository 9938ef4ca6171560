package dev.muster.config.change;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.write.PlannedWrite;
import dev.muster.store.core.Change;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link ChangeSet} does to one state, and what prevents it. Immutable. */
public final class Plan {
  private final Planner planner;
  private final State state;
  private final ChangeSet changeSet;
  private final List<Step> steps;
  private final List<Blocker> problems;
  private volatile @Nullable ChangeImpact impact;

  Plan(
      Planner planner, State state, ChangeSet changeSet, List<Step> steps, List<Blocker> problems) {
    this.planner = planner;
    this.state = state;
    this.changeSet = changeSet;
    this.steps = List.copyOf(steps);
    this.problems = List.copyOf(problems);
  }

  public enum Action {
    CREATE,
    REPLACE,
    UNCHANGED,
    DELETE
  }

  /**
   * A validated change to one item.
   *
   * @param before null if the item does not exist
   * @param after null for a deletion. It can hold a secret's plaintext: see {@link #isSecret}
   */
  public record Step(
      ItemChange change, Action action, @Nullable Node before, @Nullable ItemVersion after) {
    public String item() {
      return change.item();
    }

    /** Returns whether the item is or becomes a secret, so that its content must not be shown. */
    public boolean isSecret() {
      return (before != null && ItemMetadata.isSecret(before.attributes()))
          || (after != null && after.metadata().isSecret());
    }

    public boolean isRollback() {
      return after != null ? after.origin() != 0 : change.edit().undoneCreation() != 0;
    }

    /** Returns whether the step replaces the stored bytes or type of an existing item. */
    public boolean replacesContent() {
      return action == Action.REPLACE
          && before != null
          && after != null
          && !after.content().equals(Content.of(before));
    }

    /** Returns the step that requires the item to stay as it was planned. */
    private Step pinned() {
      Precondition same =
          before == null
              ? new Precondition.Absent()
              : new Precondition.Modified(before.stat().modifiedRevision());
      return new Step(change.withPrecondition(same), action, before, after);
    }

    /** Converts the reply to a transaction that has only this step. */
    WriteResult result(Reply.Done done) {
      if (after == null) {
        return new WriteResult.Deleted(done.revision());
      }
      if (before != null && action == Action.UNCHANGED) {
        return new WriteResult.Written(
            WriteResult.Effect.UNCHANGED, done.revision(), before.stat(), 0, true);
      }
      // The transaction ends with the release and the item.
      Path release = done.results().get(done.results().size() - 2).path();
      return PlannedWrite.written(
          done,
          before == null ? WriteResult.Effect.CREATED : WriteResult.Effect.REPLACED,
          Releases.numberOf(release.name()),
          after.inPlace());
    }
  }

  Planner planner() {
    return planner;
  }

  public State state() {
    return state;
  }

  public ChangeSet changeSet() {
    return changeSet;
  }

  public String namespace() {
    return changeSet.namespace();
  }

  /** Returns the steps of the valid changes, sorted by item name. */
  public List<Step> steps() {
    return steps;
  }

  /** Returns what the {@link #changedSteps} do to their readers. Use it on a worker. */
  public ChangeImpact impact() {
    ChangeImpact known = impact;
    if (known == null) {
      known = PlanReaders.impact(this);
      impact = known;
    }
    return known;
  }

  /** Returns the invalid changes. These can be neither published nor submitted for review. */
  public List<Blocker> problems() {
    return problems;
  }

  /** Returns the items that have {@link #problems}. */
  public List<String> invalidItems() {
    return problems.stream().map(Blocker::item).filter(Objects::nonNull).distinct().toList();
  }

  /** Returns whether the plan gives all clients earlier releases at once. */
  public boolean isRollback() {
    for (Step step : steps) {
      if (step.isRollback() && step.change.canary() == null && !step.change.replacesRollout()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the plan aborts the rollouts of its items, instead of being blocked by them.
   */
  private boolean endsRollouts() {
    return changeSet.endsRollouts() || isRollback();
  }

  /**
   * Returns the rollouts that the plan ends on purpose: those of its items and, for a rollback,
   * those that its scope {@linkplain ChangeScope#stops stops}. For a rollback, call it on a worker.
   */
  public List<ChangeRollout> endedRollouts() {
    List<ChangeRollout> all = endsRollouts() ? ChangeRollout.list(state, namespace()) : List.of();
    if (all.isEmpty()) {
      return all;
    }
    Set<String> items = steps.stream().map(Step::item).collect(Collectors.toSet());
    if (!isRollback()) {
      return all.stream().filter(each -> !Collections.disjoint(items, each.itemNames())).toList();
    }
    ChangeScope scope = ChangeScope.of(items, PlanReaders.of(this).readers());
    return all.stream()
        .filter(rollout ->
            !Collections.disjoint(items, rollout.itemNames())
                || scope.stops(
                    ChangeScope.of(rollout.itemNames(), PlanReaders.byItem(state, rollout))))
        .toList();
  }

  /** Returns the rollouts that block an item, followed by the {@link #problems}. */
  public List<Blocker> itemBlockers() {
    List<Blocker> blockers = new ArrayList<>();
    boolean endsRollouts = endsRollouts();
    for (ItemChange change : changeSet.changes()) {
      Rejected rollout =
          change.replacesRollout() || endsRollouts
              ? null
              : Rollouts.findBlocker(state, namespace(), change.item());
      if (rollout != null) {
        blockers.add(Blocker.of(change.item(), rollout));
      }
    }

    blockers.addAll(problems);
    return blockers;
  }

  /** Returns every reason why publishing would fail now, the one that it would report first. */
  public List<Blocker> blockers() {
    List<Blocker> blockers = itemBlockers();
    blockers.addAll(PlanTransaction.of(planner, this).blockers());
    if (!changedSteps().isEmpty()) {
      blockers.addAll(ruleBlockers());
    }
    return blockers;
  }

  /** Returns the required approvals and the freeze that block any change to the namespace. */
  public List<Blocker> ruleBlockers() {
    return ChangeRule.of(state, namespace())
        .rejections(state, namespace(), changeSet.reviewStatus())
        .stream()
        .map(rejection -> Blocker.of(null, rejection))
        .toList();
  }

  /** Throws a {@link LimitExceededException} unless one transaction fits this and more changes. */
  public void checkSize(List<Change> more) {
    PlanTransaction.of(planner, this).write().with(List.of(), more).checkSize(state);
  }

  public Plan withReviewStatus(ReviewStatus other) {
    return new Plan(planner, state, changeSet.withReviewStatus(other), steps, problems);
  }

  /**
   * Returns only the steps that change something. If the result's change set is planned again, an
   * item that was written in the meantime is a conflict instead of being overwritten.
   */
  public Plan pinnedChanges() {
    // A step that leaves its item as it is may still end the item's rollout.
    boolean endsRollouts = endsRollouts();
    Plan pinned =
        withSteps(
            steps.stream()
                .filter(step ->
                    step.action != Action.UNCHANGED
                        || (endsRollouts && Rollouts.find(state, namespace(), step.item()) != null))
                .map(Step::pinned)
                .toList());
    pinned.impact = impact();
    return pinned;
  }

  /** Returns the plan that delivers all changes through one rollout. */
  public Plan withCanary(RolloutPlan canary) {
    List<Step> delivered = new ArrayList<>();
    for (Step step : steps) {
      ItemChange change =
          step.action == Action.UNCHANGED ? step.change : step.change.withCanary(canary);
      delivered.add(new Step(change, step.action, step.before, step.after));
    }
    return new Plan(planner, state, withSteps(delivered).changeSet, delivered, problems);
  }

  /** Returns this plan as a rollback if it is a {@link Revert}, or else null. */
  public @Nullable Plan asRollback() {
    List<ItemChange> rollback =
        problems.isEmpty() ? new Revert(planner, this).asRollback() : List.of();
    return rollback.isEmpty() ? null : planner.plan(state, changeSet.withChanges(rollback));
  }

  /** Returns the steps and problems of some items, as a change of its own. */
  public Plan part(Set<String> items, Publication publication, Origin origin) {
    List<Step> own = steps.stream().filter(step -> items.contains(step.item())).toList();
    return new Plan(
        planner,
        state,
        withSteps(own).changeSet.withPublication(publication).withOrigin(origin),
        own,
        problems.stream().filter(at -> at.item() == null || items.contains(at.item())).toList());
  }

  /** Returns a copy that has another problem. */
  public Plan withProblem(Blocker problem) {
    return new Plan(
        planner,
        state,
        changeSet,
        steps,
        Stream.concat(problems.stream(), Stream.of(problem)).toList());
  }

  /** Returns the steps that change something. */
  public List<Step> changedSteps() {
    return steps.stream().filter(step -> step.action != Action.UNCHANGED).toList();
  }

  /** Returns a plan of only these steps, which keeps all problems. */
  public Plan withSteps(List<Step> subset) {
    ChangeSet reduced = changeSet.withChanges(subset.stream().map(Step::change).toList());
    return new Plan(planner, state, reduced, subset, problems);
  }
}

package dev.muster.config.change;

import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.State;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a source asks for in one namespace, which the {@link Planner} turns into a plan.
 *
 * @param changes of distinct items; sorted by name, so that a folder precedes its children
 * @param publication the author and message of the releases
 * @param mayReveal whether the caller may read a secret item. Only then can an edit change part of
 *     it or make it plain, and only then is identical content reported as unchanged: otherwise the
 *     result would confirm a guess
 * @param reviewStatus the approval that the changes have
 * @param request the number of the change request that is published, or 0
 * @param abortAuthorizer receives each item of a halted rollout that the changes would abort, and
 *     throws if the caller may not abort it
 */
public record ChangeSet(
    String namespace,
    List<ItemChange> changes,
    Publication publication,
    Predicate<String> mayReveal,
    ReviewStatus reviewStatus,
    long request,
    Consumer<String> abortAuthorizer) {

  public ChangeSet {
    changes =
        changes.size() == 1
            ? List.copyOf(changes)
            : changes.stream().sorted(Comparator.comparing(ItemChange::item)).toList();
  }

  public ChangeSet(String namespace, List<ItemChange> changes, Publication publication) {
    this(namespace, changes, publication, item -> false, ReviewStatus.NONE, 0, item -> {});
  }

  public ChangeSet withReveal(Predicate<String> other) {
    return new ChangeSet(
        namespace, changes, publication, other, reviewStatus, request, abortAuthorizer);
  }

  public ChangeSet withReviewStatus(ReviewStatus other) {
    return new ChangeSet(
        namespace, changes, publication, mayReveal, other, request, abortAuthorizer);
  }

  public ChangeSet withRequest(long number) {
    return new ChangeSet(
        namespace, changes, publication, mayReveal, reviewStatus, number, abortAuthorizer);
  }

  public ChangeSet withAbortAuthorizer(Consumer<String> other) {
    return new ChangeSet(namespace, changes, publication, mayReveal, reviewStatus, request, other);
  }

  public ChangeSet withChanges(List<ItemChange> other) {
    return new ChangeSet(
        namespace, other, publication, mayReveal, reviewStatus, request, abortAuthorizer);
  }

  /** Returns the plan of the one rollout that delivers all changes, or null if there is none. */
  public @Nullable RolloutPlan wholeRollout(State state) {
    List<RolloutPlan> plans =
        changes.stream()
            .filter(change -> !change.replacesRollout())
            .map(ItemChange::canary)
            .filter(Objects::nonNull)
            .toList();
    return Rollouts.isWholeChange(state, plans) ? plans.get(0) : null;
  }
}

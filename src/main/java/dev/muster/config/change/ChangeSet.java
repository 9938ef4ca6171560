package dev.muster.config.change;

import dev.muster.config.history.Origin;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a source asks for in one namespace, which the {@link Planner} turns into a plan.
 *
 * @param changes of distinct items; sorted by name, so that a folder precedes its children
 * @param publication the author and message of the releases
 * @param origin where the changes come from
 * @param mayReveal whether the caller may read a secret item. Only then can an edit change part of
 *     it or make it plain, and only then is identical content reported as unchanged: otherwise the
 *     result would confirm a guess
 * @param reviewStatus the approval that the changes have
 * @param request the number of the change request that is published, or 0
 * @param terms how its plan is checked
 * @param endsRollouts whether it aborts the rollouts of its items, which otherwise block it. That
 *     includes the items that it leaves as they are, whose canaries have other content
 */
public record ChangeSet(
    String namespace,
    List<ItemChange> changes,
    Publication publication,
    Origin origin,
    Predicate<String> mayReveal,
    ReviewStatus reviewStatus,
    long request,
    CheckTerms terms,
    boolean endsRollouts) {

  public ChangeSet {
    changes =
        changes.size() == 1
            ? List.copyOf(changes)
            : changes.stream().sorted(Comparator.comparing(ItemChange::item)).toList();
  }

  public ChangeSet(String namespace, List<ItemChange> changes, Publication publication) {
    this(
        namespace,
        changes,
        publication,
        Origin.DIRECT,
        item -> false,
        ReviewStatus.NONE,
        0,
        CheckTerms.DEFAULT,
        false);
  }

  public ChangeSet withOrigin(Origin other) {
    return new ChangeSet(
        namespace,
        changes,
        publication,
        other,
        mayReveal,
        reviewStatus,
        request,
        terms,
        endsRollouts);
  }

  public ChangeSet withPublication(Publication other) {
    return new ChangeSet(
        namespace, changes, other, origin, mayReveal, reviewStatus, request, terms, endsRollouts);
  }

  public ChangeSet withReveal(Predicate<String> other) {
    return new ChangeSet(
        namespace, changes, publication, origin, other, reviewStatus, request, terms, endsRollouts);
  }

  public ChangeSet withReviewStatus(ReviewStatus other) {
    return new ChangeSet(
        namespace, changes, publication, origin, mayReveal, other, request, terms, endsRollouts);
  }

  public ChangeSet withRequest(long number) {
    return new ChangeSet(
        namespace,
        changes,
        publication,
        origin,
        mayReveal,
        reviewStatus,
        number,
        terms,
        endsRollouts);
  }

  public ChangeSet withEndsRollouts(boolean other) {
    return new ChangeSet(
        namespace, changes, publication, origin, mayReveal, reviewStatus, request, terms, other);
  }

  public ChangeSet withInitiator(Initiator other) {
    return withTerms(new CheckTerms(other, terms.rule(), terms.isExempt()));
  }

  /** Returns a copy whose check also finds the harms of a rule. */
  public ChangeSet withRule(HarmRule rule) {
    return withTerms(new CheckTerms(terms.initiator(), terms.rule().and(rule), terms.isExempt()));
  }

  /**
   * Returns a copy that passes the check whatever it does. That is for Muster's own changes, which
   * nobody could allow, and for other products' protocols, whose clients cannot send {@code allow}.
   */
  public ChangeSet unchecked() {
    return withTerms(new CheckTerms(terms.initiator(), terms.rule(), true));
  }

  private ChangeSet withTerms(CheckTerms other) {
    return new ChangeSet(
        namespace,
        changes,
        publication,
        origin,
        mayReveal,
        reviewStatus,
        request,
        other,
        endsRollouts);
  }

  public ChangeSet withChanges(List<ItemChange> other) {
    return new ChangeSet(
        namespace,
        other,
        publication,
        origin,
        mayReveal,
        reviewStatus,
        request,
        terms,
        endsRollouts);
  }

  /**
   * Returns the plan of the one rollout that delivers all changes, or null if there is none. Of
   * several plans, the one that takes longest applies, with the first {@code service} that any
   * names.
   */
  public @Nullable RolloutPlan wholeRollout() {
    List<RolloutPlan> plans = canaries();
    if (plans.isEmpty()) {
      return null;
    }
    RolloutPlan slowest =
        Collections.max(
            plans,
            Comparator.comparingLong(ChangeSet::durationMillis)
                .thenComparingInt(plan -> -plan.failuresMax()));
    return plans.stream()
        .map(RolloutPlan::service)
        .filter(service -> !service.isEmpty())
        .findFirst()
        .map(slowest::withHealthGate)
        .orElse(slowest);
  }

  /** Returns the distinct plans of the rollouts that the changes start. */
  List<RolloutPlan> canaries() {
    return changes.stream()
        .filter(change -> !change.replacesRollout())
        .map(ItemChange::canary)
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  private static long durationMillis(RolloutPlan plan) {
    return plan.steps().steps().stream().mapToLong(RolloutSteps.Step::waitMillis).sum();
  }
}

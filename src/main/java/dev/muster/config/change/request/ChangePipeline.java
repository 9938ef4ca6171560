package dev.muster.config.change.request;

import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Plan;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for sources of changes, such as imports: plans a change set, and decides whether
 * it is published or becomes a change request.
 */
@Singleton
public class ChangePipeline {
  private final ChangeRequests requests;

  public ChangePipeline(ChangeRequests requests) {
    this.requests = requests;
  }

  /** When changes go through a change request. */
  public enum ReviewMode {
    /** Publishes directly, which fails if the namespace requires approvals. */
    NEVER,
    /** Opens a request if the namespace requires approvals. */
    AUTO,
    ALWAYS
  }

  /**
   * How changes reach the clients.
   *
   * @param canary the rollout that delivers the changes, which always needs a change request
   * @param isDefault whether the canary is the namespace's default, which {@link FirstFiles} skip
   * @param editor the identity that creates the request, and so cannot approve it
   * @param replaces a request that gets these changes as a new version if it is still open, or 0
   */
  public record Route(
      ReviewMode review,
      @Nullable RolloutPlan canary,
      boolean isDefault,
      String editor,
      long replaces) {
    public Route(ReviewMode review, @Nullable RolloutPlan canary, String editor, long replaces) {
      this(review, canary, false, editor, replaces);
    }
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public ChangePipeline withStore(ReplicatedStore other) {
    return new ChangePipeline(requests.withStore(other));
  }

  /**
   * Plans a change set without writing anything. Too slow for an event loop.
   *
   * @param state should be linearizable, because unchanged items are not checked again
   */
  public Submission prepare(State state, ChangeSet changeSet, Route route) {
    return prepare(plan(state, changeSet), route);
  }

  /** Routes a plan that the caller has inspected or reduced. */
  public Submission prepare(Plan requested, Route proposed) {
    Route route =
        skipsCanary(requested, proposed)
            ? new Route(proposed.review, null, proposed.editor, 0)
            : proposed;
    Plan plan = route.canary == null ? requested : requested.withCanary(route.canary);
    return new Submission(requests, route, plan, plan.pinnedChanges());
  }

  /**
   * Returns whether a change is published at once despite the default rollout. One that has to wait
   * in a request keeps the rollout, because its applications may start in the meantime.
   */
  private boolean skipsCanary(Plan plan, Route route) {
    if (route.canary == null
        || !route.isDefault
        || route.review == ReviewMode.ALWAYS
        || route.replaces != 0) {
      return false;
    }
    ChangeRule rule = ChangeRule.of(plan.state(), plan.namespace());
    return rule.approvals() == 0
        && rule.freezeRejection(plan.state(), plan.namespace()) == null
        && FirstFiles.matches(plan, requests.store().capacityBytes());
  }

  /** Plans a change set for {@link #prepare(Plan, Route)}. */
  public Plan plan(State state, ChangeSet changeSet) {
    return requests.planner().plan(state, changeSet);
  }
}

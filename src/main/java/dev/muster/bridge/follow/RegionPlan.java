package dev.muster.bridge.follow;

import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.history.Origin;
import dev.muster.store.core.State;
import java.util.Set;

/** The plan for another region's items, which keeps together the items of each of its changes. */
final class RegionPlan extends FollowPlan {
  static final Source SOURCE = new Source(Origin.Kind.REGION, "the other region", "in this region");

  private final ConfigSnapshot snapshot;
  private final long submittedRevision;

  RegionPlan(
      ChangePipeline pipeline,
      State state,
      Target target,
      ConfigSnapshot snapshot,
      long forcedRevision) {
    RemoteKeys.Listing listing = snapshot.toListing(state, target.namespace());
    super(pipeline, SOURCE, LocalEdits.ofRegion(state, target), listing, forcedRevision);
    this.snapshot = snapshot;
    this.submittedRevision =
        FollowRecord.find(state, target.recordId()).progress().submittedRevision();
    listing.rejected().forEach(this::report); // A region's reason never quotes a value.
    // A snapshot is refused if a permission would hide an item, so a missing item does not exist.
    planChanges(target.config()::selects, _ -> true);
  }

  @Override
  boolean isSecret(String item) {
    return snapshot.isSecret(item);
  }

  @Override
  public FollowStatus preview() {
    if (steps().isEmpty()) {
      return publishedStatus();
    }
    if (snapshot.changesAfter(submittedRevision).stream().anyMatch(this::reportIfInseparable)) {
      return status(FollowState.BLOCKED, 0, null)
          .withState(FollowState.BLOCKED, "Only a part of a change can be followed.");
    }
    return previewOf(steps());
  }

  /** Returns the plan of all {@link #steps}, without the problems. */
  Plan whole() {
    return submission(steps(), 0).plan();
  }

  /**
   * Reports an item of a change that waits for one with a problem. Returns whether there is one.
   */
  boolean reportIfInseparable(PendingChange change) {
    var other = change.items().stream().filter(problemItems()::contains).findFirst();
    if (other.isEmpty()) {
      return false;
    }
    String reason = "It changed together with '" + other.get() + "', which is not followed.";
    Set<String> items = change.items();
    var waiting = steps().stream().map(Step::item).filter(items::contains).findFirst();
    waiting.ifPresent(item -> report(new KeyProblem(item, reason)));
    return waiting.isPresent();
  }
}

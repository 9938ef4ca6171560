package dev.muster.config.change.source;

import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the {@link Reconciler} needs from a source during one sync. */
public interface ChangeSource {
  /** Returns the update for the source's backlog in a state. */
  BacklogUpdate update(State state);

  /** Returns the identity that creates the source's requests, which no user or token can have. */
  String editor();

  /** Returns the edits that make these items equal to the source. An item may need none. */
  List<ItemChange> changes(Set<String> items);

  /** Returns the items that differ from the source, but cannot be followed. */
  default Set<String> unavailable() {
    return Set.of();
  }

  /** Returns the author and message for the releases of some commits, which may be none. */
  Publication publication(List<GitCommit> commits);

  /** Returns the rollout that delivers each change, or null if all clients get it at once. */
  @Nullable RolloutPlan canary(State state);

  /** Returns whether the source has no rollout of its own, and so takes the namespace's. */
  boolean usesDefaultRollout();

  /** Returns whether all changes that can go on become one, although they are independent. */
  default boolean combinesChanges(State state) {
    return false;
  }

  /**
   * Returns whether a change with a canary may be published before an earlier one; see {@link
   * Overtaking}.
   */
  boolean allowsOvertaking();

  /** Returns the parent of the backlog's node. */
  Path path();

  /** Adds the source's own rules for harms to a change set, and says what a refusal may name. */
  default ChangeSet withTerms(ChangeSet changeSet) {
    return changeSet;
  }

  /** Throws if a change is invalid, or does a harm that its publication does not allow. */
  void check(Plan plan);

  /** Turns the failure of a change into an obstacle, without quoting any content. */
  Obstacle describe(RuntimeException failure);

  /** Returns the changes that store the backlog, which commit with each step that alters it. */
  List<Change> store(Backlog backlog);

  /** Returns the changes that audit a publication or, given its number, a change request. */
  List<Change> audit(Plan plan, long request);
}

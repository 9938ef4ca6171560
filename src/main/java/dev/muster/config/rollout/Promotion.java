package dev.muster.config.rollout;

import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.Edit;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Preconditions;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.Backing;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Precondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a rollout's content as the item's.
 *
 * @param precondition applies to the rollout
 * @param last null for a manual promotion
 */
record Promotion(String namespace, String item, Precondition precondition, @Nullable LastStep last)
    implements Edit {

  /**
   * An automatic promotion, which gets a single attempt. The guards and changes are added to its
   * transaction.
   */
  record LastStep(RolloutPlan plan, List<Guard> guards, List<Change> changes) {}

  @Override
  public Edition of(State state, @Nullable Node present) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    if (present == null || rollout == null) {
      throw Rollouts.none(item).toException();
    }
    Preconditions.checkRollout(precondition, item, rollout);
    return new Edition(
        Content.of(rollout.content()),
        ItemMetadata.of(present.attributes()),
        Releases.Action.PUBLISHED,
        0,
        Check.SCHEMAS,
        true);
  }

  @Override
  public boolean dependsOnContent() {
    return true; // The item's metadata is carried over.
  }

  @Override
  public boolean endsRollout() {
    return true;
  }

  @Override
  public List<Guard> guards() {
    return last == null ? List.of() : last.guards;
  }

  @Override
  public List<Change> changes() {
    return last == null ? List.of() : last.changes;
  }

  @Override
  public Backing backing(State state) {
    return last == null ? Backing.NONE : ChangeRule.backing(state, namespace, last.plan);
  }

  @Override
  public int attemptsMax() {
    return last == null ? Writes.ATTEMPTS_MAX : 1;
  }
}

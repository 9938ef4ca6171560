package dev.muster.config.change;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The edit that promotes a rollout by publishing its canary as the item's content. The precondition
 * applies to the rollout, and {@code automatic} is null for a manual promotion.
 */
record Promotion(
    String namespace,
    String item,
    Precondition precondition,
    @Nullable AutomaticPromotion automatic)
    implements ItemEdit {

  /**
   * An automatic promotion, which gets a single attempt. The guards and changes are added to its
   * transaction.
   */
  record AutomaticPromotion(RolloutPlan plan, List<Guard> guards, List<Change> changes) {}

  @Override
  public NewVersion apply(State state, @Nullable Node current) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    if (current == null || rollout == null) {
      throw Rollouts.notFound(item).toException();
    }
    Preconditions.checkRollout(precondition, item, rollout);
    return new NewVersion(
        Content.of(rollout.content()),
        ItemMetadata.of(current.attributes()),
        Releases.Action.PUBLISHED,
        0,
        Validation.SCHEMAS,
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
    return automatic == null ? List.of() : automatic.guards;
  }

  @Override
  public List<Change> changes() {
    return automatic == null ? List.of() : automatic.changes;
  }

  @Override
  public ReviewStatus reviewStatus(State state) {
    return automatic == null
        ? ReviewStatus.NONE
        : ChangeRule.reviewStatus(state, namespace, automatic.plan);
  }

  @Override
  public int attemptsMax() {
    return automatic == null ? ConfigWrites.ATTEMPTS_MAX : 1;
  }
}

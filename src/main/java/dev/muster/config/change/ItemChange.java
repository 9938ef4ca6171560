package dev.muster.config.change;

import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.replicated.write.Precondition;
import org.jspecify.annotations.Nullable;

/**
 * The change to one item of a {@link ChangeSet}.
 *
 * @param precondition applies to the item
 * @param canary the rollout that delivers the new content; null to publish it to all clients
 * @param replacesRollout whether it promotes or replaces the rollout that blocks other changes
 */
public record ItemChange(
    String item,
    ItemEdit edit,
    Precondition precondition,
    @Nullable RolloutPlan canary,
    boolean replacesRollout) {

  public ItemChange(String item, ItemEdit edit) {
    this(item, edit, new Precondition.None(), null, false);
  }

  public ItemChange withPrecondition(Precondition other) {
    return new ItemChange(item, edit, other, canary, replacesRollout);
  }

  public ItemChange withCanary(@Nullable RolloutPlan other) {
    return new ItemChange(item, edit, precondition, other, replacesRollout);
  }

  ItemChange replacingRollout() {
    return new ItemChange(item, edit, precondition, canary, true);
  }

  /** Returns whether the change replaces or deletes the item whatever its content is. */
  boolean overwrites() {
    return precondition instanceof Precondition.None && canary == null && !edit.dependsOnContent();
  }

  boolean promotesRollout() {
    return replacesRollout && canary == null;
  }
}

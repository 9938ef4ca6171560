package dev.muster.config.change.request;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.error.ErrorCode;
import dev.muster.error.SuggestedCommand;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import org.pcollections.PSortedMap;

/**
 * Enforces the namespace setting {@code requireCanary} on direct writes and imports. Change
 * requests, Git commits and a standby's changes need no check, because they get the default rollout
 * anyway.
 */
public final class RequiredCanary {
  private RequiredCanary() {}

  /**
   * Throws {@code canary-needed} if the plan would skip a required canary. Rollbacks and {@link
   * FirstFiles} may skip it. Call it on a worker if the plan creates items in such a namespace.
   */
  public static void check(Plan plan) {
    State state = plan.state();
    if (!ChangeRule.enforcesCanary(state, plan.namespace())
        || plan.isRollback()
        || plan.changedSteps().stream().noneMatch(RequiredCanary::reachesAllClients)
        || FirstFiles.matches(
            plan, Math.min(state.settings().dataBudgetBytes(), Heap.DATA_BYTES))) {
      return;
    }
    throw new Rejected(
            ErrorCode.CANARY_NEEDED,
            ("Namespace '%s' requires a canary. Use %s, the dashboard or a change request."
                    + " To publish at once, add steps=none in the REST API, or --steps none.")
                .formatted(
                    plan.namespace(),
                    SuggestedCommand.in(plan.namespace(), "config put ITEM FILE")))
        .toException();
  }

  /** Like {@link #check}, but lets a freeze or a required review refuse the write first. */
  public static void checkDirectWrite(Plan plan) {
    if (ChangeRule.enforcesCanary(plan.state(), plan.namespace())
        && plan.ruleBlockers().isEmpty()) {
      check(plan);
    }
  }

  /** No client reads an item's owner or description, but its labels can select a variant. */
  private static boolean reachesAllClients(Plan.Step step) {
    Node before = step.before();
    ItemVersion after = step.after();
    return step.change().canary() == null
        && (before == null
            || after == null
            || step.replacesContent()
            || !after.metadata().labels().equals(ItemMetadata.of(before.attributes()).labels()));
  }

  /** Throws if a namespace with these attributes would require a canary that is not enforced. */
  public static void validateSetting(PSortedMap<String, String> attributes) {
    if (!ChangeRule.of(attributes).requiresCanary()) {
      return;
    }
    RolloutPlan rollout = DefaultRollout.read(attributes);
    if (rollout == null || !rollout.hasSteps()) {
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "'requireCanary' needs a default rollout with steps. Set the steps, or turn it off.")
          .toException();
    }
  }
}

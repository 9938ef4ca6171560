package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Counts;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan.Pace;
import dev.muster.core.Node;
import org.jspecify.annotations.Nullable;

/**
 * A new content of an item that some clients are given first, under way. Immutable.
 *
 * @param node says who is given it, and how that goes on
 * @param content as an item has it
 */
public record Rollout(String item, RolloutPlan plan, Node node, Node content) {
  /** Very many ask for the same ones when they have changed. */
  private static final Counts<RolloutPlan> PLANS =
      new Counts<>(ConfigLimits.PLANS_KEPT_MAX, node -> RolloutPlan.of(node.attributes()));

  static Rollout of(String item, Node node, Node content) {
    return new Rollout(item, PLANS.of(node), node, content);
  }

  /** Whether somebody is given the new content. */
  public Audience.Verdict judge(Recipient asker) {
    return plan.pace() == Pace.HALTED
        ? new Audience.Verdict(false, "the rollout is halted")
        : plan.audience().judge(asker, node.stat().createdRevision());
  }

  /** Who began it, and why. */
  public Publication publication() {
    return Releases.publication(content);
  }

  /** The revision that its clients have. */
  public long revision() {
    return content.stat().modifiedRevision();
  }

  /** The next share; absent if nothing follows by itself: whoever sets it to nobody means that. */
  public @Nullable Integer next() {
    int percent = plan.audience().percent();
    return plan.pace() == Pace.RUNNING && percent > 0 ? plan.steps().after(percent) : null;
  }

  /** When the next share is due, if there is one. */
  public long dueMillis() {
    return node.stat().modifiedMillis() + plan.steps().waitMillis(plan.audience().percent());
  }
}

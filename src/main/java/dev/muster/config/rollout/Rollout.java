package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/** An immutable rollout in progress, with the nodes that store its plan and its canary. */
public record Rollout(String item, RolloutPlan plan, Node node, Node content) {
  /** Caches parsed plans, because many clients evaluate the same one after a change. */
  private static final NodeCache<RolloutPlan> PLANS =
      new NodeCache<>(ConfigLimits.CACHED_PLANS_MAX, node -> RolloutPlan.of(node.attributes()));

  static Rollout of(String item, Node node, Node content) {
    return new Rollout(item, PLANS.get(node), node, content);
  }

  /** Decides whether a client receives the canary. */
  public Audience.Targeting evaluate(Recipient recipient) {
    return plan.status() == RolloutStatus.HALTED
        ? new Audience.Targeting(false, "the rollout is halted")
        : plan.audience().evaluate(recipient, node.stat().createdRevision());
  }

  public Publication publication() {
    return Releases.publication(content);
  }

  /** Returns the revision of the canary content. */
  public long revision() {
    return content.stat().modifiedRevision();
  }

  /** Returns the next automatic percentage, or null. A rollout set to 0 percent stays there. */
  public @Nullable Integer nextPercent() {
    int percent = plan.audience().percent();
    return plan.status() == RolloutStatus.RUNNING && percent > 0
        ? plan.steps().nextPercentAfter(percent)
        : null;
  }

  /** Returns when the next step is due, if there is one. */
  public long dueMillis() {
    return node.stat().modifiedMillis() + plan.steps().waitMillis(plan.audience().percent());
  }
}

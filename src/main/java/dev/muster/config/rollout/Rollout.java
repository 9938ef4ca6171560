package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.store.core.Node;
import java.util.function.LongUnaryOperator;

/**
 * One item's part of a rollout in progress. Immutable.
 *
 * @param request the change request whose items all share this plan, or 0 if the item has its own
 * @param node stores the plan
 * @param content stores the canary
 */
public record Rollout(String item, long request, RolloutPlan plan, Node node, Node content) {
  /** Caches parsed plans, because many clients evaluate the same one after a change. */
  private static final NodeCache<RolloutPlan> PLANS =
      new NodeCache<>(ConfigLimits.CACHED_PLANS_MAX, node -> RolloutPlan.of(node.attributes()));

  static Rollout of(String item, long request, Node node, Node content) {
    return new Rollout(item, request, PLANS.get(node), node, content);
  }

  /** Returns whether the rollout covers a whole change, and so also the item's metadata. */
  public boolean isWholeChange() {
    return request != 0;
  }

  /** Returns whether the item does not exist for canary clients. */
  public boolean isDeletion() {
    return !Configs.isItem(content);
  }

  /** Returns whether both items belong to the same rollout in the same state. */
  public boolean sharesPlanWith(Rollout other) {
    return node == other.node;
  }

  public boolean isHalted() {
    return plan.status() == RolloutStatus.HALTED;
  }

  /** Decides whether a client receives the canary. */
  public Audience.Targeting evaluate(Recipient recipient) {
    // Names, addresses and hashes do not tell applications apart, so a retest suspends them all.
    if (!isHalted()
        && Roster.of(node).has(Phase.WITHDRAWN)
        && roster().has(Phase.WITHDRAWN)
        && (recipient.client() == null || !roster().canaries().containsKey(recipient.client()))) {
      return new Audience.Targeting(
          false, "The change is taken away until failed canaries recover.");
    }
    return isHalted()
        ? new Audience.Targeting(false, "the rollout is halted")
        : plan.audience().evaluate(recipient, this::byName);
  }

  private Audience.Targeting byName(String client) {
    if (plan.hasSteps() && Roster.of(node).canaries().containsKey(client)) {
      return new Audience.Targeting(true, "The client is one of its application's canaries.");
    }
    return plan.isCounted() && plan.hasSteps()
        ? new Audience.Targeting(false, "The client is not one of its application's canaries.")
        : plan.audience().byBucket(client, seed());
  }

  /** Returns a number that orders the clients differently for each rollout. */
  public long seed() {
    return node.stat().createdRevision();
  }

  /** Returns the clients that the steps have selected for the current content. */
  public Roster roster() {
    Node stored = node.child(Roster.NODE);
    return stored != null && stored.stat().modifiedRevision() < revision()
        ? Roster.of(node).renewed(content.stat().modifiedMillis())
        : Roster.of(node);
  }

  public Publication publication() {
    return Releases.publication(content);
  }

  /** Returns the revision of the canary content. */
  public long revision() {
    return content.stat().modifiedRevision();
  }

  /**
   * Returns how long the next step, if there is one, must still wait. Negative if it is overdue.
   */
  public long remainingMillis(LongUnaryOperator ageMillis) {
    return plan.stepMillis() - ageMillis.applyAsLong(node.stat().modifiedMillis());
  }
}

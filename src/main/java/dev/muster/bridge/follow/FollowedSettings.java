package dev.muster.bridge.follow;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NamespaceAttributes;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.namespace.Namespaces.NamespaceUpdate;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Decides which of the primary's settings a namespace gets, and when.
 *
 * <p>A change that a standby reads has passed the primary's approvals, freezes, rollout and quotas.
 * These gates therefore wait for the promotion, except that a higher quota applies at once. All
 * other settings are followed like items.
 *
 * @param local the namespace's node
 * @param other a node with the attributes of the other namespace
 */
record FollowedSettings(Node local, Node other) {
  static FollowedSettings of(State state, String namespace, Map<String, String> attributes) {
    Node local = Objects.requireNonNull(NamespaceNodes.find(state, namespace));
    return new FollowedSettings(
        local,
        Node.assemble(Bytes.EMPTY, TreePMap.from(attributes), local.stat(), TreePMap.empty()));
  }

  /** Returns the attributes of a standby. */
  PSortedMap<String, String> whileFollowing() {
    return update(Math::max, ChangeRule.Update.NONE, null).applyTo(local.attributes());
  }

  /**
   * Returns the attributes after the promotion, with the stricter approvals and the freezes of both
   * regions. Fails if a setting of the primary is invalid.
   */
  PSortedMap<String, String> promoted(long nowMillis) {
    ChangeRule own = ChangeRule.of(local);
    ChangeRule primary = ChangeRule.of(other);
    List<ChangeRule.Freeze> freezes =
        Stream.concat(primary.freezes().stream(), own.freezes().stream())
            .filter(freeze -> freeze.untilMillis() > nowMillis)
            .distinct()
            .sorted(Comparator.comparingLong(ChangeRule.Freeze::fromMillis))
            .limit(ConfigLimits.FREEZES_MAX)
            .toList();
    var rule =
        new ChangeRule.Update(
            Math.max(own.approvals(), primary.approvals()),
            freezes,
            own.requiresCanary() || primary.requiresCanary());
    return update((standby, theirs) -> theirs, rule, DefaultRollout.setting(other))
        .applyTo(local.attributes());
  }

  /** Returns the namespace's attributes with only the other's approvals, freezes and rollout. */
  PSortedMap<String, String> withOtherGates() {
    return new NamespaceUpdate(
            null,
            Retention.Update.NONE,
            null,
            NamespaceQuota.Update.NONE,
            ChangeRule.of(other).asUpdate(),
            null,
            Objects.requireNonNullElse(DefaultRollout.setting(other), RolloutPlan.NONE))
        .applyTo(local.attributes());
  }

  /** Returns the changes that give the namespace these attributes, unless it has them. */
  List<Change> put(State state, String namespace, PSortedMap<String, String> attributes) {
    var by = new Publication("", "The region's role has changed");
    return attributes.equals(local.attributes())
        ? List.of()
        : Stream.concat(
                ChangeRule.recordEdit(state, namespace, attributes, by).stream(),
                Stream.of(new Change.SetAttributes(NamespaceNodes.path(namespace), attributes)))
            .toList();
  }

  private NamespaceUpdate update(
      LongBinaryOperator quota, ChangeRule.Update rule, @Nullable RolloutPlan rollout) {
    Retention own = Retention.of(local);
    Retention history = Retention.of(other);
    return new NamespaceUpdate(
        Namespaces.description(other),
        own.equals(history)
            ? Retention.Update.NONE
            : new Retention.Update(history.releasesMax(), history.days(), history.deletedDays()),
        changed(NamespaceNodes::instancesMax, Math::max), // A standby also stores copies.
        new NamespaceQuota.Update(
            changed(node -> NamespaceQuota.of(node).itemsMax(), quota),
            changed(node -> NamespaceQuota.of(node).bytesMax(), quota)),
        rule,
        NamespaceAttributes.hasAppNamedLayers(other),
        rollout);
  }

  /** Returns null for a setting that keeps its value, so that a default stays one. */
  private @Nullable Long changed(ToLongFunction<Node> setting, LongBinaryOperator choice) {
    long own = setting.applyAsLong(local);
    long chosen = choice.applyAsLong(own, setting.applyAsLong(other));
    return chosen == own ? null : chosen;
  }
}

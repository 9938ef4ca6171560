package dev.muster.config.rollout;

import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** The namespace setting {@code rollout}, stored as attributes of the namespace's node. */
public final class DefaultRollout {
  private static final String PREFIX = "rollout.";

  private DefaultRollout() {}

  /** Returns the canary for changes that name none, or null if they are published at once. */
  public static @Nullable RolloutPlan of(State state, String namespace) {
    RolloutPlan setting = setting(NamespaceNodes.find(state, namespace));
    return setting == null || !setting.hasSteps() ? null : setting;
  }

  /**
   * Returns the canary of a change that is no rollback, or null to publish it at once.
   *
   * @param requested null for the default, or {@link RolloutPlan#NONE} to decline it
   */
  public static @Nullable RolloutPlan resolve(
      State state, String namespace, @Nullable RolloutPlan requested) {
    return requested == null ? of(state, namespace) : requested.hasSteps() ? requested : null;
  }

  /** Returns a namespace's setting, which may have a bake time and no steps, or else null. */
  public static @Nullable RolloutPlan setting(@Nullable Node namespace) {
    return namespace == null ? null : read(namespace.attributes());
  }

  /** Returns the setting among a namespace's attributes, or null. */
  public static @Nullable RolloutPlan read(PSortedMap<String, String> attributes) {
    PSortedMap<String, String> own = TreePMap.empty();
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      if (attribute.getKey().startsWith(PREFIX)) {
        own = own.plus(attribute.getKey().substring(PREFIX.length()), attribute.getValue());
      }
    }
    return RolloutPlan.find(own);
  }

  /**
   * Adds the setting to a namespace's attributes.
   *
   * @param requested null keeps the one in {@code before}, and {@link RolloutPlan#NONE} removes it
   */
  public static PSortedMap<String, String> addTo(
      PSortedMap<String, String> attributes,
      @Nullable RolloutPlan requested,
      PSortedMap<String, String> before) {
    RolloutPlan plan = requested == null ? read(before) : requested;
    PSortedMap<String, String> all = attributes;
    if (plan != null && !plan.equals(RolloutPlan.NONE)) {
      for (Map.Entry<String, String> own : plan.addTo(TreePMap.empty()).entrySet()) {
        all = all.plus(PREFIX + own.getKey(), own.getValue());
      }
    }
    return all;
  }
}

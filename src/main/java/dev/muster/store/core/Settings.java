package dev.muster.store.core;

import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/** The replicated, cluster-wide settings that affect how commands are applied. */
public record Settings(PSortedSet<Feature> features, long dataBudgetBytes, Timeline timeline) {
  static final Settings DEFAULT = new Settings(TreePSet.empty(), Limits.DATA_BUDGET_BYTES_DEFAULT);

  public Settings(PSortedSet<Feature> features, long dataBudgetBytes) {
    this(features, dataBudgetBytes, Timeline.EMPTY);
  }

  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** Returns false until a cluster's first leader has started the {@link Timeline}. */
  public boolean hasTimeline() {
    return has(Feature.CLUSTER_CLOCK);
  }

  /** Returns false for the backup of a release that guessed the charsets of its items. */
  public boolean declaresCharsets() {
    return has(Feature.SAFE_DEFAULTS);
  }

  Settings with(Feature feature) {
    return new Settings(features.plus(feature), dataBudgetBytes, timeline);
  }

  Settings withDataBudget(long bytes) {
    return new Settings(features, bytes, timeline);
  }

  Settings with(Timeline newTimeline) {
    return new Settings(features, dataBudgetBytes, newTimeline);
  }
}

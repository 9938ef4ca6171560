package dev.muster.store.core;

import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/** The replicated, cluster-wide settings that affect how commands are applied. */
public record Settings(PSortedSet<Feature> features, long dataBudgetBytes) {
  static final Settings DEFAULT = new Settings(TreePSet.empty(), Limits.DATA_BUDGET_BYTES_DEFAULT);

  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  Settings with(Feature feature) {
    return new Settings(features.plus(feature), dataBudgetBytes);
  }

  Settings withDataBudget(long bytes) {
    return new Settings(features, bytes);
  }
}

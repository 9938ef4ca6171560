package dev.muster.store.replicated;

/** What the store does with a write for which the cluster has no space. */
public enum WhenFull {
  /**
   * Rejects the write. It is never delayed or repeated, so it keeps its order among other writes.
   */
  REJECT,
  /**
   * Evicts old releases first. Writes that add history use this, so that they cannot outrun
   * eviction.
   */
  EVICT
}

package dev.muster.client;

/** The consistency level of a read. */
public enum Consistency {
  /**
   * Reads the contacted server's local state. It is never older than anything this client has seen,
   * but may lag the leader by a few milliseconds.
   */
  LOCAL,
  /**
   * Reflects every write that was acknowledged before the read began. Requires a quorum and never
   * uses the cache.
   */
  LINEARIZABLE
}

package dev.muster.client;

/**
 * The result of an acknowledged write, which is durable on a majority of the servers.
 *
 * @param revision the revision that last modified the item, or that deleted it
 */
public record Written(Result result, long revision) {
  /** The effect of the write. */
  public enum Result {
    CREATED,
    REPLACED,
    /** The item already had this content, so no watch was notified. */
    UNCHANGED,
    DELETED
  }
}

package dev.muster.subscription;

/** One poll or stream of a client, from its arrival until it ends. Thread-safe. */
public interface Subscription {
  /** The subscription of a request that is not tracked. */
  Subscription NONE = () -> {};

  /** Records that a revision was sent to the client. */
  default void markSent(long revision) {}

  /** Records that the client's data is still current at a later revision. */
  default void markCurrent(long revision) {}

  /** Records that the request has ended, for any reason. Idempotent. */
  void close();
}

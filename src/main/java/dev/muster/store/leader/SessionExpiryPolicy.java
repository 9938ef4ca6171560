package dev.muster.store.leader;

import dev.muster.store.core.Session;

/**
 * Can postpone the expiry of a session that has missed its heartbeats. Methods are called under the
 * lock of {@link SessionExpiry}, so they must not block or call back into it.
 */
public interface SessionExpiryPolicy {
  /** Lets every session expire at its TTL. */
  SessionExpiryPolicy NONE = (session, sinceHeartbeatMillis) -> 0;

  /**
   * Returns how much longer to keep a session whose TTL has elapsed, or 0 to expire it now. Called
   * again when that time is over, and possibly earlier.
   *
   * @param sinceHeartbeatMillis the time since the last heartbeat, excluding time without a quorum
   */
  long extensionMillis(Session session, long sinceHeartbeatMillis);

  /** Provides the source of heartbeat times, before any other call in a term. */
  default void attach(SessionExpiry expiry) {}

  /** Reports a session's first heartbeat in this term, or its first since an extension. */
  default void onHeartbeat(long session) {}

  /** Reports that a session has ended. */
  default void onSessionEnded(long session) {}
}

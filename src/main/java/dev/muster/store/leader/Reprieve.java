package dev.muster.store.leader;

import dev.muster.store.core.Session;

/**
 * Can postpone the expiry of a session that has missed its heartbeats. Methods are called under the
 * lock of {@link SessionExpiry}, so they must not block or call back into it.
 */
public interface Reprieve {
  /** Lets every session expire at its TTL. */
  Reprieve NONE =
      new Reprieve() {
        @Override
        public long keepMillis(Session session, long silentMillis) {
          return 0;
        }

        @Override
        public void heard(long session) {}

        @Override
        public void gone(long session) {}
      };

  /**
   * Returns how much longer to keep a session whose TTL has elapsed, or 0 to expire it now. Called
   * again when that time is over, and possibly earlier.
   *
   * @param silentMillis the time since the last heartbeat, excluding time without a quorum
   */
  long keepMillis(Session session, long silentMillis);

  /** Reports a session's first heartbeat in this term, or its first since an extension. */
  void heard(long session);

  /** Reports that a session has ended. */
  void gone(long session);
}

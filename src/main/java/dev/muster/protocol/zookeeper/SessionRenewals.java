package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.ZnodeSessions;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import java.util.concurrent.CompletableFuture;

/**
 * Renews one connection's session. A client treats any response as proof that its session will last
 * for another two thirds of the timeout. Requests are therefore served only during the first third
 * after a renewal that the leader has recorded. Use it on the connection's event loop.
 */
final class SessionRenewals {
  /** Requests within this interval share a renewal. */
  private static final long INTERVAL_MILLIS = 200;

  private final ZnodeSessions sessions;
  private final ZnodeSession session;
  private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);
  private long sentAtMillis;
  private volatile long recordedAtMillis;

  /** Opening or resuming the session counts as its first renewal. */
  SessionRenewals(ZnodeSessions sessions, ZnodeSession session, long handshakeAtMillis) {
    this.sessions = sessions;
    this.session = session;
    this.sentAtMillis = handshakeAtMillis;
    this.recordedAtMillis = handshakeAtMillis;
  }

  /** Returns a recent renewal, which fails if the session has ended or no leader confirms it. */
  CompletableFuture<?> renew(long nowMillis) {
    if (nowMillis - sentAtMillis >= INTERVAL_MILLIS) {
      sentAtMillis = nowMillis;
      latest = sessions.renew(session).thenRun(() -> recordedAtMillis = nowMillis);
    }
    return latest;
  }

  /** Returns whether requests must wait for a renewal. */
  boolean isOverdue(long nowMillis) {
    return nowMillis - recordedAtMillis > session.timeoutMillis() / 3;
  }
}

package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.Call;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a session still has its lock. Heartbeats do not show that: they also succeed after a
 * forced release, and on a node that is cut off from the majority. Thread-safe.
 */
final class LockMonitor {
  private final Held lock;
  private final DefaultSession session;
  private final Timer timer;
  private final long ttlMillis;

  /** When the last successful check was sent. */
  private volatile long confirmedMillis;

  private volatile boolean isRevoked;

  LockMonitor(Held lock) {
    this.lock = lock;
    this.session = lock.session();
    this.timer = session.context().timer();
    this.ttlMillis = session.ttl().toMillis();
  }

  /** Checks now, and then repeatedly for as long as the lock is held. */
  CompletableFuture<?> check() {
    long sentMillis = timer.nowMillis();
    Call claim = session.withSecret(Call.linearizableGet(lock.claim().path(session.id())));
    return session
        .context()
        .calls()
        .tryEachServer(claim.inCluster(session.cluster()), ttlMillis / 4)
        .thenAccept(response -> {
          if (!response.isSuccess()) {
            isRevoked = true;
            throw MusterException.from(response, Outcome.NOT_DONE);
          }
          confirmedMillis = sentMillis;
        })
        .whenComplete((confirmed, failure) -> {
          if (lock.isHeld() && !isRevoked) {
            var unused = timer.after(sentMillis + ttlMillis / 8 - timer.nowMillis(), this::recheck);
          }
        });
  }

  private void recheck() {
    var unused = check();
  }

  boolean isValid() {
    long sinceMillis = timer.nowMillis() - Math.min(confirmedMillis, session.renewedMillis());
    return lock.isHeld() && !isRevoked && sinceMillis < ttlMillis * 2 / 3;
  }
}

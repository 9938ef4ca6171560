package dev.muster.client.internal.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the connections that an HTTP client has to one server, because the JDK does not show them.
 * A count that is too low only costs a probe, which then reuses a connection. Not thread-safe.
 */
final class Pool {
  /** Recent JDKs close a connection that has been idle for 30 s. */
  private static final long IDLE_MILLIS_MAX = 25_000;

  private final List<CompletableFuture<?>> attempts = new ArrayList<>();
  private int idle;
  private int busy;
  private long takenMillis;
  private long usedMillis;
  private long attemptedMillis;
  private long connectedMillis;
  private long handshakeMillis;

  boolean hasIdle(long nowMillis) {
    return idle > 0 && nowMillis - usedMillis < IDLE_MILLIS_MAX;
  }

  boolean isInUse() {
    return busy > 0;
  }

  /** Returns whether no request has started for so long that those in flight are slow. */
  boolean isStalled(long nowMillis) {
    return nowMillis - takenMillis >= Latency.SLOW_MILLIS;
  }

  /** Returns when the latest request began. */
  long takenMillis() {
    return takenMillis;
  }

  void take(long nowMillis) {
    takenMillis = nowMillis;
    idle = Math.max(0, idle - 1);
    busy++;
  }

  void release() {
    busy--;
  }

  void addIdle(long nowMillis) {
    idle = hasIdle(nowMillis) ? idle + 1 : 1;
    usedMillis = nowMillis;
  }

  void forgetIdle() {
    idle = 0;
  }

  /** Returns the number of connection attempts in progress. */
  int attempts() {
    return attempts.size();
  }

  /** Returns when the latest attempt began. */
  long attemptedMillis() {
    return attemptedMillis;
  }

  void addAttempt(CompletableFuture<?> attempt, long nowMillis) {
    attempts.add(attempt);
    attemptedMillis = nowMillis;
  }

  /** Removes an attempt that has ended. Returns false if it was abandoned before. */
  boolean removeAttempt(CompletableFuture<?> attempt) {
    return attempts.removeIf(each -> each == attempt);
  }

  /** Removes all attempts, and returns the action that closes their connections. */
  Runnable abandonAttempts() {
    List<CompletableFuture<?>> abandoned = List.copyOf(attempts);
    attempts.clear();
    return () -> abandoned.forEach(attempt -> attempt.cancel(true));
  }

  void onConnected(long startMillis, long nowMillis) {
    connectedMillis = nowMillis;
    handshakeMillis = nowMillis - startMillis;
    addIdle(nowMillis);
  }

  /**
   * Returns when a request that finds all connections busy may open another. After a handshake, the
   * pool does not grow for as long as the handshake took, so it stays small at a busy server.
   */
  long growthMillis(long waitingSinceMillis, long patienceMillis) {
    return Math.min(
        connectedMillis + handshakeMillis, impatientMillis(waitingSinceMillis, patienceMillis));
  }

  /** Returns when a request has waited long enough for a busy connection. */
  long impatientMillis(long waitingSinceMillis, long patienceMillis) {
    return Math.max(connectedMillis, waitingSinceMillis) + patienceMillis;
  }
}

package dev.muster.client;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The cluster that a client uses, and the newest revision that it has seen of each cluster. The
 * identity is empty until a response or a cache file names one. Thread-safe.
 */
final class CurrentCluster {
  /** Keeps a client from alternating rapidly while one address leads to two clusters. */
  static final long STAY_MILLIS_MIN = 5_000;

  private static final Logger LOG = new Log(CurrentCluster.class);

  private final Timer timer;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<String, Long> newestRevisions = new HashMap<>();
  private String identity = "";
  private long movedMillis;
  private boolean hasMoved;

  CurrentCluster(Timer timer) {
    this.timer = timer;
  }

  synchronized String identity() {
    return identity;
  }

  /** Returns the minimum revision for a read from a cluster. */
  synchronized long newestRevision(String cluster) {
    return newestRevisions.getOrDefault(cluster, 0L);
  }

  /** Records a revision from a response or from the cache. */
  synchronized void observe(String cluster, long revision) {
    newestRevisions.merge(cluster, Math.max(0, revision), Math::max);
    if (identity.isEmpty()) {
      identity = cluster;
    }
  }

  /** Runs the listener after each move to another cluster. It must not block. */
  void onMove(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Moves to another cluster, unless the client has just moved or has already left {@code from}.
   *
   * @return whether the client now uses {@code to}
   */
  boolean move(String from, String to) {
    synchronized (this) {
      if (!identity.equals(from) || hasMovedWithin(STAY_MILLIS_MIN)) {
        return identity.equals(to);
      }
      identity = to;
      hasMoved = true;
      movedMillis = timer.nowMillis();
    }
    LOG.log(Level.WARNING, "The servers now belong to another cluster, " + to + "; following it");
    listeners.forEach(Runnable::run);
    return true;
  }

  synchronized boolean hasMovedWithin(long millis) {
    return hasMoved && timer.nowMillis() - movedMillis < millis;
  }

  /**
   * Returns whether a poll must ignore a response and start over, because the poll's revisions or
   * the response belong to another cluster.
   */
  boolean invalidates(Call poll, ApiResponse response) {
    String bound = poll.cluster();
    return !response.cluster().equals(identity())
        || (bound != null && !bound.equals(response.cluster()));
  }
}

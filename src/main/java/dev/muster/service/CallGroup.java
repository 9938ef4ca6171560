package dev.muster.service;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls of one request that has several entries. Each entry is authorized and audited on its
 * own, but the request counts only once towards the rate limits of its caller and of each
 * namespace. Thread-safe.
 */
public final class CallGroup {
  /** The size of a result that a worker builds is known only afterwards, so these are counted. */
  private static final int SLOW_RESULTS_MAX = 4;

  private final Call request;
  private final Set<String> countedNamespaces = new HashSet<>(2);
  private final List<Runnable> waits = new ArrayList<>();
  private boolean hasEnded;
  private long resultBytes;
  private int slowResults;

  /** Creates a group whose first member is the request's own call. */
  public CallGroup(Call request) {
    this.request = request;
    request.join(this, false);
  }

  /** Returns a new call with the request's caller. */
  public Call newEntry() {
    return request.copy().join(this, true);
  }

  /** Ends the waits of all members as if they had timed out, including those that start later. */
  public void endWaits() {
    List<Runnable> ending;
    synchronized (this) {
      hasEnded = true;
      ending = List.copyOf(waits);
      waits.clear();
    }
    ending.forEach(Runnable::run);
  }

  /** Counts an entry's encoded result towards the size of the response. */
  public synchronized void addResult(long bytes) {
    resultBytes += bytes;
  }

  synchronized boolean admitsResult(boolean isSlow) {
    return resultBytes < RequestLimits.CONTENTS_BYTES_MAX
        && (!isSlow || ++slowResults <= SLOW_RESULTS_MAX);
  }

  /** Returns true once for each namespace. */
  synchronized boolean countsTowards(String namespace) {
    return countedNamespaces.add(namespace);
  }

  void whenWaitsEnd(Runnable callback) {
    synchronized (this) {
      if (!hasEnded) {
        waits.add(callback);
        return;
      }
    }
    callback.run();
  }
}

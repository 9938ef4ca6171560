package dev.muster.service;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  private final Map<Call, Runnable> waits = new LinkedHashMap<>();
  private final Set<Call> detached = new HashSet<>();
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
      ending = List.copyOf(waits.values());
      waits.clear();
    }
    ending.forEach(Runnable::run);
  }

  /** Counts an entry's encoded result towards the size of the response. */
  public synchronized void addResult(long bytes) {
    resultBytes += bytes;
  }

  /**
   * Lets an entry wait beyond its request. It then fails instead of building a result, so that
   * nothing counts as delivered. Returns false unless the entry is waiting.
   */
  public synchronized boolean detach(Call entry) {
    return waits.remove(entry) != null && detached.add(entry);
  }

  synchronized boolean admitsResult(Call entry, boolean isSlow) {
    waits.remove(entry);
    return !detached.contains(entry)
        && resultBytes < RequestLimits.CONTENTS_BYTES_MAX
        && (!isSlow || ++slowResults <= SLOW_RESULTS_MAX);
  }

  /** Returns true once for each namespace. */
  synchronized boolean countsTowards(String namespace) {
    return countedNamespaces.add(namespace);
  }

  void whenWaitsEnd(Call member, Runnable callback) {
    synchronized (this) {
      if (!hasEnded) {
        waits.put(member, callback);
        return;
      }
    }
    callback.run();
  }
}

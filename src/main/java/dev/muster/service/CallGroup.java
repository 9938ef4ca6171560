package dev.muster.service;

import java.util.ArrayList;
import java.util.List;

/**
 * The calls of one request that has several entries. Each entry is authorized and audited on its
 * own, but only the request counts towards the rate limits. Thread-safe.
 */
public final class CallGroup {
  private final Call request;
  private final List<Runnable> waits = new ArrayList<>();
  private boolean hasEnded;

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

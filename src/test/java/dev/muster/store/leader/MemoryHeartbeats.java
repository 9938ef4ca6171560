package dev.muster.store.leader;

import dev.muster.store.core.Session;
import dev.muster.store.replicated.UnavailableException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records renewals and never expires a session. */
public final class MemoryHeartbeats implements Heartbeats {
  private final List<Long> renewed = new CopyOnWriteArrayList<>();
  private volatile boolean partitioned;
  private final Runnable catchUp;

  public MemoryHeartbeats() {
    this(() -> {});
  }

  /**
   * Creates heartbeats that run {@code catchUp} on each renewal, as the relay syncs a lagging node.
   */
  public MemoryHeartbeats(Runnable catchUp) {
    this.catchUp = catchUp;
  }

  @Override
  public CompletableFuture<Void> renew(Session session) {
    if (partitioned) {
      return CompletableFuture.failedFuture(
          new UnavailableException(UnavailableException.Outcome.NOT_DONE, "No leader."));
    }
    renewed.add(session.id());
    catchUp.run();
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public OptionalLong millisLeft(long sessionId) {
    return OptionalLong.empty();
  }

  /** Makes renewals fail, or succeed again. */
  public void partition(boolean on) {
    partitioned = on;
  }

  /** Returns the renewed sessions in order. */
  public List<Long> renewed() {
    return List.copyOf(renewed);
  }
}

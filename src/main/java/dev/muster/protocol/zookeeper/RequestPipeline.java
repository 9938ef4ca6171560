package dev.muster.protocol.zookeeper;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one client's responses in request order. Writes are pipelined, but never overtake a
 * barrier: a request that reads the latest state, and would otherwise see later writes. Everything
 * except {@link Slot#complete} runs on the connection's event loop.
 */
final class RequestPipeline {
  private final Runnable wake;
  private final ServerStats stats;

  /** Requests that are in flight or waiting to respond. */
  private final Deque<Slot> active = new ArrayDeque<>();

  /** Requests held back by a barrier. */
  private final Deque<Slot> blocked = new ArrayDeque<>();

  private int activeBarriers;

  private int activeAsyncRequests;

  /**
   * Creates a pipeline.
   *
   * @param wake schedules {@link #sendCompleted}; must be thread-safe
   */
  RequestPipeline(Runnable wake, ServerStats stats) {
    this.wake = wake;
    this.stats = stats;
  }

  /** A request's position in the response order. */
  final class Slot {
    private final long startNanos = System.nanoTime();
    private final @Nullable Consumer<Slot> request;
    private final boolean isBarrier;
    private volatile @Nullable Runnable respond;

    private Slot(boolean isBarrier, @Nullable Consumer<Slot> request, @Nullable Runnable respond) {
      this.isBarrier = isBarrier;
      this.request = request;
      this.respond = respond;
    }

    /** Sets the response, which is sent after all earlier ones. Thread-safe. */
    void complete(Runnable sendResponse) {
      respond = sendResponse;
      wake.run();
    }
  }

  /** Queues a read of the latest state, which is a barrier to later writes. */
  void read(Runnable respond) {
    read(true, respond);
  }

  /**
   * Queues a read that later writes may overtake, because it can use an earlier snapshot. See
   * {@link #hasLaterWritesInFlight}.
   */
  void readWithoutBarrier(Runnable respond) {
    read(false, respond);
  }

  private void read(boolean isBarrier, Runnable respond) {
    if (active.isEmpty()) {
      long startNanos = System.nanoTime();
      respond.run();
      stats.reads.record(System.nanoTime() - startNanos);
    } else {
      add(new Slot(isBarrier, null, respond));
    }
  }

  /** Returns whether writes that follow the current request are already in flight. */
  boolean hasLaterWritesInFlight() {
    return activeAsyncRequests > 0;
  }

  /** Queues an asynchronous request, such as a write, which must call {@link Slot#complete}. */
  void write(Consumer<Slot> request) {
    add(new Slot(false, request, null));
  }

  /** Like {@link #write}, but a barrier: the response must not reflect later writes. */
  void sync(Consumer<Slot> request) {
    add(new Slot(true, request, null));
  }

  private void add(Slot slot) {
    stats.outstanding.increment();
    if (blocked.isEmpty() && canActivate(slot)) {
      activate(slot);
    } else {
      blocked.add(slot);
    }
  }

  private boolean canActivate(Slot slot) {
    return activeBarriers == 0 || slot.isBarrier || slot.request == null;
  }

  private void activate(Slot slot) {
    active.add(slot);
    activeBarriers += slot.isBarrier ? 1 : 0;
    if (slot.request != null) {
      activeAsyncRequests++;
      slot.request.accept(slot);
    }
  }

  /** Sends completed responses while there is capacity, and starts the requests they blocked. */
  void sendCompleted(BooleanSupplier hasCapacity) {
    for (Slot first = active.peek();
        first != null && hasCapacity.getAsBoolean();
        first = active.peek()) {
      Runnable respond = first.respond;
      if (respond == null) {
        return;
      }
      active.remove();
      activeAsyncRequests -= first.request == null ? 0 : 1;
      stats.outstanding.decrement();
      respond.run();
      boolean isWrite = first.request != null && !first.isBarrier;
      (isWrite ? stats.updates : stats.reads).record(System.nanoTime() - first.startNanos);
      activeBarriers -= first.isBarrier ? 1 : 0;
      while (!blocked.isEmpty() && canActivate(blocked.peek())) {
        activate(blocked.remove());
      }
    }
  }

  /** Drops all pending requests after a disconnect. */
  void clear() {
    stats.outstanding.add(-size());
    active.clear();
    blocked.clear();
  }

  /** Returns whether {@link #sendCompleted} has a response to send. */
  boolean isReady() {
    Slot first = active.peek();
    return first != null && first.respond != null;
  }

  boolean isIdle() {
    return active.isEmpty() && blocked.isEmpty();
  }

  int size() {
    return active.size() + blocked.size();
  }
}

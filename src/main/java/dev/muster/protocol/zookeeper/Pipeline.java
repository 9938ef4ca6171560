package dev.muster.protocol.zookeeper;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one client's responses in request order. Writes are pipelined, but never overtake a
 * barrier: a request that reads the latest state, and would otherwise see later writes. Everything
 * except {@link Turn#ready} runs on the connection's event loop.
 */
final class Pipeline {
  private final Runnable wake;
  private final ServerStats stats;

  /** Requests that are in flight or waiting to respond. */
  private final Deque<Turn> turns = new ArrayDeque<>();

  /** Requests held back by a barrier. */
  private final Deque<Turn> later = new ArrayDeque<>();

  /** The number of barriers in {@link #turns}. */
  private int barriers;

  /** The number of asynchronous requests in {@link #turns}. */
  private int started;

  /**
   * Creates a pipeline.
   *
   * @param wake schedules {@link #proceed}; must be thread-safe
   */
  Pipeline(Runnable wake, ServerStats stats) {
    this.wake = wake;
    this.stats = stats;
  }

  /** Starts an asynchronous request, and calls {@link Turn#ready} when it completes. */
  interface Start {
    void begin(Turn turn);
  }

  /** A request's position in the response order. */
  final class Turn {
    private final long sinceNanos = System.nanoTime();
    private final @Nullable Start start;
    private volatile @Nullable Runnable answer;

    private final boolean isBarrier;

    private Turn(boolean isBarrier, @Nullable Start start, @Nullable Runnable answer) {
      this.isBarrier = isBarrier;
      this.start = start;
      this.answer = answer;
    }

    /** Sets the response, which is sent after all earlier ones. Thread-safe. */
    void ready(Runnable newAnswer) {
      answer = newAnswer;
      wake.run();
    }
  }

  /** Queues a read of the latest state, which is a barrier to later writes. */
  void read(Runnable answer) {
    read(true, answer);
  }

  /**
   * Queues a read that later writes may overtake, because it can use an earlier snapshot. See
   * {@link #isOvertaken}.
   */
  void readAside(Runnable answer) {
    read(false, answer);
  }

  private void read(boolean isBarrier, Runnable answer) {
    if (turns.isEmpty()) {
      long sinceNanos = System.nanoTime();
      answer.run();
      stats.reads.record(System.nanoTime() - sinceNanos);
    } else {
      add(new Turn(isBarrier, null, answer));
    }
  }

  /** Returns whether writes that follow the current request are already in flight. */
  boolean isOvertaken() {
    return started > 0;
  }

  /** Queues an asynchronous request, such as a write. */
  void write(Start start) {
    add(new Turn(false, start, null));
  }

  /** Like {@link #write}, but a barrier: the response must not reflect later writes. */
  void sync(Start start) {
    add(new Turn(true, start, null));
  }

  private void add(Turn turn) {
    stats.outstanding(1);
    if (later.isEmpty() && mayEnter(turn)) {
      enter(turn);
    } else {
      later.add(turn);
    }
  }

  private boolean mayEnter(Turn turn) {
    return barriers == 0 || turn.isBarrier || turn.start == null;
  }

  private void enter(Turn turn) {
    turns.add(turn);
    barriers += turn.isBarrier ? 1 : 0;
    if (turn.start != null) {
      started++;
      turn.start.begin(turn);
    }
  }

  /** Sends completed responses while there is capacity, and starts the requests they blocked. */
  void proceed(BooleanSupplier hasRoom) {
    for (Turn first = turns.peek(); first != null && hasRoom.getAsBoolean(); first = turns.peek()) {
      Runnable answer = first.answer;
      if (answer == null) {
        return;
      }
      turns.remove();
      started -= first.start == null ? 0 : 1;
      stats.outstanding(-1);
      answer.run();
      boolean isWrite = first.start != null && !first.isBarrier;
      (isWrite ? stats.updates : stats.reads).record(System.nanoTime() - first.sinceNanos);
      barriers -= first.isBarrier ? 1 : 0;
      while (!later.isEmpty() && mayEnter(later.peek())) {
        enter(later.remove());
      }
    }
  }

  /** Drops all pending requests after a disconnect. */
  void abandon() {
    stats.outstanding(-size());
    turns.clear();
    later.clear();
  }

  /** Returns whether {@link #proceed} has a response to send. */
  boolean isReady() {
    Turn first = turns.peek();
    return first != null && first.answer != null;
  }

  boolean isIdle() {
    return turns.isEmpty() && later.isEmpty();
  }

  int size() {
    return turns.size() + later.size();
  }
}

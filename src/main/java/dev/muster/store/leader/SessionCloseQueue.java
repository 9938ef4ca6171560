package dev.muster.store.leader;

import dev.muster.store.core.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Queues expired sessions and splits them into small commands. Every node deletes their ephemeral
 * nodes in log order, so a mass expiry would otherwise delay other writes. Guarded by the lock of
 * {@link SessionExpiry}.
 *
 * @param <S> the caller's representation of a session
 */
final class SessionCloseQueue<S> {
  /** The ephemeral nodes that one command may delete, unless a single session owns more. */
  static final int EPHEMERALS_PER_COMMAND_MAX = 32;

  static final int SESSIONS_PER_COMMAND_MAX = Math.min(32, Limits.SESSIONS_PER_CLOSE_MAX);

  /** Two commands in flight let one replicate while the other is being fsynced. */
  static final int IN_FLIGHT_MAX = 2;

  /**
   * Limits the queue, and so the work per tick. Counts ephemeral nodes, but at least 1 per session.
   */
  static final int QUEUED_WEIGHT_MAX = 1_024;

  private record Waiting<S>(S session, int owned) {}

  private final Deque<Waiting<S>> waiting = new ArrayDeque<>();
  private int waitingWeight;
  private int inFlight;

  void clear() {
    waiting.clear();
    waitingWeight = 0;
    inFlight = 0;
  }

  boolean isFull() {
    return waitingWeight >= QUEUED_WEIGHT_MAX;
  }

  void add(S session, int ephemeralCount) {
    waiting.add(new Waiting<>(session, ephemeralCount));
    waitingWeight += weight(ephemeralCount);
  }

  private static int weight(int ephemeralCount) {
    return Math.max(1, ephemeralCount);
  }

  /** Removes and returns the next command's sessions. Empty if too many commands are in flight. */
  List<S> nextBatch() {
    List<S> batch = new ArrayList<>();
    int ephemerals = 0;
    while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty()) {
      Waiting<S> first = waiting.peek();
      if (!batch.isEmpty()
          && (batch.size() >= SESSIONS_PER_COMMAND_MAX
              || ephemerals + first.owned > EPHEMERALS_PER_COMMAND_MAX)) {
        break;
      }
      waiting.remove();
      waitingWeight -= weight(first.owned);
      batch.add(first.session);
      ephemerals += first.owned;
    }
    return batch;
  }

  void markSent() {
    inFlight++;
  }

  /** Records that a command succeeded, was rejected or timed out. */
  void markCompleted() {
    inFlight--;
  }
}

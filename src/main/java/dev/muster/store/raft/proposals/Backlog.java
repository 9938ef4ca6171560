package dev.muster.store.raft.proposals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Queues the proposals that have not been sent yet. Guarded by the lock of {@link Proposals}. */
final class Backlog {
  static final int WAITING_MAX = 50_000;

  private final Deque<Pending> queue = new ArrayDeque<>();

  /** Returns false if the queue is full. */
  boolean add(Pending pending) {
    if (queue.size() >= WAITING_MAX) {
      return false;
    }
    queue.addLast(pending);
    return true;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  int size() {
    return queue.size();
  }

  /** Returns the oldest proposals, with up to this many commands, without removing them. */
  List<Pending> first(int commandsMax) {
    List<Pending> first = new ArrayList<>(Math.min(queue.size(), commandsMax));
    int commands = 0;
    for (Pending pending : queue) {
      if (commands == commandsMax) {
        break;
      }
      if (pending.command != null) {
        commands++;
      }
      first.add(pending);
    }
    return first;
  }

  /** Removes a prefix of the result of {@link #first}, or returns false if any of it expired. */
  boolean take(List<Pending> shown, int count) {
    // The oldest proposal expires first, so if it is still queued, all are.
    if (queue.peekFirst() != shown.get(0)) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      queue.removeFirst();
    }
    return true;
  }

  /** Removes and returns the proposals that have timed out. */
  List<Pending> giveUp(long nowNanos, long timeoutNanos) {
    List<Pending> givenUp = new ArrayList<>();
    while (!queue.isEmpty() && queue.getFirst().waitsLonger(nowNanos, timeoutNanos)) {
      givenUp.add(queue.removeFirst());
    }
    return givenUp;
  }

  List<Pending> clear() {
    List<Pending> all = List.copyOf(queue);
    queue.clear();
    return all;
  }
}

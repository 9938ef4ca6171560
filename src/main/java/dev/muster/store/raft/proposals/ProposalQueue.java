package dev.muster.store.raft.proposals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Queues the proposals that have not been sent yet. Guarded by the lock of {@link Proposals}. */
final class ProposalQueue {
  static final int SIZE_MAX = 50_000;

  private final Deque<PendingProposal> queue = new ArrayDeque<>();

  /** Returns false if the queue is full. */
  boolean add(PendingProposal pending) {
    if (queue.size() >= SIZE_MAX) {
      return false;
    }
    queue.addLast(pending);
    return true;
  }

  /** Puts back proposals that were sent but not applied, except those that have timed out. */
  void addFirst(List<PendingProposal> oldestFirst) {
    for (int i = oldestFirst.size() - 1; i >= 0; i--) {
      if (!oldestFirst.get(i).expired) {
        queue.addFirst(oldestFirst.get(i));
      }
    }
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  int size() {
    return queue.size();
  }

  /** Returns the oldest proposals, with up to this many commands, without removing them. */
  List<PendingProposal> peek(int commandsMax) {
    List<PendingProposal> oldest = new ArrayList<>(Math.min(queue.size(), commandsMax));
    int commands = 0;
    for (PendingProposal pending : queue) {
      if (commands == commandsMax) {
        break;
      }
      if (pending.command != null) {
        commands++;
      }
      oldest.add(pending);
    }
    return oldest;
  }

  /** Removes a prefix of the result of {@link #peek}, or returns false if any of it expired. */
  boolean removePeeked(List<PendingProposal> peeked, int count) {
    // The oldest proposal expires first, so if it is still queued, all are.
    if (queue.peekFirst() != peeked.get(0)) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      queue.removeFirst();
    }
    return true;
  }

  List<PendingProposal> removeExpired(long nowNanos, long timeoutNanos) {
    List<PendingProposal> expired = new ArrayList<>();
    while (!queue.isEmpty() && queue.getFirst().isOlderThan(nowNanos, timeoutNanos)) {
      expired.add(queue.removeFirst());
    }
    return expired;
  }

  List<PendingProposal> drain() {
    List<PendingProposal> all = List.copyOf(queue);
    queue.clear();
    return all;
  }
}

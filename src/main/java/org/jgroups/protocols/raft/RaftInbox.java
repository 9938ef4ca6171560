package org.jgroups.protocols.raft;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The Raft thread's FIFO queue. Any thread can add without blocking. Proposals are bounded by count
 * and size, and messages by count. Tasks are limited by the components that post them.
 */
@NullMarked
final class RaftInbox {
  static final int PROPOSALS_MAX = 1024;

  static final long PROPOSAL_BYTES_MAX = 64L << 20;

  /** Further messages are dropped, which Raft treats like network loss. */
  static final int MESSAGES_MAX = 10_000;

  private static final int BATCH_MAX = 1024;

  sealed interface Request {}

  record Proposal(LogEntry entry) implements Request {}

  record Received(Message message, RaftHeader header) implements Request {}

  record Task(Runnable action) implements Request {}

  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
  private final AtomicInteger proposals = new AtomicInteger();
  private final AtomicLong proposalBytes = new AtomicLong();
  private final AtomicInteger messages = new AtomicInteger();

  /** Returns false if too many proposals are queued. */
  boolean propose(LogEntry entry) {
    int count = proposals.incrementAndGet();
    long bytes = proposalBytes.addAndGet(entry.length());
    if (count > PROPOSALS_MAX || bytes > PROPOSAL_BYTES_MAX) {
      release(entry);
      return false;
    }
    return requests.add(new Proposal(entry));
  }

  void receive(Message message, RaftHeader header) {
    if (messages.incrementAndGet() > MESSAGES_MAX) {
      messages.decrementAndGet();
    } else {
      requests.add(new Received(message, header));
    }
  }

  void post(Runnable action) {
    requests.add(new Task(action));
  }

  /** Waits for one request, then also takes those queued behind it. */
  void take(List<Request> into, long waitNanos) throws InterruptedException {
    Request first = requests.poll(waitNanos, TimeUnit.NANOSECONDS);
    if (first != null) {
      into.add(first);
      requests.drainTo(into, BATCH_MAX);
      into.forEach(this::onRemoved);
    }
  }

  @Nullable Request poll() {
    Request next = requests.poll();
    if (next != null) {
      onRemoved(next);
    }
    return next;
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  void clear() {
    while (poll() != null) {
      // Polling releases each request's share of the limits.
    }
  }

  private void onRemoved(Request request) {
    if (request instanceof Proposal proposal) {
      release(proposal.entry);
    } else if (request instanceof Received) {
      messages.decrementAndGet();
    }
  }

  private void release(LogEntry entry) {
    proposals.decrementAndGet();
    proposalBytes.addAndGet(-entry.length());
  }
}

package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.NoSpaceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The Raft thread's loop. Each iteration drains the inbox, appends all proposals with one fsync,
 * runs the timers and publishes the status.
 *
 * <p>On a slow disk an iteration can take seconds. The loop then sends signs of life between the
 * fsyncs, and does not count the time in which it read no messages against the other members.
 */
@NullMarked
final class RaftLoop {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final GuardedRaft raft;
  private final RaftInbox inbox;
  private final MessageDispatcher dispatcher;
  private final StatusReporter reporter;

  private final List<LogEntry> proposed = new ArrayList<>();
  private long nextTickNanos;
  private long nextKeepAliveNanos;

  /** All messages that arrived before this time have been handled. */
  private long handledUntilNanos;

  /** The thread that is running an iteration. */
  private volatile @Nullable Thread running;

  private @Nullable HandOver handOver;

  RaftLoop(
      GuardedRaft raft, RaftInbox inbox, MessageDispatcher dispatcher, StatusReporter reporter) {
    this.raft = raft;
    this.inbox = inbox;
    this.dispatcher = dispatcher;
    this.reporter = reporter;
  }

  void start() {
    inbox.clear();
    nextTickNanos = raft.nanoTime();
    nextKeepAliveNanos = nextTickNanos;
    handledUntilNanos = nextTickNanos;
  }

  long nanosUntilTick() {
    return nextTickNanos - raft.nanoTime();
  }

  /** Runs one iteration, after waiting up to this long for a request. */
  void runIteration(long waitNanos) throws InterruptedException {
    List<RaftInbox.Request> batch = new ArrayList<>();
    inbox.take(batch, waitNanos);
    long takenNanos = raft.nanoTime();
    running = Thread.currentThread();
    try {
      AppendMerger.merge(batch).forEach(this::handle);
      handledUntilNanos = takenNanos;
      finishIteration();
    } finally {
      running = null;
    }
  }

  /** Implements {@link GuardedRaft#hasPassed}. */
  boolean hasPassed(long deadlineNanos) {
    return handledUntilNanos - deadlineNanos >= 0;
  }

  /**
   * Sends pings and heartbeats if the running iteration has held up the timers. It is called in the
   * middle of a write, so it must not use the log. On other threads it does nothing: their progress
   * must not hide a hung Raft thread.
   */
  void keepAlive() {
    long now = raft.nanoTime();
    if (running == Thread.currentThread() && now - nextKeepAliveNanos >= 0) {
      nextKeepAliveNanos = now + GuardedLeader.HEARTBEAT_NANOS;
      raft.liveMembers.pingIfDue(now);
      if (raft.impl() instanceof GuardedLeader leader) {
        leader.keepAlive(now);
      }
    }
  }

  private void handle(RaftInbox.Request request) {
    if (request instanceof RaftInbox.Proposal proposal) {
      if (proposal.entry().term() == raft.currentTerm() && raft.impl() instanceof GuardedLeader) {
        proposed.add(proposal.entry());
      }
    } else if (request instanceof RaftInbox.Task task) {
      task.action().run();
    } else if (request instanceof RaftInbox.Received received) {
      dispatcher.receive(received.message(), received.header());
    }
  }

  private void finishIteration() {
    try {
      raft.reconfiguration.advance(raft.nanoTime());
      proposed.removeIf(entry -> entry.term() != raft.currentTerm()); // The term may have changed.
      if (raft.impl() instanceof GuardedLeader leader && !proposed.isEmpty()) {
        leader.append(List.copyOf(proposed));
      }
    } catch (NoSpaceException e) {
      raft.onDiskFull(e);
    }
    proposed.clear();
    long now = raft.nanoTime();
    if (now - nextTickNanos >= 0) {
      nextTickNanos = now + TICK_NANOS;
      nextKeepAliveNanos = now + GuardedLeader.HEARTBEAT_NANOS;
      tick(now);
    }
    if (raft.impl() instanceof GuardedLeader leader) {
      leader.flush();
      raft.recovery.onCommitAsLeader();
    }
    if (handOver != null && handOver.isFinished(raft.impl(), now)) {
      HandOver finished = handOver;
      handOver = null;
      boolean done = finished.hasSucceeded(raft.impl());
      raft.liveMembers.leave();
      raft.setLeader(null);
      finished.future().complete(done);
    }
    raft.recordProgress();
    reporter.report();
  }

  private void tick(long now) {
    reporter.tick();
    try {
      raft.liveMembers.tick(now);
      raft.election.advance(now);
      raft.election.tick(now);
      if (raft.impl() instanceof GuardedLeader leader) {
        leader.tick(now);
      }
    } catch (NoSpaceException e) {
      raft.onDiskFull(e);
    }
    raft.snapshots().tick(now);
  }

  /** Implements {@link GuardedRaft#handOver}. Thread-safe. */
  CompletableFuture<Boolean> handOver(Duration timeout) {
    CompletableFuture<Boolean> future = new CompletableFuture<>();
    HandOver request = new HandOver(future, raft.nanoTime() + timeout.toNanos());
    raft.post(() -> handOver = request);
    return future.completeOnTimeout(false, 2 * timeout.toMillis() + 100, TimeUnit.MILLISECONDS);
  }

  private record HandOver(CompletableFuture<Boolean> future, long deadlineNanos) {
    boolean hasSucceeded(RaftImpl role) {
      return !(role instanceof GuardedLeader leader) || leader.canLeave();
    }

    boolean isFinished(RaftImpl role, long now) {
      return hasSucceeded(role) || now - deadlineNanos > 0;
    }
  }
}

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
 */
@NullMarked
final class RaftLoop {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final GuardedRaft raft;
  private final RaftInbox inbox;
  private final MessageDispatcher dispatcher;
  private final StatusReporter reporter;
  private final List<RaftInbox.Request> batch = new ArrayList<>();
  private final List<LogEntry> proposed = new ArrayList<>();
  private long nextTickNanos;
  private boolean draining;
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
  }

  void runIteration() throws InterruptedException {
    inbox.take(batch, Math.max(1, nextTickNanos - raft.nanoTime()));
    for (RaftInbox.Request request : batch) {
      handle(request);
    }
    batch.clear();
    finishIteration();
  }

  /** Drains the inbox on the caller's thread, for simulations. */
  void runNow() {
    if (draining) {
      return;
    }
    draining = true;
    try {
      for (RaftInbox.Request next = inbox.poll(); next != null && !raft.isHalted(); ) {
        handle(next);
        finishIteration();
        next = inbox.poll();
      }
    } finally {
      draining = false;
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
    long now = raft.nanoTime();
    try {
      raft.reconfiguration.advance(now);
      proposed.removeIf(entry -> entry.term() != raft.currentTerm()); // The term may have changed.
      if (raft.impl() instanceof GuardedLeader leader && !proposed.isEmpty()) {
        leader.append(List.copyOf(proposed));
      }
    } catch (NoSpaceException e) {
      raft.onDiskFull(e);
    }
    proposed.clear();
    if (now - nextTickNanos >= 0) {
      nextTickNanos = now + TICK_NANOS;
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

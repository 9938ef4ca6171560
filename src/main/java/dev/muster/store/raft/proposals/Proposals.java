package dev.muster.store.raft.proposals;

import static dev.muster.store.replicated.UnavailableException.Outcome.NOT_DONE;
import static dev.muster.store.replicated.UnavailableException.Outcome.UNKNOWN;

import dev.muster.concurrent.Threads;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import dev.muster.store.replicated.StoreListener;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Batches this node's commands into entries, sends them to the leader and completes them once they
 * are applied locally. Entries are resent after a leader change or a timeout. That is safe because
 * the state applies each (incarnation, sequence) once and in order.
 *
 * <p>There is no batching timer. The sender thread takes all queued commands whenever fewer than
 * {@link Limits#ENTRIES_IN_FLIGHT_MAX} entries are in flight.
 *
 * <p>One lock guards the queue and the in-flight entries. Encoding, sending and callbacks run
 * outside it.
 */
public final class Proposals implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(Proposals.class);

  /** The delay before a resend when there is no leader or its queue is full. */
  private static final Duration RETRY_AFTER = Duration.ofMillis(20);

  public interface LeaderTransport {
    /** Returns whether this node knows a leader. Must not block. */
    boolean hasLeader();

    /** Sends an entry to the leader, and may block. Returns false if nothing was sent. */
    boolean send(byte[] entry);
  }

  private final String proposer;
  private final LeaderTransport transport;
  private final long timeoutNanos;
  private final StoreListener listener;
  private final ProposalCompleter completer;
  private final Batcher batcher;
  private final Halt halt;
  private final Thread sender;

  private final Object lock = new Object();

  private final ProposalQueue queue = new ProposalQueue();
  private final InFlightEntries inFlight;
  private boolean closed;

  /**
   * Creates an instance that sends nothing until {@link #start}.
   *
   * @param incarnation higher than in any earlier run of this node
   * @param timeout how long a command may wait before it fails as unavailable
   * @param halt called if the sender thread fails, since every command would then hang
   */
  public Proposals(
      String proposer,
      long incarnation,
      LeaderTransport transport,
      LongSupplier clockMillis,
      Executor completions,
      Duration timeout,
      StoreListener listener,
      Halt halt) {
    this.proposer = proposer;
    this.transport = transport;
    this.timeoutNanos = timeout.toNanos();
    this.listener = listener;
    this.completer = new ProposalCompleter(completions, listener);
    this.batcher = new Batcher(proposer, clockMillis);
    this.inFlight = new InFlightEntries(proposer, incarnation);
    this.halt = halt;
    this.sender = Threads.create("muster-proposals", this::sendLoop);
  }

  public void start() {
    sender.start();
  }

  /** Queues a command. The future completes once this node has applied it. */
  public CompletableFuture<Applied> submit(Command command) {
    Limits.check(command);
    return enqueue(new PendingProposal(command, System.nanoTime()));
  }

  /** Completes once this node has applied an entry that was proposed after this call. */
  public CompletableFuture<Void> barrier() {
    return enqueue(new PendingProposal(null, System.nanoTime())).thenAccept(unusedResult -> {});
  }

  private CompletableFuture<Applied> enqueue(PendingProposal pending) {
    @Nullable String rejection = null;
    synchronized (lock) {
      if (closed) {
        rejection = "This node is shutting down.";
      } else if (!queue.add(pending)) {
        rejection =
            "This node is overloaded: " + ProposalQueue.SIZE_MAX + " commands are already queued.";
      } else if (queue.size() == 1 && !inFlight.isFull()) {
        lock.notifyAll(); // Otherwise the sender is awake, or has to wait for an entry anyway.
      }
    }
    if (rejection != null) {
      completer.failUnavailable(List.of(pending), NOT_DONE, rejection);
    }
    return pending.result;
  }

  private void sendLoop() {
    try {
      while (true) {
        List<ProposalBatch> toSend = awaitWork();
        if (toSend.isEmpty()) {
          return;
        }
        for (ProposalBatch batch : toSend) {
          if (!send(batch)) {
            resendAfter(RETRY_AFTER);
            break;
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Throwable t) {
      halt.halt(Halt.Reason.BUG, "The proposal thread failed: " + t, t);
    }
  }

  private boolean send(ProposalBatch batch) {
    try {
      return transport.send(batch.entry);
    } catch (RuntimeException e) {
      LOG.warn("Failed to forward an entry to the leader; retrying", e);
      return false;
    }
  }

  /** Waits for the next batches to send. Returns an empty list after closing. */
  private List<ProposalBatch> awaitWork() throws InterruptedException {
    while (true) {
      List<PendingProposal> queued;
      ProposalBatch.EntryId id;
      synchronized (lock) {
        if (closed) {
          return List.of();
        }
        if (inFlight.isResendScheduled()) {
          long now = System.nanoTime();
          long pauseNanos = inFlight.nanosUntilResend(now);
          if (pauseNanos <= 0) {
            return inFlight.startResend(now);
          }
          TimeUnit.NANOSECONDS.timedWait(lock, pauseNanos);
          continue;
        }
        if (queue.isEmpty() || inFlight.isFull()) {
          lock.wait();
          continue;
        }
        if (!transport.hasLeader()) {
          // Commands that time out in the queue are known not to have been applied.
          TimeUnit.NANOSECONDS.timedWait(lock, RETRY_AFTER.toNanos());
          continue;
        }
        queued = queue.peek(Limits.ENTRY_COMMANDS_MAX);
        id = inFlight.nextId();
      }
      Batcher.Encoded encoded = batcher.encode(id, queued);
      if (markInFlight(id, queued, encoded) && encoded.batch() != null) {
        return List.of(encoded.batch());
      }
    }
  }

  /**
   * Moves encoded proposals from the queue to the in-flight entries. Returns false if one expired
   * or the incarnation changed during encoding, in which case the caller encodes again.
   */
  private boolean markInFlight(
      ProposalBatch.EntryId id, List<PendingProposal> queued, Batcher.Encoded encoded) {
    ProposalBatch batch = encoded.batch();
    synchronized (lock) {
      if (closed
          || !inFlight.nextId().equals(id)
          || !queue.removePeeked(queued, encoded.consumed())) {
        return false;
      }
      if (batch != null) {
        inFlight.add(batch, System.nanoTime());
      }
    }
    completer.failUnencodable(encoded.unencodable());
    if (batch != null) {
      listener.onBatch(batch.commandCount, batch.entry.length);
    }
    return true;
  }

  /** Completes an entry's proposals. Called on the Raft thread after the state is published. */
  public void onApplied(Entry entry, ApplyResult result) {
    if (!entry.proposer().equals(proposer)) {
      return;
    }
    ProposalBatch done = null;
    List<PendingProposal> abandoned = List.of();
    synchronized (lock) {
      if (entry.incarnation() != inFlight.nextId().incarnation()) {
        return;
      }
      if (inFlight.isIncarnationObsolete(entry, result)) {
        List<PendingProposal> unfinished = inFlight.startNewIncarnation(result.state());
        if (result.verdict() == Proposer.Verdict.STALE) {
          queue.addFirst(unfinished); // This node would have seen any of them being applied.
        } else {
          abandoned = unfinished;
        }
      } else {
        done = inFlight.onApplied(entry, result.verdict());
      }
      if (!queue.isEmpty() || inFlight.isResendScheduled()) {
        lock.notifyAll();
      }
    }
    if (done != null) {
      completer.complete(done, result.replies(), result.states());
    }
    completer.failUnavailable(
        abandoned,
        UNKNOWN,
        "This node had to restart its proposer. The command may have been applied.");
  }

  /** Completes the in-flight entries that a restored snapshot includes. On the Raft thread. */
  public void onRestored(State state) {
    Proposer known = inFlight.proposerIn(state);
    if (known == null) {
      return;
    }
    List<ProposalBatch> included;
    List<PendingProposal> abandoned = List.of();
    synchronized (lock) {
      included = inFlight.removeApplied(known);
      // The state knows a later incarnation: the clock went back and the directory was emptied, or
      // a second process uses this node's name. The log after the snapshot may hold even later
      // ones, so the new incarnation is chosen only when an entry of this run comes back stale.
      if (known.incarnation() > inFlight.nextId().incarnation()) {
        abandoned = inFlight.drain();
      }
      lock.notifyAll();
    }
    for (ProposalBatch batch : included) {
      @Nullable List<Reply> replies = known.repliesTo(batch.id.sequence());
      if (replies == null) {
        completer.failUnavailable(
            batch.proposals,
            UNKNOWN,
            "The result was lost while this node caught up. The command may have been applied.");
      } else {
        completer.complete(batch, replies, Collections.nCopies(replies.size(), state));
      }
    }
    completer.failUnavailable(
        abandoned,
        UNKNOWN,
        "This node had to restart its proposer. The command may have been applied.");
  }

  /** Resends the in-flight entries, which the previous leader may have lost. */
  public void onLeaderChanged() {
    resendAfter(Duration.ZERO);
  }

  /** Resends the in-flight entries after a pause, because the presumed leader rejected one. */
  public void onRejected() {
    resendAfter(RETRY_AFTER);
  }

  private void resendAfter(Duration pause) {
    synchronized (lock) {
      inFlight.scheduleResend(System.nanoTime() + pause.toNanos());
      lock.notifyAll();
    }
  }

  /** Fails timed-out proposals and resends overdue entries. Called several times a second. */
  public void tick() {
    long now = System.nanoTime();
    List<PendingProposal> neverSent;
    List<PendingProposal> sent;
    synchronized (lock) {
      neverSent = queue.removeExpired(now, timeoutNanos);
      sent = inFlight.expire(now, timeoutNanos);
      if (inFlight.hasOverdueEntry(now)) {
        inFlight.scheduleResend(now);
        lock.notifyAll();
      }
    }
    completer.failUnavailable(
        neverSent,
        NOT_DONE,
        "No leader with a quorum accepted the command in time. It was not applied.");
    completer.failUnavailable(
        sent, UNKNOWN, "A quorum did not confirm the command in time. It may still be applied.");
  }

  /** Fails all queued and in-flight proposals, and stops the sender thread. */
  @Override
  public void close() {
    List<PendingProposal> neverSent;
    List<PendingProposal> sent;
    synchronized (lock) {
      closed = true;
      neverSent = queue.drain();
      sent = inFlight.drain();
      lock.notifyAll();
    }
    sender.interrupt();
    completer.failUnavailable(neverSent, NOT_DONE, "This node is shutting down.");
    completer.failUnavailable(
        sent, UNKNOWN, "This node is shutting down. The command may still be applied.");
  }
}

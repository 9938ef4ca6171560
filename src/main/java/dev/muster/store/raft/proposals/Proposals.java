package dev.muster.store.raft.proposals;

import static dev.muster.store.replicated.UnavailableException.Outcome.NOT_DONE;
import static dev.muster.store.replicated.UnavailableException.Outcome.UNKNOWN;

import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.core.Step;
import dev.muster.store.raft.Halt;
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

  public interface Outlet {
    /** Returns whether this node knows a leader. Must not block. */
    boolean hasLeader();

    /** Sends an entry to the leader, and may block. Returns false if nothing was sent. */
    boolean handOver(byte[] entry);
  }

  private final String proposer;
  private final Outlet outlet;
  private final long timeoutNanos;
  private final StoreListener listener;
  private final Callers callers;
  private final Batcher batcher;
  private final Halt halt;
  private final Thread sender;

  private final Object lock = new Object();

  private final Backlog backlog = new Backlog();
  private final EntriesUnderWay underWay;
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
      Outlet outlet,
      LongSupplier clockMillis,
      Executor completions,
      Duration timeout,
      StoreListener listener,
      Halt halt) {
    this.proposer = proposer;
    this.outlet = outlet;
    this.timeoutNanos = timeout.toNanos();
    this.listener = listener;
    this.callers = new Callers(completions, listener);
    this.batcher = new Batcher(proposer, clockMillis);
    this.underWay = new EntriesUnderWay(proposer, incarnation);
    this.halt = halt;
    this.sender = new Thread(this::sendLoop, "muster-proposals");
    sender.setDaemon(true);
  }

  public void start() {
    sender.start();
  }

  /** Queues a command. The future completes once this node has applied it. */
  public CompletableFuture<Applied> submit(Command command) {
    Limits.check(command);
    return enqueue(new Pending(command, System.nanoTime()));
  }

  /** Completes once this node has applied an entry that was proposed after this call. */
  public CompletableFuture<Void> barrier() {
    return enqueue(new Pending(null, System.nanoTime())).thenAccept(passed -> {});
  }

  private CompletableFuture<Applied> enqueue(Pending pending) {
    @Nullable String refusal = null;
    synchronized (lock) {
      if (closed) {
        refusal = "This node is shutting down.";
      } else if (backlog.add(pending)) {
        lock.notifyAll();
      } else {
        refusal =
            "This node is overloaded: " + Backlog.WAITING_MAX + " commands are already queued.";
      }
    }
    if (refusal != null) {
      callers.giveUp(List.of(pending), NOT_DONE, refusal);
    }
    return pending.outcome;
  }

  private void sendLoop() {
    try {
      while (true) {
        List<Batch> toSend = awaitWork();
        if (toSend.isEmpty()) {
          return;
        }
        for (Batch batch : toSend) {
          if (!handOver(batch)) {
            sendAgainAfter(RETRY_AFTER);
            break;
          }
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (Throwable broken) {
      halt.halt(Halt.Reason.BUG, "The proposal thread failed: " + broken, broken);
    }
  }

  private boolean handOver(Batch batch) {
    try {
      return outlet.handOver(batch.entry);
    } catch (RuntimeException failed) {
      LOG.warn("Failed to forward an entry to the leader; retrying", failed);
      return false;
    }
  }

  /** Waits for the next batches to send. Returns an empty list after closing. */
  private List<Batch> awaitWork() throws InterruptedException {
    while (true) {
      List<Pending> waiting;
      Batch.Tag tag;
      synchronized (lock) {
        if (closed) {
          return List.of();
        }
        if (underWay.isToBeSentAgain()) {
          long now = System.nanoTime();
          long pauseNanos = underWay.pauseNanos(now);
          if (pauseNanos <= 0) {
            return underWay.sentAgain(now);
          }
          TimeUnit.NANOSECONDS.timedWait(lock, pauseNanos);
          continue;
        }
        if (backlog.isEmpty() || underWay.isFull()) {
          lock.wait();
          continue;
        }
        if (!outlet.hasLeader()) {
          // Commands that time out in the queue are known not to have been applied.
          TimeUnit.NANOSECONDS.timedWait(lock, RETRY_AFTER.toNanos());
          continue;
        }
        waiting = backlog.first(Limits.ENTRY_COMMANDS_MAX);
        tag = underWay.next();
      }
      Batcher.Packed packed = batcher.pack(tag, waiting);
      if (begin(tag, waiting, packed) && packed.batch() != null) {
        return List.of(packed.batch());
      }
    }
  }

  /**
   * Moves encoded proposals from the queue to the in-flight entries. Returns false if one expired
   * or the incarnation changed during encoding, in which case the caller encodes again.
   */
  private boolean begin(Batch.Tag tag, List<Pending> waiting, Batcher.Packed packed) {
    Batch batch = packed.batch();
    synchronized (lock) {
      if (closed || !underWay.next().equals(tag) || !backlog.take(waiting, packed.taken())) {
        return false;
      }
      if (batch != null) {
        underWay.add(batch, System.nanoTime());
      }
    }
    callers.failUnwritable(packed.unwritable());
    if (batch != null) {
      listener.batched(batch.commands, batch.entry.length);
    }
    return true;
  }

  /** Completes an entry's proposals. Called on the Raft thread after the state is published. */
  public void applied(Entry entry, Step step) {
    if (!entry.proposer().equals(proposer)) {
      return;
    }
    Batch done = null;
    List<Pending> lost = List.of();
    synchronized (lock) {
      if (entry.incarnation() != underWay.next().incarnation()) {
        return;
      }
      if (underWay.isOver(entry, step)) {
        lost = underWay.startAnew(step.state());
      } else {
        done = underWay.applied(entry, step.verdict());
      }
      lock.notifyAll();
    }
    if (done != null) {
      callers.answer(done, step.replies(), step.states());
    }
    callers.giveUp(
        lost, UNKNOWN, "This node had to restart its proposer. The command may have been applied.");
  }

  /** Completes the in-flight entries that a restored snapshot includes. On the Raft thread. */
  public void restored(State state) {
    Proposer known = underWay.knownIn(state);
    if (known == null) {
      return;
    }
    List<Batch> included;
    List<Pending> lost = List.of();
    synchronized (lock) {
      included = underWay.includedIn(known);
      // The state knows a later incarnation: the clock went back and the directory was emptied, or
      // a second process uses this node's name.
      if (known.incarnation() > underWay.next().incarnation()) {
        lost = underWay.startAnew(state);
      }
      lock.notifyAll();
    }
    for (Batch batch : included) {
      @Nullable List<Reply> replies = known.answersTo(batch.tag.sequence());
      if (replies == null) {
        callers.giveUp(
            batch.members,
            UNKNOWN,
            "The result was lost while this node caught up. The command may have been applied.");
      } else {
        callers.answer(batch, replies, Collections.nCopies(replies.size(), state));
      }
    }
    callers.giveUp(
        lost, UNKNOWN, "This node had to restart its proposer. The command may have been applied.");
  }

  /** Resends the in-flight entries, which the previous leader may have lost. */
  public void leaderChanged() {
    sendAgainAfter(Duration.ZERO);
  }

  /** Resends the in-flight entries after a pause, because the presumed leader rejected one. */
  public void rejected() {
    sendAgainAfter(RETRY_AFTER);
  }

  private void sendAgainAfter(Duration pause) {
    synchronized (lock) {
      underWay.sendAgain(System.nanoTime() + pause.toNanos());
      lock.notifyAll();
    }
  }

  /** Fails timed-out proposals and resends overdue entries. Called several times a second. */
  public void tick() {
    long now = System.nanoTime();
    List<Pending> neverSent;
    List<Pending> sent;
    synchronized (lock) {
      neverSent = backlog.giveUp(now, timeoutNanos);
      sent = underWay.giveUp(now, timeoutNanos);
      if (underWay.isSilent(now)) {
        underWay.sendAgain(now);
        lock.notifyAll();
      }
    }
    callers.giveUp(
        neverSent,
        NOT_DONE,
        "No leader with a quorum accepted the command in time. It was not applied.");
    callers.giveUp(
        sent, UNKNOWN, "A quorum did not confirm the command in time. It may still be applied.");
  }

  /** Fails all queued and in-flight proposals, and stops the sender thread. */
  @Override
  public void close() {
    List<Pending> neverSent;
    List<Pending> sent;
    synchronized (lock) {
      closed = true;
      neverSent = backlog.clear();
      sent = underWay.clear();
      lock.notifyAll();
    }
    sender.interrupt();
    callers.giveUp(neverSent, NOT_DONE, "This node is shutting down.");
    callers.giveUp(sent, UNKNOWN, "This node is shutting down. The command may still be applied.");
  }
}

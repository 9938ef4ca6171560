package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.DamagedLogException;
import dev.muster.store.raft.log.NoSpaceException;
import dev.muster.store.raft.spi.Halt;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.Message;
import org.jgroups.raft.Options;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Routes all work through the {@link RaftInbox} to the Raft thread, and halts the process if that
 * thread throws. Disables the superclass's other paths to the log. The numbered faults are listed
 * in docs/internals/raft.md.
 */
@NullMarked
abstract class SingleThreadedRaft extends RAFT {
  private static final long STOP_MILLIS_MAX = 10_000;

  final RaftInbox inbox = new RaftInbox();
  final AtomicLong progress = new AtomicLong();
  private Halt halt = (reason, message, cause) -> Runtime.getRuntime().halt(reason.exitCode());
  private CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean halted;
  private volatile boolean stopping;

  abstract RaftLoop loop();

  final void setHalt(Halt halt) {
    this.halt = halt;
  }

  final void prepareThread() {
    ended = new CountDownLatch(1);
    stopping = false;
  }

  /** Runs a final task on the Raft thread and waits until the loop has ended. */
  final void stopThread(Runnable finalTask) {
    stopping = true;
    if (synchronous || halted) {
      return;
    }
    post(finalTask);
    try {
      if (!ended.await(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
        getLog().warn("%s: the Raft thread did not stop", raft_id);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Queues a proposal, or returns false if the inbox is full. Thread-safe. */
  final boolean offer(LogEntry entry) {
    boolean accepted = inbox.propose(entry);
    onQueued();
    return accepted;
  }

  /** Halts on any unexpected Throwable, which the library's runner would swallow (fault 5). */
  @Override
  protected void processQueue() {
    try {
      if (halted || synchronous || ended.getCount() == 0) {
        TimeUnit.MILLISECONDS.sleep(10);
      } else {
        loop().runIteration(loop().nanosUntilTick());
        if (stopping && inbox.isEmpty()) {
          ended.countDown();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Throwable t) {
      fail(t);
    }
  }

  /** Never blocks the transport thread, unlike the superclass with a full queue (fault 14). */
  @Override
  public @Nullable Object up(Message message) {
    RaftHeader header = message.getHeader(id);
    if (header == null) {
      return up_prot.up(message);
    }
    inbox.receive(message, header);
    onQueued();
    return null;
  }

  @Override
  public void up(MessageBatch batch) {
    for (var it = batch.iterator(); it.hasNext(); ) {
      Message message = it.next();
      RaftHeader header = message.getHeader(id);
      if (header != null) {
        it.remove();
        inbox.receive(message, header);
      }
    }
    if (!batch.isEmpty()) {
      up_prot.up(batch);
    }
  }

  /** Disabled, because the library's read can commit a write without a majority (fault 1). */
  @Override
  public CompletableFuture<byte[]> getAsync(byte[] buf, int offset, int length, Options options) {
    throw new UnsupportedOperationException(
        "Read-only commands are not supported. Use a linearizable read.");
  }

  /** Disabled, because the library's future can fail although the entry commits (fault 9). */
  @Override
  public CompletableFuture<byte[]> setAsync(
      byte[] buf, int offset, int length, boolean internal, Options options) {
    throw new UnsupportedOperationException("Use propose instead.");
  }

  /** Runs the action on the Raft thread. */
  void post(Runnable action) {
    inbox.post(action);
    onQueued();
  }

  /** Called after a request is queued. Tests that have no Raft thread run the loop from here. */
  void onQueued() {}

  boolean isHalted() {
    return halted;
  }

  /** Shows the watchdog and the other members that a long operation is still making progress. */
  void recordProgress() {
    progress.incrementAndGet();
    loop().keepAlive();
  }

  /** Halts the process with the exit code for this failure (fault 5). Thread-safe. */
  final void fail(Throwable t) {
    halted = true;
    Halt.Reason reason = Halt.Reason.BUG;
    if (t instanceof DivergedException) {
      reason = Halt.Reason.DIVERGED;
    } else if (t instanceof WrongClusterException) {
      reason = Halt.Reason.WRONG_CLUSTER;
    } else if (t instanceof DamagedLogException) {
      reason = Halt.Reason.UNREADABLE;
    } else if (t instanceof UncheckedIOException || t instanceof NoSpaceException) {
      reason = Halt.Reason.DISK;
    }
    halt.halt(reason, String.valueOf(t.getMessage()), t);
  }
}

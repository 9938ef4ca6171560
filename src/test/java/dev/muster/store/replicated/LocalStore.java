package dev.muster.store.replicated;

import dev.muster.discovery.InstanceKey;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Event;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.core.Step;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.EventLog;
import dev.muster.store.watch.Scope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory store without a log, for tests. Commands are applied immediately and one at a time.
 * Futures complete on the given executor, and never under the lock.
 *
 * <p>{@link #stall} simulates a lost quorum: writes and linearizable reads block until {@link
 * #giveUp} fails them or {@link #resume} applies them.
 *
 * <p>{@link #holdBack} simulates a lagging node: it sees new writes, such as those of {@link
 * #submitElsewhere}, only after {@link #catchUp}.
 */
public final class LocalStore implements ReplicatedStore, AutoCloseable {
  /** A command that is waiting for a quorum. If it fails as UNKNOWN, it is still applied later. */
  private record Stalled(@Nullable Command command, CompletableFuture<Applied> reply) {}

  /** A committed entry that this node has not applied. Another node's entry has no reply future. */
  private record HeldBack(Step step, @Nullable CompletableFuture<Applied> reply) {}

  private volatile CompletableFuture<?> checkRunnerWatch = CompletableFuture.completedFuture(null);
  private final Object lock = new Object();
  private final LongSupplier clockMillis;
  private final Executor executor;
  private final EventLog events;
  private final LiveState live;
  private final Reserve reserve = new Reserve();
  private final Queue<Runnable> afterLock = new ConcurrentLinkedQueue<>();

  // Guarded by the lock.
  private State agreed = State.EMPTY;
  private boolean stalled;
  private boolean heldBack;
  private boolean closed;
  private final Deque<Stalled> stalledCommands = new ArrayDeque<>();
  private final Deque<HeldBack> heldBackSteps = new ArrayDeque<>();

  /** Creates a store that uses the system clock and completes futures on the calling thread. */
  public LocalStore() {
    this(System::currentTimeMillis, Runnable::run);
  }

  public LocalStore(LongSupplier clockMillis, Executor executor) {
    this.clockMillis = clockMillis;
    this.executor = executor;
    Executor outsideLock = this::runOutsideLock;
    this.events = new EventLog(outsideLock);
    this.live = new LiveState(events, outsideLock);
  }

  /** Defers completions until the lock is released, because their callbacks may call this store. */
  private void runOutsideLock(Runnable task) {
    if (Thread.holdsLock(lock)) {
      afterLock.add(task);
    } else {
      executor.execute(task);
    }
  }

  private void locked(Runnable work) {
    synchronized (lock) {
      work.run();
    }
    if (!Thread.holdsLock(lock)) {
      for (Runnable task = afterLock.poll(); task != null; task = afterLock.poll()) {
        executor.execute(task);
      }
    }
  }

  @Override
  public CompletableFuture<Applied> propose(Command command) {
    Limits.check(command);
    CompletableFuture<Applied> outcome = new CompletableFuture<>();
    Command proposed =
        command instanceof Command.Transact transaction
            ? reserve.extendBudget(transaction, Cost.of(transaction, local().tree()), local())
            : command;
    locked(() -> enter(proposed, outcome));
    return outcome;
  }

  /** Applies a command, or queues it while stalled. A null command is a read barrier. */
  private void enter(@Nullable Command command, CompletableFuture<Applied> reply) {
    if (closed) {
      fail(reply, UnavailableException.Outcome.NOT_DONE);
    } else if (stalled) {
      stalledCommands.add(new Stalled(command, reply));
    } else {
      apply(command, reply);
    }
  }

  private @Nullable Reply apply(
      @Nullable Command command, @Nullable CompletableFuture<Applied> reply) {
    long position = agreed.applied() + 1;
    Step step =
        agreed.apply(
            position,
            new Entry(
                clockMillis.getAsLong(),
                "local",
                1,
                position,
                command == null ? List.of() : List.of(command)));
    agreed = step.state();
    HeldBack seen = new HeldBack(step, reply);
    if (heldBack) {
      heldBackSteps.add(seen);
    } else {
      live.publish(step);
      answer(seen);
    }
    return result(step);
  }

  private static @Nullable Reply result(Step step) {
    return step.replies().isEmpty() ? null : step.replies().get(0);
  }

  private void answer(HeldBack seen) {
    CompletableFuture<Applied> reply = seen.reply;
    if (reply != null) {
      Reply result = result(seen.step);
      Applied outcome = result == null ? null : new Applied(result, seen.step.states().get(0));
      runOutsideLock(() -> reply.complete(outcome));
    }
  }

  @Override
  public State local() {
    return live.local();
  }

  @Override
  public CompletableFuture<State> linearizable() {
    CompletableFuture<Applied> barrier = new CompletableFuture<>();
    CompletableFuture<State> fresh = barrier.thenApply(done -> live.local());
    locked(() -> enter(null, barrier));
    return fresh;
  }

  @Override
  public CompletableFuture<State> at(long revision) {
    return live.at(revision);
  }

  @Override
  public CompletableFuture<Changes> changes(Scope scope, Path path, long afterRevision) {
    CompletableFuture<Changes> changes = live.changes(scope, path, afterRevision);
    if (scope == Scope.SUBTREE && path.equals(InstanceKey.SERVICES)) {
      checkRunnerWatch = changes;
    }
    return changes;
  }

  @Override
  public List<Event> events(long revision) {
    return events.of(revision);
  }

  /** Counts the clients' watches, without the health check runner's permanent one. */
  @Override
  public int parked() {
    return events.parked() - (checkRunnerWatch.isDone() ? 0 : 1);
  }

  @Override
  public ClusterStatus status() {
    synchronized (lock) {
      return new ClusterStatus(
          "local",
          stalled ? null : "local",
          1,
          agreed.applied(),
          live.local().applied(),
          0,
          0,
          !stalled && !heldBack && !closed,
          List.of(new ClusterStatus.Member("local", true, null)));
    }
  }

  @Override
  public Disk disk() {
    return new Disk(1_000, 400);
  }

  // Fault injection

  /** Blocks writes and linearizable reads from now on. */
  public void stall() {
    locked(() -> stalled = true);
  }

  public int hanging() {
    synchronized (lock) {
      return (int) stalledCommands.stream().filter(entry -> !entry.reply.isDone()).count();
    }
  }

  /** Fails the blocked calls. With UNKNOWN, {@link #resume} still applies their commands. */
  public void giveUp(UnavailableException.Outcome outcome) {
    locked(
        () -> {
          List.copyOf(stalledCommands).forEach(entry -> fail(entry.reply, outcome));
          if (outcome == UnavailableException.Outcome.NOT_DONE) {
            stalledCommands.clear();
          }
        });
  }

  private void fail(CompletableFuture<Applied> reply, UnavailableException.Outcome outcome) {
    runOutsideLock(
        () -> reply.completeExceptionally(new UnavailableException(outcome, "no quorum")));
  }

  /** Restores the quorum, and applies the blocked commands in order. */
  public void resume() {
    locked(
        () -> {
          stalled = false;
          List<Stalled> waiting = new ArrayList<>(stalledCommands);
          stalledCommands.clear();
          waiting.forEach(entry -> apply(entry.command, entry.reply));
        });
  }

  /** Stops applying entries on this node. Writes are committed but do not complete. */
  public void holdBack() {
    locked(() -> heldBack = true);
  }

  /** Applies all entries that were held back. */
  public void catchUp() {
    locked(
        () -> {
          heldBack = false;
          for (HeldBack seen = heldBackSteps.poll(); seen != null; seen = heldBackSteps.poll()) {
            live.publish(seen.step);
            answer(seen);
          }
        });
  }

  /** Commits a write from another node. This node applies it unless it is held back. */
  public Reply submitElsewhere(Command command) {
    Limits.check(command);
    List<Reply> replies = new ArrayList<>();
    locked(() -> replies.add(apply(command, null)));
    return replies.get(0);
  }

  /** Catches up by installing a snapshot instead of applying the entries. */
  public void restoreFromSnapshot() {
    locked(
        () -> {
          heldBack = false;
          live.restore(agreed);
          heldBackSteps.forEach(this::answer);
          heldBackSteps.clear();
        });
  }

  /** Returns the committed state, which this node may not have applied yet. */
  public State agreed() {
    synchronized (lock) {
      return agreed;
    }
  }

  /** Exposes the waiters to tests of protocol adapters. */
  public LiveState live() {
    return live;
  }

  @Override
  public void close() {
    locked(
        () -> {
          closed = true;
          stalledCommands.forEach(entry -> fail(entry.reply, UnavailableException.Outcome.UNKNOWN));
          stalledCommands.clear();
          for (HeldBack seen : heldBackSteps) {
            if (seen.reply != null) {
              fail(seen.reply, UnavailableException.Outcome.UNKNOWN);
            }
          }
          heldBackSteps.clear();
          live.close();
        });
  }
}

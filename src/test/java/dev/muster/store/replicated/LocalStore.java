package dev.muster.store.replicated;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Event;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Settings;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.EventLog;
import dev.muster.store.watch.KeyIndex;
import dev.muster.store.watch.Scope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An in-memory store without a log, for tests. Commands are applied immediately and one at a time.
 * Futures complete on the given executor, and never under the lock.
 *
 * <p>{@link #stall} simulates a lost quorum: writes and linearizable reads block until {@link
 * #failStalled} fails them or {@link #resume} applies them.
 *
 * <p>{@link #holdBack} simulates a lagging node: it sees new writes, such as those of {@link
 * #submitFromOtherNode}, only after {@link #catchUp}.
 */
public final class LocalStore implements ReplicatedStore, AutoCloseable {
  /** A command that is waiting for a quorum. If it fails as UNKNOWN, it is still applied later. */
  private record Stalled(@Nullable Command command, CompletableFuture<Applied> reply) {}

  /** A committed entry that this node has not applied. Another node's entry has no reply future. */
  private record HeldBack(ApplyResult step, @Nullable CompletableFuture<Applied> reply) {}

  private volatile CompletableFuture<?> checkRunnerWatch = CompletableFuture.completedFuture(null);
  public volatile DiskUsage disk = new DiskUsage(1_000_000_000, 400_000_000);

  private final Object lock = new Object();
  private final LongSupplier clockMillis;
  private final Executor executor;
  private final EventLog events;
  private final LiveState live;
  private final CapacityReserve reserve = new CapacityReserve();
  private final Queue<Runnable> afterLock = new ConcurrentLinkedQueue<>();

  // Guarded by the lock.
  private State committed;
  private long restoredPosition;
  private boolean stalled;
  private boolean heldBack;
  private boolean closed;
  private final Deque<Stalled> stalledCommands = new ArrayDeque<>();
  private final Deque<HeldBack> heldBackEntries = new ArrayDeque<>();

  /** Creates a store that uses the system clock and completes futures on the calling thread. */
  public LocalStore() {
    this(System::currentTimeMillis, Runnable::run);
  }

  /** Creates a store that has every feature, and is at revision 0. */
  public LocalStore(LongSupplier clockMillis, Executor executor) {
    this(clockMillis, executor, emptyWith(EnumSet.allOf(Feature.class)));
  }

  public LocalStore(LongSupplier clockMillis, Executor executor, State initial) {
    this.clockMillis = clockMillis;
    this.executor = executor;
    Executor outsideLock = this::runOutsideLock;
    this.events = new EventLog(outsideLock);
    this.live = new LiveState(events, outsideLock);
    this.committed = initial;
    live.restore(initial);
  }

  /** Returns a state without data, in which these features are enabled. */
  public static State emptyWith(Set<Feature> features) {
    var settings = new Settings(TreePSet.from(features), State.EMPTY.settings().dataBudgetBytes());
    return new State(0, 0, 0, State.EMPTY.tree(), TreePMap.empty(), TreePMap.empty(), settings, 0);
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
  public ClusterClock clock() {
    return clockMillis::getAsLong;
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    Limits.check(command);
    CompletableFuture<Applied> future = new CompletableFuture<>();
    Command proposed =
        command instanceof Command.Transact transaction
            ? reserve.extendBudget(
                transaction, TransactionCost.of(transaction, local().tree()), local())
            : command;
    locked(() -> applyOrQueue(proposed, future));
    return future;
  }

  /** Applies a command, or queues it while stalled. A null command is a read barrier. */
  private void applyOrQueue(@Nullable Command command, CompletableFuture<Applied> reply) {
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
    long position = committed.applied() + 1;
    ApplyResult step =
        committed.apply(
            position,
            new Entry(
                clockMillis.getAsLong(),
                "local",
                1,
                position - restoredPosition,
                command == null ? List.of() : List.of(command)));
    committed = step.state();
    HeldBack committedEntry = new HeldBack(step, reply);
    if (heldBack) {
      heldBackEntries.add(committedEntry);
    } else {
      live.publish(step);
      complete(committedEntry);
    }
    return result(step);
  }

  private static @Nullable Reply result(ApplyResult step) {
    return step.replies().isEmpty() ? null : step.replies().get(0);
  }

  private void complete(HeldBack committedEntry) {
    CompletableFuture<Applied> reply = committedEntry.reply;
    if (reply != null) {
      Reply result = result(committedEntry.step);
      Applied applied =
          result == null ? null : new Applied(result, committedEntry.step.states().get(0));
      runOutsideLock(() -> reply.complete(applied));
    }
  }

  @Override
  public State local() {
    return live.local();
  }

  @Override
  public CompletableFuture<State> linearizable() {
    CompletableFuture<Applied> barrier = new CompletableFuture<>();
    CompletableFuture<State> read = barrier.thenApply(done -> live.local());
    locked(() -> applyOrQueue(null, barrier));
    return read;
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
  public void maintain(KeyIndex index) {
    live.maintain(index);
  }

  @Override
  public List<Event> events(long revision) {
    return events.eventsAt(revision);
  }

  /** Counts the clients' watches, without the health check runner's permanent one. */
  @Override
  public int waitingWatches() {
    return live.waitingWatches() - (checkRunnerWatch.isDone() ? 0 : 1);
  }

  @Override
  public ClusterStatus status() {
    synchronized (lock) {
      return new ClusterStatus(
          "local",
          stalled ? null : "local",
          1,
          committed.applied(),
          live.local().applied(),
          0,
          0,
          !stalled && !heldBack && !closed,
          List.of(new ClusterStatus.Member("local", true, null)));
    }
  }

  @Override
  public DiskUsage disk() {
    return disk;
  }

  // Fault injection

  /** Blocks writes and linearizable reads from now on. */
  public void stall() {
    locked(() -> stalled = true);
  }

  public int stalledCount() {
    synchronized (lock) {
      return (int) stalledCommands.stream().filter(entry -> !entry.reply.isDone()).count();
    }
  }

  /** Fails the blocked calls. With UNKNOWN, {@link #resume} still applies their commands. */
  public void failStalled(UnavailableException.Outcome outcome) {
    locked(() -> {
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
    locked(() -> {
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
    locked(() -> {
      heldBack = false;
      for (HeldBack committedEntry = heldBackEntries.poll();
          committedEntry != null;
          committedEntry = heldBackEntries.poll()) {
        live.publish(committedEntry.step);
        complete(committedEntry);
      }
    });
  }

  /** Commits a write from another node. This node applies it unless it is held back. */
  public Reply submitFromOtherNode(Command command) {
    Limits.check(command);
    List<Reply> replies = new ArrayList<>();
    locked(() -> replies.add(apply(command, null)));
    return replies.get(0);
  }

  /** Catches up by installing a snapshot instead of applying the entries. */
  public void restoreFromSnapshot() {
    locked(() -> {
      heldBack = false;
      live.restore(committed);
      heldBackEntries.forEach(this::complete);
      heldBackEntries.clear();
    });
  }

  /** Continues as a cluster that was restored from a backup of the committed state. */
  public void restoreFromBackup() {
    locked(() -> {
      restoredPosition = committed.applied();
      committed = committed.restoredAt(restoredPosition, committed.revision() + 1_000);
      live.restore(committed);
    });
  }

  /** Returns the committed state, which this node may not have applied yet. */
  public State committed() {
    synchronized (lock) {
      return committed;
    }
  }

  /** Exposes the waiters to tests of protocol adapters. */
  public LiveState live() {
    return live;
  }

  @Override
  public void close() {
    locked(() -> {
      closed = true;
      stalledCommands.forEach(entry -> fail(entry.reply, UnavailableException.Outcome.UNKNOWN));
      stalledCommands.clear();
      for (HeldBack committedEntry : heldBackEntries) {
        if (committedEntry.reply != null) {
          fail(committedEntry.reply, UnavailableException.Outcome.UNKNOWN);
        }
      }
      heldBackEntries.clear();
      live.close();
    });
  }
}

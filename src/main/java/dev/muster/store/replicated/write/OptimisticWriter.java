package dev.muster.store.replicated.write;

import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs writes in a {@link RetryLoop}, in order for each path. Thread-safe and non-blocking. */
public final class OptimisticWriter {
  /** The attempts per write. Only other nodes and earlier pipelined writes can cause a retry. */
  public static final int ATTEMPTS_MAX = 64;

  private static final Set<RejectionReason> CONFLICTS =
      Set.of(
          RejectionReason.NODE_EXISTS,
          RejectionReason.NO_NODE,
          RejectionReason.NO_PARENT,
          RejectionReason.NOT_EMPTY,
          RejectionReason.REVISION_CONFLICT,
          RejectionReason.VERSION_CONFLICT,
          RejectionReason.SUBTREE_CHANGED,
          RejectionReason.NO_SESSION);

  private final ReplicatedStore store;
  private final WriteQueues queues;
  private final OutageTracker outages;
  private final RetryLoop loop;
  private final Function<State, List<Guard>> condition;

  /**
   * Creates a writer.
   *
   * @param queues shared by all of this node's writers to the same paths
   */
  public OptimisticWriter(ReplicatedStore store, WriteQueues queues) {
    this(store, queues, new OutageTracker(System::nanoTime));
  }

  OptimisticWriter(ReplicatedStore store, WriteQueues queues, OutageTracker outages) {
    this(store, queues, outages, new RetryLoop(ATTEMPTS_MAX), state -> List.of());
  }

  private OptimisticWriter(
      ReplicatedStore store,
      WriteQueues queues,
      OutageTracker outages,
      RetryLoop loop,
      Function<State, List<Guard>> condition) {
    this.condition = condition;
    this.loop = loop;
    this.store = store;
    this.queues = queues;
    this.outages = outages;
  }

  /** Returns a copy that shares the queues but uses another store, such as a fenced one. */
  public OptimisticWriter withStore(ReplicatedStore other) {
    return new OptimisticWriter(other, queues, outages, loop, condition);
  }

  /** Returns a copy that shares the queues, for writes that have no precondition. */
  public OptimisticWriter unconditional() {
    return new OptimisticWriter(
        store, queues, outages, new RetryLoop(RetryLoop.UNCONDITIONAL_ATTEMPTS_MAX), condition);
  }

  /**
   * Returns a copy that shares the queues, and makes its decisions only while a condition holds.
   *
   * @param required throws if the condition fails, or returns guards that keep it true until commit
   */
  public OptimisticWriter requiring(Function<State, List<Guard>> required) {
    return new OptimisticWriter(store, queues, outages, loop, required);
  }

  public ReplicatedStore store() {
    return store;
  }

  /**
   * Runs a write after those queued for the same path. Fails without submitting if the cluster was
   * unavailable while it was queued.
   *
   * @param decide called at least once, on any thread; throws to reject the write
   */
  public <T> CompletableFuture<T> run(Path path, Function<State, WriteDecision<T>> decide) {
    return run(path, state -> false, Runnable::run, decide);
  }

  /** Like {@link #run(Path, Function)}, for a decision that may block and runs on the executor. */
  public <T> CompletableFuture<T> run(
      Path path, Executor executor, Function<State, WriteDecision<T>> decide) {
    return run(path, state -> true, executor, decide);
  }

  /** Like {@link #run(Path, Function)}, but decides on the executor in the states that are slow. */
  public <T> CompletableFuture<T> run(
      Path path,
      Predicate<State> isSlow,
      Executor executor,
      Function<State, WriteDecision<T>> decide) {
    return enqueue(path, () -> loop.run(() -> attempt(isSlow, executor, decide)));
  }

  /** Like {@link #run(Path, Function)}, for a write that has its own {@link RetryLoop}. */
  public <T> CompletableFuture<T> enqueue(Path path, Supplier<CompletableFuture<T>> write) {
    long queuedNanos = outages.now();
    return queues.run(path, () -> outages.runUnlessTimedOut(queuedNanos, write));
  }

  /**
   * Like {@link #run(Path, Predicate, Executor, Function)}, but releases the path without waiting
   * for the commit, so that writes whose guards tolerate each other share a log entry. After a
   * conflict, the write is queued again and then holds the path.
   */
  public <T> CompletableFuture<T> runPipelined(
      Path path,
      Predicate<State> isSlow,
      Executor executor,
      Function<State, WriteDecision<T>> decide) {
    if (isSlow.test(store.local())) {
      return run(path, isSlow, executor, decide);
    }
    long queuedNanos = outages.now();
    Supplier<CompletableFuture<Attempt<T>>> once = () -> attempt(isSlow, executor, decide);
    Supplier<CompletableFuture<T>> inTurn = () -> run(path, isSlow, executor, decide);
    return queues
        .start(path, () -> outages.runUnlessTimedOut(queuedNanos, once))
        .thenCompose(first -> first.map(CompletableFuture::completedFuture).orElseGet(inTurn));
  }

  private <T> CompletableFuture<Attempt<T>> attempt(
      Predicate<State> isSlow, Executor executor, Function<State, WriteDecision<T>> decide) {
    Function<State, CompletableFuture<WriteDecision<T>>> decideOrFail =
        state ->
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    List<Guard> required = condition.apply(state);
                    return decide.apply(state).guardedBy(required);
                  } catch (RuntimeException error) {
                    return new WriteDecision.Fail<>(error);
                  }
                },
                isSlow.test(state) ? executor : Runnable::run);
    return RetryLoop.attempt(
        store,
        decideOrFail,
        write ->
            store
                .submit(write.command(), write.whenFull())
                .thenApply(reply -> Attempt.of(reply, CONFLICTS).map(write.toResult())));
  }
}

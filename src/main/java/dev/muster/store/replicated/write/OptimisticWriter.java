package dev.muster.store.replicated.write;

import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs writes in a {@link RetryLoop}, in order for each path. Thread-safe and non-blocking. */
public final class OptimisticWriter {
  /** The attempts per write. Only other nodes and earlier pipelined writes can cause a retry. */
  public static final int ATTEMPTS_MAX = 64;

  private final ReplicatedStore store;
  private final WriteQueues queues;
  private final OutageTracker outages;
  private final int attemptsMax;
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
    this(store, queues, outages, ATTEMPTS_MAX, state -> List.of());
  }

  private OptimisticWriter(
      ReplicatedStore store,
      WriteQueues queues,
      OutageTracker outages,
      int attemptsMax,
      Function<State, List<Guard>> condition) {
    this.condition = condition;
    this.attemptsMax = attemptsMax;
    this.store = store;
    this.queues = queues;
    this.outages = outages;
  }

  /** Returns a copy that shares the queues but uses another store, such as a fenced one. */
  public OptimisticWriter withStore(ReplicatedStore other) {
    return new OptimisticWriter(other, queues, outages, attemptsMax, condition);
  }

  /** Returns a copy that shares the queues, for writes that have no precondition. */
  public OptimisticWriter unconditional() {
    return new OptimisticWriter(
        store, queues, outages, RetryLoop.UNCONDITIONAL_ATTEMPTS_MAX, condition);
  }

  /**
   * Returns a copy that shares the queues, and makes its decisions only while a condition holds.
   *
   * @param required throws if the condition fails, or returns guards that keep it true until commit
   */
  public OptimisticWriter requiring(Function<State, List<Guard>> required) {
    return new OptimisticWriter(store, queues, outages, attemptsMax, required);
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
    return enqueue(
        path,
        () ->
            RetryLoop.run(
                attemptsMax,
                () -> new ContentionException(attemptsMax),
                () -> attempt(isSlow, executor, decide)));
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
    Supplier<CompletableFuture<@Nullable T>> first = () -> attempt(isSlow, executor, decide);
    return queues
        .<@Nullable T>start(path, () -> outages.<@Nullable T>runUnlessTimedOut(queuedNanos, first))
        .thenCompose(
            result ->
                result == null
                    ? run(path, isSlow, executor, decide)
                    : CompletableFuture.completedFuture(result));
  }

  private <T> CompletableFuture<@Nullable T> attempt(
      Predicate<State> isSlow, Executor executor, Function<State, WriteDecision<T>> decide) {
    Function<State, CompletableFuture<WriteDecision<T>>> decideOrFail =
        state ->
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    return guarded(condition.apply(state), decide.apply(state));
                  } catch (RuntimeException error) {
                    return new WriteDecision.Fail<>(error);
                  }
                },
                isSlow.test(state) ? executor : Runnable::run);
    return RetryLoop.decide(store, decideOrFail, WriteDecision.Submit.class::isInstance)
        .thenCompose(
            decision -> {
              if (decision instanceof WriteDecision.Fail<T> fail) {
                throw fail.error();
              }
              return decision instanceof WriteDecision.Submit<T> submit
                  ? store
                      .submit(submit.command(), submit.whenFull())
                      .thenApply(reply -> result(submit, reply))
                  : CompletableFuture.completedFuture(
                      ((WriteDecision.Return<T>) decision).result());
            });
  }

  private static <T> WriteDecision<T> guarded(List<Guard> guards, WriteDecision<T> decision) {
    if (guards.isEmpty() || !(decision instanceof WriteDecision.Submit<T> submit)) {
      return decision;
    }
    List<Guard> all = Stream.concat(submit.command().guards().stream(), guards.stream()).toList();
    return new WriteDecision.Submit<>(
        new Command.Transact(all, submit.command().changes()),
        submit.whenFull(),
        submit.toResult());
  }

  /** Returns null if a guard failed, so that the write is decided again. */
  private static <T> @Nullable T result(WriteDecision.Submit<T> submit, Reply reply) {
    if (reply instanceof Reply.Rejected rejected) {
      return switch (rejected.reason()) {
        case NODE_EXISTS,
            NO_NODE,
            NO_PARENT,
            NOT_EMPTY,
            REVISION_CONFLICT,
            VERSION_CONFLICT,
            SUBTREE_CHANGED,
            NO_SESSION ->
            null;
        default -> throw new RejectedException(rejected);
      };
    }
    return Objects.requireNonNull(submit.toResult().apply((Reply.Done) reply));
  }
}

package dev.muster.store.replicated;

import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs writes in a {@link RetryLoop}, one at a time for each path. Thread-safe and non-blocking.
 */
public final class Steps {
  /** Only writes from other nodes can cause a retry. */
  public static final int ATTEMPTS_MAX = 64;

  private final ReplicatedStore store;
  private final Turns turns;
  private final Outage outage;

  /**
   * Creates a writer.
   *
   * @param turns shared by all of this node's writers to the same paths
   */
  public Steps(ReplicatedStore store, Turns turns) {
    this(store, turns, new Outage(System::nanoTime));
  }

  Steps(ReplicatedStore store, Turns turns, Outage outage) {
    this.store = store;
    this.turns = turns;
    this.outage = outage;
  }

  /** Returns a copy that shares the queues but uses another store, such as a fenced one. */
  public Steps over(ReplicatedStore other) {
    return new Steps(other, turns, outage);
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
  public <T> CompletableFuture<T> run(Path place, Function<State, Step<T>> decide) {
    return run(place, Runnable::run, decide);
  }

  /** Like {@link #run(Path, Function)}, for a decision that may block and runs on the executor. */
  public <T> CompletableFuture<T> run(
      Path place, Executor executor, Function<State, Step<T>> decide) {
    long queuedNanos = outage.now();
    Supplier<CompletableFuture<T>> write =
        () ->
            RetryLoop.run(
                ATTEMPTS_MAX,
                () -> new ContentionException(ATTEMPTS_MAX),
                () -> attempt(executor, decide));
    return turns.run(place, () -> outage.unlessOver(queuedNanos, write));
  }

  private <T> CompletableFuture<@Nullable T> attempt(
      Executor executor, Function<State, Step<T>> decide) {
    Function<State, CompletableFuture<Step<T>>> catching =
        state ->
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    return decide.apply(state);
                  } catch (RuntimeException error) {
                    return new Step.Fail<>(error);
                  }
                },
                executor);
    return RetryLoop.decide(store, catching, Step.Submit.class::isInstance)
        .thenCompose(
            step -> {
              if (step instanceof Step.Fail<T> fail) {
                throw fail.error();
              }
              return step instanceof Step.Submit<T> submit
                  ? store.submit(submit.command()).thenApply(reply -> result(submit, reply))
                  : CompletableFuture.completedFuture(((Step.Tell<T>) step).answer());
            });
  }

  /** Returns null if a guard failed, so that the write is decided again. */
  private static <T> @Nullable T result(Step.Submit<T> submit, Reply reply) {
    if (reply instanceof Reply.Refused refused) {
      return switch (refused.why()) {
        case NODE_EXISTS,
            NO_NODE,
            NO_PARENT,
            NOT_EMPTY,
            REVISION_CONFLICT,
            VERSION_CONFLICT,
            SUBTREE_CHANGED,
            NO_SESSION ->
            null;
        default -> throw new RejectedException(refused);
      };
    }
    return Objects.requireNonNull(submit.answer().apply((Reply.Done) reply));
  }
}

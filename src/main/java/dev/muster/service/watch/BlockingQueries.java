package dev.muster.service.watch;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.SharedReads;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.subscription.Subscription;
import io.netty.channel.EventLoop;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs reads at the requested consistency, and long polls. */
@Singleton
public class BlockingQueries {
  private final ReplicatedStore store;
  private final WaitingCalls waiting;
  private final Vertx vertx;
  private final SharedReads reads;
  private final SharedBuilds<State> builds;
  private final PollWorkers pollWorkers;
  private final Map<EventLoop, LoopTasks> loopTasks = new ConcurrentHashMap<>();

  public BlockingQueries(ReplicatedStore store, WaitingCalls waiting, Vertx vertx) {
    this.store = store;
    this.waiting = waiting;
    this.vertx = vertx;
    this.reads = new SharedReads(store);
    Executor pool = task -> Infrastructure.getDefaultWorkerPool().execute(task);
    this.builds = new SharedBuilds<>(store::local, pool);
    this.pollWorkers = new PollWorkers(pool);
  }

  /** Reads a value once. The result has a revision but no version. */
  public <T> Uni<Versioned<T>> read(Call call, ReadOptions options, Function<State, T> reader) {
    return state(call, options)
        .map(state -> Versioned.at(state.revision(), evaluate(state, reader)));
  }

  /** Like {@link #read}, for a reader that is too slow for an event loop. */
  public <T> Uni<Versioned<T>> readOnWorker(
      Call call, ReadOptions options, Function<State, T> reader) {
    return state(call, options)
        .flatMap(state ->
            Workers.offload(() ->
                Observation.of(Versioned.NONE, () -> reader.apply(state))
                    .slowIf(true)
                    .result(state)));
  }

  /**
   * Builds a slow response that many clients ask for at once, from the newest local state. Builds
   * with equal keys take turns on one worker; see {@link SharedBuilds}. The result arrives on the
   * event loop.
   */
  public <T> Uni<T> buildShared(Object key, Function<State, T> build) {
    return Workers.resumeOnEventLoop(builds.run(key, build));
  }

  /** Returns the value as soon as the caller does not have it, or "unchanged" at the timeout. */
  public <T> Uni<Versioned<T>> poll(
      Call call, ReadOptions options, WatchPoint point, StateQuery<T> query) {
    return poll(call, options, point, Subscription.NONE, query);
  }

  /**
   * Polls for a tracked subscriber: reports the version sent, and always closes the subscription.
   */
  public <T> Uni<Versioned<T>> poll(
      Call call,
      ReadOptions options,
      WatchPoint point,
      Subscription subscription,
      StateQuery<T> query) {
    var request = new LongPoll.Request<>(call, options, point, query, subscription);
    Uni<Versioned<T>> result = Uni.createFrom().deferred(() -> start(request));
    return subscription == Subscription.NONE
        ? result
        : result
            .onTermination()
            .invoke((sent, failure, cancelled) -> {
              if (sent != null) {
                subscription.markSent(sent.version());
              } else if (failure instanceof MusterException error && error.version() >= 0) {
                subscription.markSent(error.version());
              }
              subscription.close();
            });
  }

  /** Yields a value at the timeout, at a shutdown, or when the waits of the call's group end. */
  public <T> Uni<Versioned<T>> awaitEnd(Call call, ReadOptions options, T value) {
    Function<State, Uni<Versioned<T>>> wait =
        state -> {
          Versioned<T> result = Versioned.at(state.revision(), value);
          return options.timeout().isZero()
              ? Uni.createFrom().item(result)
              : new EmptyWait<>(this, call, result).start(options.timeout());
        };
    State local = store.local();
    return satisfies(local, options)
        ? wait.apply(local)
        : ReleasingFlatten.flatten(storedState(call, options).map(wait));
  }

  private <T> Uni<Versioned<T>> start(LongPoll.Request<T> request) {
    State local = store.local();
    if (satisfies(local, request.options())) {
      return LongPoll.run(this, request, local);
    }
    Uni<State> state = storedState(request.call(), request.options());
    return request.flatMap(state, reached -> LongPoll.run(this, request, reached));
  }

  private static boolean satisfies(State local, ReadOptions options) {
    return !options.linearizable() && local.revision() >= options.minRevision();
  }

  /** Returns a state that satisfies the options' consistency and minimum revision. */
  public Uni<State> state(Call call, ReadOptions options) {
    return storedState(call, options).map(call::view);
  }

  /** Like {@link #state}, but without {@link Call#view}, whose nodes cannot be watched. */
  Uni<State> storedState(Call call, ReadOptions options) {
    if (!options.linearizable()) {
      // Deferred, or a wait that follows would retain this state through its upstream.
      return Uni.createFrom().deferred(() -> atLeast(call, store.local(), options.minRevision()));
    }
    return reads
        .linearizable()
        .onFailure(UnavailableException.class)
        .transform(failure -> noQuorum())
        .flatMap(state -> atLeast(call, state, options.minRevision()));
  }

  private Uni<State> atLeast(Call call, State state, long revision) {
    return state.revision() >= revision
        ? Uni.createFrom().item(state)
        : Workers.resumeOnEventLoop(
            Uni.createFrom().completionStage(() -> catchUp(call, revision)));
  }

  private CompletableFuture<State> catchUp(Call call, long revision) {
    WaitingCalls.Ticket ticket = waiting.enter(call);
    CompletableFuture<State> reached = store.at(revision);
    CompletableFuture<State> result = reached.copy();
    Runnable abort = () -> result.completeExceptionally(notReached(revision));
    long timer = vertx.setTimer(RequestLimits.MIN_REVISION_WAIT_MILLIS, fired -> abort.run());
    ticket.whenDraining(abort);
    var _ =
        result.whenComplete((state, error) -> {
          vertx.cancelTimer(timer);
          reached.cancel(false);
          ticket.release();
        });
    return result;
  }

  /** Applies a reader, and stamps its error with the state's revision. */
  static <T extends @Nullable Object> T evaluate(State state, Function<State, T> reader) {
    try {
      return reader.apply(state);
    } catch (MusterException error) {
      throw error.at(state.revision());
    }
  }

  private static MusterException noQuorum() {
    return new MusterException(
            ErrorCode.UNAVAILABLE,
            "A linearizable read requires a quorum, which this node cannot reach. Use"
                + " consistency=local to read possibly stale data.")
        .header("Retry-After", "1");
  }

  private MusterException notReached(long revision) {
    long actual = store.local().revision();
    return new MusterException(
            ErrorCode.REVISION_NOT_REACHED,
            "This node has not reached revision " + revision + "; it is at " + actual + ".")
        .with("wanted", revision)
        .with("actual", actual)
        .header("Retry-After", "1");
  }

  Executor tasksOf(EventLoop eventLoop) {
    return loopTasks.computeIfAbsent(
        eventLoop,
        loop ->
            new LoopTasks(
                loop,
                task -> {
                  // A loop looks for due tasks only once per iteration.
                  var _ = loop.schedule(task, 0, TimeUnit.MILLISECONDS);
                },
                System::nanoTime));
  }

  PollWorkers pollWorkers() {
    return pollWorkers;
  }

  ReplicatedStore store() {
    return store;
  }

  WaitingCalls waiting() {
    return waiting;
  }

  Vertx vertx() {
    return vertx;
  }
}

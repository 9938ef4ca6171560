package dev.muster.service.watch;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Errors;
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
import java.util.List;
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
  private static final Executor POOL = task -> Infrastructure.getDefaultWorkerPool().execute(task);

  private final ReplicatedStore store;
  private final WaitingCalls waiting;
  private final Vertx vertx;
  private final SharedReads reads;
  private final SharedBuilds<State> builds;
  private final PollWorkers pollWorkers = new PollWorkers(POOL);

  private final WaitGroups groups;
  private final Map<EventLoop, LoopTasks> loopTasks = new ConcurrentHashMap<>();

  public BlockingQueries(ReplicatedStore store, WaitingCalls waiting, Vertx vertx) {
    this.store = store;
    this.waiting = waiting;
    this.vertx = vertx;
    this.reads = new SharedReads(store);
    this.groups = new WaitGroups(store);
    this.builds = new SharedBuilds<>(store::local);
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
            Workers.offload(
                () -> Versioned.at(state.revision(), evaluate(state, reader)).largeIf(true)));
  }

  /**
   * Builds a slow response that many clients ask for at once, from the newest local state. Builds
   * with equal keys take turns on one worker; see {@link SharedBuilds}. The result arrives on the
   * event loop.
   */
  public <T> Uni<T> buildShared(Object key, Function<State, T> build) {
    return Workers.resumeOnEventLoop(builds.run(key, POOL, build));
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
    return poll(new Watch<>(call, options, point, subscription, query));
  }

  /** Runs one watch, whose caller has been authorized. */
  public <T> Uni<Versioned<T>> poll(Watch<T> watch) {
    return new Poll<>(this, watch, List.of()).start(watch.options.timeout());
  }

  /**
   * Runs a step of a poll on a worker, with the newest state. Steps with equal keys take turns. The
   * result arrives on the event loop.
   */
  <T> Uni<T> onWorker(WatchPoint point, @Nullable Object key, Function<State, T> step) {
    Executor queue = pollWorkers.of(point);
    return Workers.resumeOnEventLoop(
        key == null
            ? Uni.createFrom().item(() -> step.apply(store.local())).runSubscriptionOn(queue)
            : builds.run(List.of(point, key), queue, step));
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
        .transform(failure -> Errors.namingFullDisk(noQuorum(), store))
        .flatMap(state -> atLeast(call, state, options.minRevision()));
  }

  Uni<State> atLeast(Call call, State state, long revision) {
    return state.revision() >= revision
        ? Uni.createFrom().item(state)
        : Workers.resumeOnEventLoop(
            Uni.createFrom().completionStage(() -> catchUp(call, revision)));
  }

  private CompletableFuture<State> catchUp(Call call, long revision) {
    WaitingCalls.Ticket ticket = waiting.enter(call);
    CompletableFuture<State> reached = store.at(revision);
    CompletableFuture<State> result = reached.copy();
    Runnable abort = () -> result.completeExceptionally(notReached(revision, store.local()));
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

  static MusterException notReached(long revision, State state) {
    long actual = state.revision();
    return new MusterException(
            ErrorCode.REVISION_NOT_REACHED,
            "This node has not reached revision " + revision + "; it is at " + actual + ".")
        .with("wanted", revision)
        .with("actual", actual)
        .header("Retry-After", "1");
  }

  /** Returns how many waits the store does not count, because they share another poll's watch. */
  public int sharedWatches() {
    return groups.sharedWatches();
  }

  WaitGroups groups() {
    return groups;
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

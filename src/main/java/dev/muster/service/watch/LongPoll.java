package dev.muster.service.watch;

import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats a query until it finds a version that the caller does not have. */
final class LongPoll<T> extends Wait<Versioned<T>> {
  /** A fingerprint up to this size is already counted in {@link WaitingCalls#CALL_BYTES}. */
  private static final int SMALL_FINGERPRINT_BYTES = 1 << 10;

  private final Request<T> request;
  private final byte @Nullable [] fingerprint;
  private long revision;

  /** The depth of the watched path's nearest ancestor that exists, or of the path itself. */
  private int existingDepth;

  private long version;

  record Request<T>(
      Call call,
      ReadOptions options,
      WatchPoint point,
      StateQuery<T> query,
      Subscription subscription) {
    @Nullable Observation<T> observeInline(State state) {
      return BlockingQueries.evaluate(state, query::observeInline);
    }

    Uni<Observation<T>> observeOnWorker(State state) {
      return Workers.offload(() -> BlockingQueries.evaluate(state, query::observe));
    }

    /** Continues after an asynchronous step, whose data a wait must not retain. */
    <V> Uni<Versioned<T>> flatMap(Uni<V> step, Function<V, Uni<Versioned<T>>> next) {
      return options.timeout().isZero()
          ? step.flatMap(next::apply)
          : ReleasingFlatten.flatten(step.map(next));
    }

    boolean isKnown(Observation<T> observation) {
      return options.known().contains(observation.version());
    }
  }

  private LongPoll(
      BlockingQueries queries,
      Request<T> request,
      State state,
      long version,
      byte @Nullable [] fingerprint) {
    super(queries, request.call);
    this.request = request;
    this.version = version;
    this.fingerprint = fingerprint;
    advanceTo(state);
  }

  /** Evaluates the query, and responds or waits. */
  static <T> Uni<Versioned<T>> run(BlockingQueries queries, Request<T> request, State state) {
    Observation<T> inline = request.observeInline(state);
    return inline != null
        ? respondOrWait(queries, request, state, inline)
        : request.flatMap(
            request.observeOnWorker(state), found -> respondOrWait(queries, request, state, found));
  }

  private static <T> Uni<Versioned<T>> respondOrWait(
      BlockingQueries queries, Request<T> request, State state, Observation<T> observation) {
    if (!request.isKnown(observation)) {
      return observation.build(state);
    }
    long version = observation.version();
    Duration timeout = request.options.timeout();
    if (timeout.isZero()) {
      return Uni.createFrom().item(Versioned.unchanged(state.revision(), version));
    }
    Supplier<byte[]> fingerprint = observation.fingerprint();
    if (fingerprint != null && observation.slow()) {
      return request.flatMap(
          Workers.offload(fingerprint),
          bytes -> new LongPoll<>(queries, request, state, version, bytes).start(timeout));
    }
    byte[] bytes = fingerprint == null ? null : fingerprint.get();
    return new LongPoll<>(queries, request, state, version, bytes).start(timeout);
  }

  /** Records the state's revision but not the state, which would keep replaced data in memory. */
  private void advanceTo(State state) {
    revision = state.revision();
    Path path = request.point.path();
    existingDepth = path.depth();
    while (existingDepth > 0 && state.tree().find(path.ancestor(existingDepth)) == null) {
      existingDepth--;
    }
  }

  @Override
  protected void retain(WaitingCalls.Ticket ticket) {
    if (fingerprint != null && fingerprint.length > SMALL_FINGERPRINT_BYTES) {
      ticket.retain(fingerprint, fingerprint.length);
    }
  }

  @Override
  protected void await() {
    watch(request.point, revision);
    request.query.dependencies().forEach(point -> watch(point, revision));
    // An absent node gets no event when its namespace is deleted, so watch its nearest ancestor.
    Path path = request.point.path();
    if (existingDepth < path.depth()) {
      watch(WatchPoint.node(path.ancestor(existingDepth)), revision);
    }
  }

  @Override
  protected void changed(WatchPoint point, Changes changes) {
    unwatchAll();
    State state = latest();
    Observation<T> inline = request.observeInline(state);
    if (inline != null) {
      compare(state, inline);
    } else {
      then(request.observeOnWorker(state), found -> compare(state, found));
    }
  }

  private void compare(State state, Observation<T> observation) {
    boolean known = request.isKnown(observation);
    Supplier<byte[]> current = observation.fingerprint();
    if (known || fingerprint == null || current == null) {
      proceed(state, observation, known);
    } else {
      then(
          observation.slow(),
          current,
          bytes -> proceed(state, observation, Arrays.equals(fingerprint, bytes)));
    }
  }

  private void proceed(State state, Observation<T> observation, boolean same) {
    if (same) {
      advanceTo(state);
      version = observation.version();
      request.subscription.markCurrent(version);
      await();
    } else {
      then(observation.slow(), () -> observation.result(state), this::finish);
    }
  }

  @Override
  protected Versioned<T> timedOut() {
    return Versioned.unchanged(revision, version);
  }
}

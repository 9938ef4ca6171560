package dev.muster.service.watch;

import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats a query until it finds a version that the caller does not have. */
final class LongPoll<T> extends Wait<Versioned<T>> {
  /** A fingerprint up to this size is already counted in {@link WaitingCalls#CALL_BYTES}. */
  private static final int SMALL_FINGERPRINT_BYTES = 1 << 10;

  private final Request<T> request;
  private final @Nullable Bytes fingerprint;
  private long revision;

  /** The depth of the watched path's nearest ancestor that exists, or of the path itself. */
  private int existingDepth;

  private long version;

  private boolean isEvaluating;
  private boolean isExpired;

  record Request<T>(
      Call call,
      ReadOptions options,
      WatchPoint point,
      StateQuery<T> query,
      Subscription subscription) {
    @Nullable Observation<T> observeInline(State state) {
      return BlockingQueries.evaluate(call.view(state), query::observeInline);
    }

    Observation<T> observe(State state) {
      return BlockingQueries.evaluate(call.view(state), query::observe);
    }

    Uni<Observation<T>> observeOnWorker(BlockingQueries queries, State state) {
      return queries.pollWorkers().run(point, () -> observe(state));
    }

    /** Continues after an asynchronous step, whose data a wait must not retain. */
    <V> Uni<Versioned<T>> flatMap(Uni<V> step, Function<V, Uni<Versioned<T>>> next) {
      return options.timeout().isZero()
          ? step.flatMap(next::apply)
          : ReleasingFlatten.flatten(step.map(next));
    }

    boolean isKnown(Observation<T> observation) {
      return observation.isUnchanged() || options.known().contains(observation.version());
    }

    /**
     * Builds the response, unless the caller already has it.
     *
     * @param known the fingerprint of the caller's value, if an earlier evaluation has taken it
     */
    Outcome<T> evaluate(State state, Observation<T> found, @Nullable Bytes known) {
      if (isKnown(found)) {
        Bytes fingerprint = needsFingerprint(found, known) ? fingerprint(found) : known;
        return new Outcome<>(state, found.version(), fingerprint, null);
      }
      boolean isSame = known != null && Objects.equals(known, fingerprint(found));
      if (!isSame) {
        call.requireRoomForResult(found.slow());
      }
      return new Outcome<>(state, found.version(), known, isSame ? null : found.result(state));
    }

    boolean evaluatesInline(Observation<T> found, @Nullable Bytes known) {
      return !found.slow() || (isKnown(found) && !needsFingerprint(found, known));
    }

    /** Like {@link #evaluate}. A cached response is built from the newest state instead. */
    Uni<Outcome<T>> evaluateOnWorker(
        BlockingQueries queries, State state, Observation<T> found, @Nullable Bytes known) {
      String key = found.cacheKey();
      return key == null
          ? queries.pollWorkers().run(point, () -> evaluate(state, found, known))
          : queries.buildShared(
              List.of(point, key), newest -> evaluate(newest, observe(newest), known));
    }

    private boolean needsFingerprint(Observation<T> found, @Nullable Bytes known) {
      return known == null && found.fingerprint() != null && !options.timeout().isZero();
    }

    private static @Nullable Bytes fingerprint(Observation<?> found) {
      Supplier<byte[]> fingerprint = found.fingerprint();
      return fingerprint == null ? null : Bytes.wrap(fingerprint.get());
    }
  }

  /** The result of one evaluation. It has no response if the caller's value is still current. */
  record Outcome<T>(
      State state, long version, @Nullable Bytes fingerprint, @Nullable Versioned<T> response) {}

  private LongPoll(BlockingQueries queries, Request<T> request, Outcome<T> current) {
    super(queries, request.call);
    this.request = request;
    this.fingerprint = current.fingerprint;
    advanceTo(current);
  }

  /** Evaluates the query, and responds or waits. */
  static <T> Uni<Versioned<T>> run(BlockingQueries queries, Request<T> request, State state) {
    Observation<T> inline = request.observeInline(state);
    return inline != null
        ? respondOrWait(queries, request, state, inline)
        : request.flatMap(
            request.observeOnWorker(queries, state),
            found -> respondOrWait(queries, request, state, found));
  }

  private static <T> Uni<Versioned<T>> respondOrWait(
      BlockingQueries queries, Request<T> request, State state, Observation<T> found) {
    return request.evaluatesInline(found, null)
        ? respondOrWait(queries, request, request.evaluate(state, found, null))
        : request.flatMap(
            request.evaluateOnWorker(queries, state, found, null),
            outcome -> respondOrWait(queries, request, outcome));
  }

  private static <T> Uni<Versioned<T>> respondOrWait(
      BlockingQueries queries, Request<T> request, Outcome<T> outcome) {
    if (outcome.response != null) {
      return Uni.createFrom().item(outcome.response);
    }
    Duration timeout = request.options.timeout();
    return timeout.isZero()
        ? Uni.createFrom().item(Versioned.unchanged(outcome.state.revision(), outcome.version))
        : new LongPoll<>(queries, request, outcome).start(timeout);
  }

  /** Records the state's revision but not the state, which would keep replaced data in memory. */
  private void advanceTo(Outcome<T> current) {
    State state = current.state;
    version = current.version;
    revision = state.revision();
    Path path = request.point.path();
    existingDepth = path.depth();
    while (existingDepth > 0 && state.tree().find(path.ancestor(existingDepth)) == null) {
      existingDepth--;
    }
  }

  @Override
  protected void retain(WaitingCalls.Ticket ticket) {
    if (fingerprint != null && fingerprint.length() > SMALL_FINGERPRINT_BYTES) {
      ticket.retain(fingerprint.array(), fingerprint.length());
    }
  }

  @Override
  protected void await() {
    watch(request.point, revision);
    request.query.dependencies().forEach(point -> watch(point, revision));
    CompletableFuture<?> further = request.query.watch(revision);
    if (further != null) {
      watch(further, any -> evaluateAgain());
    }
    // An absent node gets no event when its namespace is deleted, so watch its nearest ancestor.
    Path path = request.point.path();
    if (existingDepth < path.depth()) {
      watch(WatchPoint.node(path.ancestor(existingDepth)), revision);
    }
  }

  @Override
  protected void changed(WatchPoint point, Changes changes) {
    evaluateAgain();
  }

  /** An evaluation on a worker is awaited, because it may record a delivery. */
  @Override
  protected void expire() {
    isExpired = true;
    if (isEvaluating) {
      return;
    }
    if (request.query.mayHaveNewVersion(latest(), revision)) {
      evaluateAgain();
    } else {
      super.expire();
    }
  }

  private void evaluateAgain() {
    isEvaluating = true;
    unwatchAll();
    State state = latest();
    Observation<T> inline = request.observeInline(state);
    if (inline != null) {
      compare(state, inline);
    } else {
      then(request.observeOnWorker(queries(), state), found -> compare(state, found));
    }
  }

  private void compare(State state, Observation<T> found) {
    if (request.evaluatesInline(found, fingerprint)) {
      proceed(request.evaluate(state, found, fingerprint));
    } else {
      then(request.evaluateOnWorker(queries(), state, found, fingerprint), this::proceed);
    }
  }

  private void proceed(Outcome<T> outcome) {
    isEvaluating = false;
    if (outcome.response != null) {
      finish(outcome.response);
    } else {
      advanceTo(outcome);
      request.subscription.markCurrent(version);
      if (isExpired) {
        finish(timedOut());
      } else {
        await();
      }
    }
  }

  @Override
  protected Versioned<T> timedOut() {
    return Versioned.unchanged(revision, version);
  }
}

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
    Uni<Observation<T>> observe(State state) {
      Observation<T> observation = BlockingQueries.evaluate(state, query::observeInline);
      return observation != null
          ? Uni.createFrom().item(observation)
          : Workers.offload(() -> BlockingQueries.evaluate(state, query::observe));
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

  /** Evaluates the query, and returns the step that responds or waits. */
  static <T> Uni<Uni<Versioned<T>>> prepare(
      BlockingQueries queries, Request<T> request, State state) {
    return request
        .observe(state)
        .flatMap(
            observation -> {
              if (!request.isKnown(observation)) {
                return Uni.createFrom().item(observation.build(state));
              }
              Duration timeout = request.options.timeout();
              if (timeout.isZero()) {
                Versioned<T> unchanged =
                    Versioned.unchanged(state.revision(), observation.version());
                return Uni.createFrom().item(Uni.createFrom().item(unchanged));
              }
              return fingerprint(observation)
                  .map(
                      bytes ->
                          new LongPoll<>(queries, request, state, observation.version(), bytes)
                              .start(timeout));
            });
  }

  private static Uni<byte[]> fingerprint(Observation<?> observation) {
    Supplier<byte[]> bytes = observation.fingerprint();
    return bytes == null ? Uni.createFrom().nullItem() : Workers.run(observation.slow(), bytes);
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
    then(
        request.observe(state),
        observation -> then(isSame(observation), same -> proceed(state, observation, same)));
  }

  private Uni<Boolean> isSame(Observation<T> observation) {
    boolean known = request.isKnown(observation);
    return known || fingerprint == null
        ? Uni.createFrom().item(known)
        : fingerprint(observation).map(bytes -> Arrays.equals(fingerprint, bytes));
  }

  private void proceed(State state, Observation<T> observation, boolean same) {
    if (same) {
      advanceTo(state);
      version = observation.version();
      request.subscription.markCurrent(version);
      await();
    } else {
      then(observation.build(state), this::finish);
    }
  }

  @Override
  protected Versioned<T> timedOut() {
    return Versioned.unchanged(revision, version);
  }
}

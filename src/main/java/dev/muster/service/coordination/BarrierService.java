package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Barriers;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads, awaits, raises and lifts barriers. */
@Singleton
public class BarrierService {
  private final Barriers barriers;
  private final CoordinationCalls calls;
  private final BlockingQueries queries;

  BarrierService(Barriers barriers, CoordinationCalls calls, BlockingQueries queries) {
    this.barriers = barriers;
    this.calls = calls;
    this.queries = queries;
  }

  public record BarrierStatus(
      String name, boolean raised, long revision, @Nullable Long sinceMillis) {}

  public record BarrierPage(
      List<BarrierStatus> barriers, @Nullable String next, @Nullable Boolean filtered) {}

  public Uni<Versioned<BarrierPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return calls.list(
        call,
        namespace,
        Barriers.COLLECTION,
        options,
        (state, all, filtered) ->
            cursor.page(
                all,
                BarrierService::ifRaised,
                (page, next) -> new BarrierPage(page, next, filtered)));
  }

  public Uni<Versioned<BarrierStatus>> get(Call call, PrimitiveKey key, ReadOptions options) {
    StateQuery<BarrierStatus> query =
        state -> {
          BarrierStatus status = status(state, key);
          return Observation.of(status.revision(), () -> status);
        };
    return calls.poll(call, key, options, WatchPoint.node(Barriers.raisedPath(key)), query);
  }

  /** Returns the barrier once it is lifted or the timeout has passed. */
  public Uni<Versioned<BarrierStatus>> awaitLifted(
      Call call, PrimitiveKey key, ReadOptions options) {
    Predicate<State> lifted = state -> !status(state, key).raised();
    List<WatchPoint> points = List.of(WatchPoint.node(Barriers.raisedPath(key)));
    return call.perform(Action.READ, address(key))
        .run(() ->
            queries
                .state(call, options)
                // A client must not pass just because this node lags.
                .flatMap(state ->
                    lifted.test(state) ? calls.linearizable() : Uni.createFrom().item(state))
                .flatMap(state ->
                    lifted.test(state)
                        ? Uni.createFrom().item(state)
                        : calls.awaitState(call, options.timeout(), lifted, now -> points))
                .invoke(() -> call.markWaited(options.timeout()))
                .map(state -> versioned(state.revision(), status(state, key))));
  }

  public Uni<Versioned<BarrierStatus>> raise(Call call, PrimitiveKey key) {
    return call.perform(Action.BARRIER_PUT, address(key))
        .submit(
            () -> fenced(call).raise(key),
            update -> updated(key, update).createdIf(update.changed()));
  }

  public Uni<Versioned<BarrierStatus>> lift(
      Call call, PrimitiveKey key, Precondition precondition) {
    return call.perform(Action.BARRIER_DELETE, address(key))
        .submit(() -> fenced(call).lift(key, precondition), update -> updated(key, update));
  }

  private Barriers fenced(Call call) {
    return call.fenced(barriers, barriers::withStore);
  }

  private static @Nullable BarrierStatus ifRaised(String name, Node barrier) {
    Stat raised = Barriers.raised(barrier);
    return raised == null ? null : status(name, raised);
  }

  private static BarrierStatus status(State state, PrimitiveKey key) {
    return status(key.name(), Barriers.raised(key.find(state)));
  }

  private static BarrierStatus status(String name, @Nullable Stat raised) {
    return raised == null
        ? new BarrierStatus(name, false, Versioned.ABSENT, null)
        : new BarrierStatus(name, true, raised.createdRevision(), raised.createdMillis());
  }

  private static Versioned<BarrierStatus> updated(PrimitiveKey key, Barriers.Update update) {
    return versioned(update.revision(), status(key.name(), update.raised()));
  }

  private static Versioned<BarrierStatus> versioned(long revision, BarrierStatus status) {
    return Versioned.at(revision, status).withVersion(status.revision());
  }
}

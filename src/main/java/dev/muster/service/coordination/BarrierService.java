package dev.muster.service.coordination;

import dev.muster.coordination.Place;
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
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Barriers, which block their waiters from when they are raised until they are lifted. */
@Singleton
public class BarrierService {
  private final Barriers barriers;
  private final Places places;
  private final BlockingQueries queries;

  BarrierService(Barriers barriers, Places places, BlockingQueries queries) {
    this.barriers = barriers;
    this.places = places;
    this.queries = queries;
  }

  /** A barrier. The revision is the one that raised it, or 0 if it is not raised. */
  public record BarrierStatus(
      String name, boolean raised, long revision, @Nullable Long sinceMillis) {}

  public record BarrierPage(List<BarrierStatus> barriers, @Nullable String next) {}

  public Uni<Versioned<BarrierPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return places.list(
        call,
        namespace,
        Barriers.COLLECTION,
        options,
        (state, all) -> cursor.page(all, BarrierService::ifRaised, BarrierPage::new));
  }

  public Uni<Versioned<BarrierStatus>> get(Call call, Place place, ReadOptions options) {
    StateQuery<BarrierStatus> query =
        state -> {
          BarrierStatus status = status(place.name(), Barriers.find(state, place));
          return Observation.of(status.revision(), () -> status);
        };
    return places.poll(call, place, options, WatchPoint.node(Barriers.raised(place)), query);
  }

  /** Returns the barrier once it is lifted or the timeout has passed. */
  public Uni<Versioned<BarrierStatus>> awaitLifted(Call call, Place place, ReadOptions options) {
    Predicate<State> lifted = state -> Barriers.find(state, place) == null;
    List<WatchPoint> points = List.of(WatchPoint.node(Barriers.raised(place)));
    return call.perform(Action.READ, Places.address(place))
        .run(
            () ->
                queries
                    .state(call, options)
                    // A client must not pass just because this node lags.
                    .flatMap(
                        state -> lifted.test(state) ? places.fresh() : Uni.createFrom().item(state))
                    .flatMap(
                        state ->
                            lifted.test(state)
                                ? Uni.createFrom().item(state)
                                : places.until(call, options.timeout(), lifted, now -> points))
                    .invoke(() -> call.markWaited(options.timeout()))
                    .map(
                        state ->
                            versioned(
                                state.revision(),
                                status(place.name(), Barriers.find(state, place)))));
  }

  public Uni<Versioned<BarrierStatus>> raise(Call call, Place place) {
    return call.perform(Action.BARRIER_PUT, Places.address(place))
        .submit(
            () -> call.fenced(barriers, barriers::over).raise(place),
            after -> written(place, after).createdIf(after.changed()));
  }

  public Uni<Versioned<BarrierStatus>> lift(Call call, Place place) {
    return call.perform(Action.BARRIER_DELETE, Places.address(place))
        .submit(
            () -> call.fenced(barriers, barriers::over).lift(place),
            after -> written(place, after));
  }

  private static @Nullable BarrierStatus ifRaised(String name, Node node) {
    BarrierStatus status = status(name, Barriers.find(node));
    return status.raised() ? status : null;
  }

  private static BarrierStatus status(String name, @Nullable Node raised) {
    return raised == null
        ? new BarrierStatus(name, false, Versioned.ABSENT, null)
        : new BarrierStatus(
            name, true, raised.stat().createdRevision(), raised.stat().createdMillis());
  }

  private static Versioned<BarrierStatus> written(Place place, Barriers.Standing after) {
    boolean raised = after.sinceRevision() > 0;
    return versioned(
        after.revision(),
        new BarrierStatus(
            place.name(), raised, after.sinceRevision(), raised ? after.sinceMillis() : null));
  }

  private static Versioned<BarrierStatus> versioned(long revision, BarrierStatus status) {
    return Versioned.at(revision, status).withVersion(status.revision());
  }
}

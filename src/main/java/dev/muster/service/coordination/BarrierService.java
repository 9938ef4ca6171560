package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Barriers, which block their waiters from when they are raised until they are lifted. */
@Singleton
public class BarrierService {
  private static final String COLLECTION = "barriers";

  /** The child node that exists while the barrier is raised. */
  private static final String RAISED = "raised";

  private final OptimisticWriter writer;
  private final CoordinationCalls calls;
  private final BlockingQueries queries;

  BarrierService(ReplicatedStore store, CoordinationCalls calls, BlockingQueries queries) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
    this.calls = calls;
    this.queries = queries;
  }

  public record BarrierStatus(
      String name, boolean raised, long revision, @Nullable Long sinceMillis) {}

  public record BarrierPage(List<BarrierStatus> barriers, @Nullable String next) {}

  public static PrimitiveKey key(String namespace, String name) {
    return new PrimitiveKey(namespace, COLLECTION, CoordinationLimits.checkName("barrier", name));
  }

  public Uni<Versioned<BarrierPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return calls.list(
        call,
        namespace,
        COLLECTION,
        options,
        (state, all) -> cursor.page(all, BarrierService::ifRaised, BarrierPage::new));
  }

  public Uni<Versioned<BarrierStatus>> get(Call call, PrimitiveKey key, ReadOptions options) {
    StateQuery<BarrierStatus> query =
        state -> {
          BarrierStatus status = status(key.name(), key.find(state));
          return Observation.of(status.revision(), () -> status);
        };
    return calls.poll(call, key, options, WatchPoint.node(key.path().child(RAISED)), query);
  }

  /** Returns the barrier once it is lifted or the timeout has passed. */
  public Uni<Versioned<BarrierStatus>> awaitLifted(
      Call call, PrimitiveKey key, ReadOptions options) {
    Predicate<State> lifted = state -> !status(key.name(), key.find(state)).raised();
    List<WatchPoint> points = List.of(WatchPoint.node(key.path().child(RAISED)));
    return call.perform(Action.READ, address(key))
        .run(
            () ->
                queries
                    .state(call, options)
                    // A client must not pass just because this node lags.
                    .flatMap(
                        state ->
                            lifted.test(state)
                                ? calls.linearizable()
                                : Uni.createFrom().item(state))
                    .flatMap(
                        state ->
                            lifted.test(state)
                                ? Uni.createFrom().item(state)
                                : calls.awaitState(call, options.timeout(), lifted, now -> points))
                    .invoke(() -> call.markWaited(options.timeout()))
                    .map(state -> current(state, key)));
  }

  public Uni<Versioned<BarrierStatus>> raise(Call call, PrimitiveKey key) {
    Change create = Change.Create.persistent(key.path().child(RAISED), Bytes.EMPTY);
    Function<Reply.Done, Versioned<BarrierStatus>> created =
        done ->
            versioned(done.revision(), raised(key.name(), Primitives.lastStat(done)))
                .createdIf(true);
    return write(
        call,
        Action.BARRIER_PUT,
        key,
        state -> {
          Versioned<BarrierStatus> before = current(state, key);
          return before.get().raised()
              ? new WriteDecision.Return<>(before)
              : Primitives.submit(state, key, List.of(create), created);
        });
  }

  public Uni<Versioned<BarrierStatus>> lift(Call call, PrimitiveKey key) {
    Change delete = new Change.Delete(key.path().child(RAISED));
    return write(
        call,
        Action.BARRIER_DELETE,
        key,
        state -> {
          Versioned<BarrierStatus> before = current(state, key);
          return !before.get().raised()
              ? new WriteDecision.Return<>(before)
              : Primitives.submit(
                  state,
                  key,
                  List.of(delete),
                  done -> versioned(done.revision(), status(key.name(), null)));
        });
  }

  private <T> Uni<Versioned<T>> write(
      Call call,
      Action action,
      PrimitiveKey key,
      Function<State, WriteDecision<Versioned<T>>> decide) {
    return call.perform(action, address(key))
        .submit(
            () -> call.fenced(writer, writer::withStore).run(key.path(), decide), result -> result);
  }

  private static @Nullable BarrierStatus ifRaised(String name, Node barrier) {
    BarrierStatus status = status(name, barrier);
    return status.raised() ? status : null;
  }

  private static BarrierStatus status(String name, @Nullable Node barrier) {
    Node raised = barrier == null ? null : barrier.child(RAISED);
    return raised == null
        ? new BarrierStatus(name, false, Versioned.ABSENT, null)
        : raised(name, raised.stat());
  }

  private static BarrierStatus raised(String name, Stat stat) {
    return new BarrierStatus(name, true, stat.createdRevision(), stat.createdMillis());
  }

  private static Versioned<BarrierStatus> current(State state, PrimitiveKey key) {
    return versioned(state.revision(), status(key.name(), key.find(state)));
  }

  private static Versioned<BarrierStatus> versioned(long revision, BarrierStatus status) {
    return Versioned.at(revision, status).withVersion(status.revision());
  }
}

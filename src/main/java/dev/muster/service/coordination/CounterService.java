package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Counters;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and changes shared counters. */
@Singleton
public class CounterService {
  private final Counters counters;
  private final CoordinationCalls calls;

  CounterService(Counters counters, CoordinationCalls calls) {
    this.counters = counters;
    this.calls = calls;
  }

  public record CounterValue(String name, long value, long revision) {}

  public record CounterPage(
      List<CounterValue> counters, @Nullable String next, @Nullable Boolean filtered) {}

  public record CounterChanged(String name, long value, long previous, long revision) {}

  public record CounterDeleted(String name, long revision) {}

  public Uni<Versioned<CounterPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return calls.list(
        call,
        namespace,
        Counters.COLLECTION,
        options,
        (state, all, filtered) ->
            cursor.page(
                all, CounterService::ifSet, (page, next) -> new CounterPage(page, next, filtered)));
  }

  public Uni<Versioned<CounterValue>> get(Call call, PrimitiveKey key, ReadOptions options) {
    StateQuery<CounterValue> query =
        state -> {
          Counters.Counter counter = Counters.of(state, key);
          return Observation.of(counter.modifiedRevision(), () -> value(key.name(), counter));
        };
    return calls.poll(call, key, options, WatchPoint.node(Counters.valuePath(key)), query);
  }

  public Uni<Versioned<CounterChanged>> add(Call call, PrimitiveKey key, long amount) {
    return call.perform(Action.COUNTER_CREATE, address(key))
        .submit(() -> fenced(call).add(key, amount), change -> changed(key, change));
  }

  public Uni<Versioned<CounterChanged>> set(
      Call call, PrimitiveKey key, long value, Precondition precondition) {
    return call.perform(Action.COUNTER_PUT, address(key))
        .submit(
            () -> fenced(call).set(key, value, precondition),
            change -> changed(key, change).createdIf(change.created()));
  }

  public Uni<Versioned<CounterDeleted>> delete(
      Call call, PrimitiveKey key, Precondition precondition) {
    return call.perform(Action.COUNTER_DELETE, address(key))
        .submit(
            () -> fenced(call).delete(key, precondition),
            revision -> Versioned.at(revision, new CounterDeleted(key.name(), revision)));
  }

  private Counters fenced(Call call) {
    return call.fenced(counters, counters::withStore);
  }

  private static @Nullable CounterValue ifSet(String name, Node node) {
    Counters.Counter counter = Counters.of(node);
    return counter.isSet() ? value(name, counter) : null;
  }

  private static CounterValue value(String name, Counters.Counter counter) {
    return new CounterValue(name, counter.value(), counter.modifiedRevision());
  }

  private static Versioned<CounterChanged> changed(PrimitiveKey key, Counters.Update change) {
    long version = change.after().modifiedRevision();
    var counter = new CounterChanged(key.name(), change.after().value(), change.before(), version);
    return Versioned.at(change.revision(), counter).withVersion(version);
  }
}

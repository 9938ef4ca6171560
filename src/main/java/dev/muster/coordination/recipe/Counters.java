package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Refusal;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Atomic 64-bit counters. A counter that is not set has the value 0. Thread-safe and non-blocking.
 * Futures fail with {@link MusterException} if a write is rejected.
 */
public final class Counters {
  public static final String COLLECTION = "counters";

  private static final String VALUE = "value";

  private final Steps steps;

  public Counters(Steps steps) {
    this.steps = steps;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Counters over(ReplicatedStore store) {
    return new Counters(steps.over(store));
  }

  /** Returns a counter's key, or fails if the name is invalid. */
  public static Place place(String namespace, String name) {
    return new Place(namespace, COLLECTION, CoordinationLimits.checkName("counter", name));
  }

  /** Returns the path of the node that stores the value. */
  public static Path value(Place place) {
    return place.path().child(VALUE);
  }

  /** A counter's value. The revision is 0 if the counter is not set. */
  public record Counter(long value, long modifiedRevision) {
    static final Counter UNSET = new Counter(0, 0);

    public boolean isSet() {
      return modifiedRevision > 0;
    }
  }

  /**
   * The result of a write.
   *
   * @param created whether {@link #set} created the counter; always false for {@link #add}
   */
  public record Changed(long before, Counter after, boolean created, long revision) {}

  /** Reads a counter, or fails if the namespace does not exist. */
  public static Counter of(State state, Place place) {
    return of(place.find(state));
  }

  /** Reads a counter from its node, which is null if the counter is unused. */
  public static Counter of(@Nullable Node node) {
    Node value = node == null ? null : node.child(VALUE);
    return value == null
        ? Counter.UNSET
        : new Counter(Long.parseLong(value.data().utf8()), value.stat().modifiedRevision());
  }

  /**
   * Adds to a counter, or fails with {@link ErrorCode#COUNTER_OVERFLOW}. The state machine computes
   * the sum, so concurrent additions never conflict or queue.
   */
  public CompletableFuture<Changed> add(Place place, long delta) {
    List<Change> changes = new ArrayList<>(place.prepare());
    changes.add(new Change.Add(value(place), delta));
    return steps
        .store()
        .submit(new Command.Transact(List.of(inNamespace(place)), changes))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Refused refused) {
                throw notAdded(place, delta, refused);
              }
              Reply.Done done = (Reply.Done) reply;
              long sum = sum(done, changes.size() - 1);
              return new Changed(sum - delta, counter(sum, done), false, done.revision());
            });
  }

  private static RuntimeException notAdded(Place place, long delta, Reply.Refused refused) {
    if (refused.index() == 0) {
      return place.unknownNamespace();
    }
    if (refused.why() != Refusal.NUMBER_OVERFLOW) {
      return new RejectedException(refused);
    }
    return new MusterException(
            ErrorCode.COUNTER_OVERFLOW,
            "Counter '"
                + place.name()
                + "' is "
                + refused.actual()
                + ". Adding "
                + delta
                + " would overflow a 64-bit integer.")
        .with(Map.of("value", refused.actual(), "add", delta));
  }

  /** Sets a counter if the precondition holds. */
  public CompletableFuture<Changed> set(Place place, long value, Precondition precondition) {
    return steps.run(
        place.path(),
        state -> {
          Counter before = of(state, place);
          demand(place, before, precondition);
          if (!before.isSet()) {
            return create(place, value);
          }
          return before.value() == value
              ? new Step.Tell<>(new Changed(value, before, false, state.revision()))
              : replace(place, value, precondition);
        });
  }

  private static Step<Changed> create(Place place, long value) {
    List<Change> changes = new ArrayList<>(place.prepare());
    changes.add(Change.Create.persistent(value(place), number(value)));
    return new Step.Submit<>(
        new Command.Transact(List.of(inNamespace(place)), changes),
        done -> new Changed(0, counter(value, done), true, done.revision()));
  }

  private static Step<Changed> replace(Place place, long value, Precondition precondition) {
    // Adding 0 returns the value at commit, which concurrent additions may have changed.
    List<Change> changes =
        List.of(new Change.Add(value(place), 0), new Change.SetData(value(place), number(value)));
    return new Step.Submit<>(
        new Command.Transact(List.of(asDemanded(place, precondition)), changes),
        done -> new Changed(sum(done, 0), counter(value, done), false, done.revision()));
  }

  private static Bytes number(long value) {
    return Bytes.utf8(Long.toString(value));
  }

  /** Returns the sum that the transaction's change at this index produced. */
  private static long sum(Reply.Done done, int change) {
    return Objects.requireNonNull(
        done.outcomes().get(change).sum(), "The addition returned no sum.");
  }

  private static Counter counter(long value, Reply.Done done) {
    return new Counter(value, Primitives.lastStat(done).modifiedRevision());
  }

  /** Deletes a counter if the precondition holds, and returns the revision. Idempotent. */
  public CompletableFuture<Long> delete(Place place, Precondition precondition) {
    return steps.run(
        place.path(),
        state -> {
          Counter before = of(state, place);
          demand(place, before, precondition);
          return before.isSet()
              ? new Step.Submit<>(
                  new Command.Transact(
                      List.of(asDemanded(place, precondition)),
                      List.of(new Change.Delete(value(place)))),
                  Reply.Done::revision)
              : new Step.Tell<>(state.revision());
        });
  }

  private static Guard inNamespace(Place place) {
    return new Guard.Exists(NamespaceNodes.path(place.namespace()));
  }

  /**
   * Requires that the counter still exists. Checks its revision only if the client asked for that,
   * because a stream of additions would otherwise starve the write.
   */
  private static Guard asDemanded(Place place, Precondition precondition) {
    return precondition instanceof Precondition.Modified modified
        ? new Guard.Modified(value(place), modified.revision())
        : new Guard.Exists(value(place));
  }

  private static void demand(Place place, Counter counter, Precondition precondition) {
    long actual = counter.modifiedRevision();
    if (precondition instanceof Precondition.Absent && counter.isSet()) {
      throw new MusterException(
              ErrorCode.ALREADY_EXISTS, "Counter '" + place.name() + "' already exists.")
          .withActual(actual);
    }
    boolean differs =
        precondition instanceof Precondition.Modified modified
            ? modified.revision() != actual
            : precondition instanceof Precondition.Present && !counter.isSet();
    if (differs) {
      throw new MusterException(
              ErrorCode.REVISION_CONFLICT,
              "Counter '"
                  + place.name()
                  + (counter.isSet()
                      ? "' was last modified by revision " + actual + ". Read it again and retry."
                      : "' does not exist."))
          .withActual(actual);
    }
  }
}

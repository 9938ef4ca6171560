package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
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

  private final OptimisticWriter writer;

  public Counters(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Counters withStore(ReplicatedStore store) {
    return new Counters(writer.withStore(store));
  }

  /** Returns a counter's key, or fails if the name is invalid. */
  public static PrimitiveKey key(String namespace, String name) {
    return new PrimitiveKey(namespace, COLLECTION, CoordinationLimits.checkName("counter", name));
  }

  /** Returns the path of the node that stores the value. */
  public static Path valuePath(PrimitiveKey key) {
    return key.path().child(VALUE);
  }

  /** A counter's value. The revision is 0 if the counter is not set. */
  public record Counter(long value, long modifiedRevision) {
    static final Counter UNSET = new Counter(0, 0);

    public boolean isSet() {
      return modifiedRevision > 0;
    }
  }

  /** The result of a write. Only {@link #set} reports that it created the counter. */
  public record Update(long before, Counter after, boolean created, long revision) {}

  /** Reads a counter, or fails if the namespace does not exist. */
  public static Counter of(State state, PrimitiveKey key) {
    return of(key.find(state));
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
  public CompletableFuture<Update> add(PrimitiveKey key, long delta) {
    List<Change> changes = new ArrayList<>(key.ensureNode());
    changes.add(new Change.Add(valuePath(key), delta));
    return writer
        .store()
        .submit(new Command.Transact(List.of(namespaceExists(key)), changes))
        .thenApply(reply -> {
          if (reply instanceof Reply.Rejected rejection) {
            throw additionError(key, delta, rejection);
          }
          Reply.Done done = (Reply.Done) reply;
          long sum = sum(done, changes.size() - 1);
          return new Update(sum - delta, counter(sum, done), false, done.revision());
        });
  }

  private static RuntimeException additionError(
      PrimitiveKey key, long delta, Reply.Rejected rejection) {
    if (rejection.index() == 0) {
      return key.unknownNamespace();
    }
    if (rejection.reason() != RejectionReason.NUMBER_OVERFLOW) {
      return new RejectedException(rejection);
    }
    String detail =
        "Counter '%s' is %s. Adding %s would overflow a 64-bit integer."
            .formatted(key.name(), rejection.actual(), delta);
    return new MusterException(ErrorCode.COUNTER_OVERFLOW, detail)
        .with(Map.of("value", rejection.actual(), "add", delta));
  }

  /** Sets a counter if the precondition holds. */
  public CompletableFuture<Update> set(PrimitiveKey key, long value, Precondition precondition) {
    return writer.run(
        key.path(),
        state -> {
          Counter before = of(state, key);
          checkPrecondition(key, before, precondition);
          if (!before.isSet()) {
            return create(key, value);
          }
          return before.value() == value
              ? new WriteDecision.Return<>(new Update(value, before, false, state.revision()))
              : replace(key, value, precondition);
        });
  }

  private static WriteDecision<Update> create(PrimitiveKey key, long value) {
    List<Change> changes = new ArrayList<>(key.ensureNode());
    changes.add(Change.Create.persistent(valuePath(key), encode(value)));
    return new WriteDecision.Submit<>(
        new Command.Transact(List.of(namespaceExists(key)), changes),
        done -> new Update(0, counter(value, done), true, done.revision()));
  }

  private static WriteDecision<Update> replace(
      PrimitiveKey key, long value, Precondition precondition) {
    // Adding 0 returns the value at commit, which concurrent additions may have changed.
    List<Change> changes =
        List.of(
            new Change.Add(valuePath(key), 0), new Change.SetData(valuePath(key), encode(value)));
    return new WriteDecision.Submit<>(
        new Command.Transact(List.of(guardFor(key, precondition)), changes),
        done -> new Update(sum(done, 0), counter(value, done), false, done.revision()));
  }

  private static Bytes encode(long value) {
    return Bytes.utf8(Long.toString(value));
  }

  /** Returns the sum that the transaction's change at this index produced. */
  private static long sum(Reply.Done done, int index) {
    return Objects.requireNonNull(done.results().get(index).sum(), "The addition returned no sum.");
  }

  private static Counter counter(long value, Reply.Done done) {
    return new Counter(value, Primitives.lastStat(done).modifiedRevision());
  }

  /** Deletes a counter if the precondition holds, and returns the revision. Idempotent. */
  public CompletableFuture<Long> delete(PrimitiveKey key, Precondition precondition) {
    return writer.run(
        key.path(),
        state -> {
          Counter before = of(state, key);
          checkPrecondition(key, before, precondition);
          return before.isSet()
              ? new WriteDecision.Submit<>(
                  new Command.Transact(
                      List.of(guardFor(key, precondition)),
                      List.of(new Change.Delete(valuePath(key)))),
                  Reply.Done::revision)
              : new WriteDecision.Return<>(state.revision());
        });
  }

  private static Guard namespaceExists(PrimitiveKey key) {
    return new Guard.Exists(NamespaceNodes.path(key.namespace()));
  }

  /**
   * Requires that the counter still exists. Checks its revision only if the client asked for that,
   * because a stream of additions would otherwise starve the write.
   */
  private static Guard guardFor(PrimitiveKey key, Precondition precondition) {
    return precondition instanceof Precondition.Modified modified
        ? new Guard.Modified(valuePath(key), modified.revision())
        : new Guard.Exists(valuePath(key));
  }

  private static void checkPrecondition(
      PrimitiveKey key, Counter counter, Precondition precondition) {
    long actual = counter.modifiedRevision();
    if (precondition instanceof Precondition.Absent && counter.isSet()) {
      throw new MusterException(
              ErrorCode.ALREADY_EXISTS, "Counter '" + key.name() + "' already exists.")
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
                  + key.name()
                  + (counter.isSet()
                      ? "' was last modified by revision " + actual + ". Read it again and retry."
                      : "' does not exist."))
          .withActual(actual);
    }
  }
}

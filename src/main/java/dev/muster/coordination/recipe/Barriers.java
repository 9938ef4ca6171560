package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Barriers, which block their waiters from when they are raised until they are lifted. Thread-safe
 * and non-blocking.
 */
public final class Barriers {
  public static final String COLLECTION = "barriers";

  private static final String RAISED = "raised";

  private final OptimisticWriter writer;

  public Barriers(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Barriers withStore(ReplicatedStore store) {
    return new Barriers(writer.withStore(store));
  }

  /** Returns a barrier's key, or fails if the name is invalid. */
  public static PrimitiveKey key(String namespace, String name) {
    return new PrimitiveKey(namespace, COLLECTION, CoordinationLimits.checkName("barrier", name));
  }

  /** Returns the path of the node that exists while the barrier is raised. */
  public static Path raisedPath(PrimitiveKey key) {
    return key.path().child(RAISED);
  }

  /** Returns the stat of the write that raised a barrier, or null if it is lifted or unused. */
  public static @Nullable Stat raised(@Nullable Node barrier) {
    Node raised = barrier == null ? null : barrier.child(RAISED);
    return raised == null ? null : raised.stat();
  }

  /**
   * The result of a write.
   *
   * @param raised null if the barrier is now lifted
   * @param changed false if the barrier was already in the requested state
   */
  public record Update(@Nullable Stat raised, boolean changed, long revision) {}

  /** Raises a barrier, unless it is raised already. Fails if the namespace does not exist. */
  public CompletableFuture<Update> raise(PrimitiveKey key) {
    return writer.run(
        key.path(),
        state -> {
          Stat raised = raised(key.find(state));
          return raised != null
              ? new WriteDecision.Return<>(new Update(raised, false, state.revision()))
              : Primitives.submit(
                  state,
                  key,
                  List.of(Change.Create.persistent(raisedPath(key), Bytes.EMPTY)),
                  done -> new Update(Primitives.lastStat(done), true, done.revision()));
        });
  }

  /** Lifts a barrier, unless it is lifted already. Fails if the namespace does not exist. */
  public CompletableFuture<Update> lift(PrimitiveKey key, Precondition precondition) {
    return writer.run(
        key.path(),
        state -> {
          Node barrier = key.find(state);
          Node raised = barrier == null ? null : barrier.child(RAISED);
          precondition.require("the raised barrier '" + key.name() + "'", raised);
          return raised == null
              ? new WriteDecision.Return<>(new Update(null, false, state.revision()))
              : Primitives.submit(
                  state,
                  key,
                  List.of(new Change.Delete(raisedPath(key))),
                  done -> new Update(null, true, done.revision()));
        });
  }
}

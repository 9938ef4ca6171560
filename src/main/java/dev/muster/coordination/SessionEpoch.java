package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.session.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pcollections.TreePMap;

/**
 * Orders a session's requests. A client raises its epoch when it gives up on a request, which a
 * proxy or a paused node may still deliver. Once a newer epoch is stored, that request can no
 * longer take or release anything.
 *
 * <p>An epoch above 0 is stored in a node that the session owns.
 *
 * @param number the request's epoch, or {@link #NONE}
 */
public record SessionEpoch(long session, long number) {
  /** The epoch of a request that names none, and is never refused. */
  public static final long NONE = -1;

  private static final Path ALL = Path.of("/muster/session-epochs");
  private static final String ATTRIBUTE = "epoch";

  /**
   * Stores this epoch if it is the session's newest, and returns whether it did. A full cluster
   * skips that, because it must still let the session release what it holds.
   */
  public CompletableFuture<Boolean> advance(OptimisticWriter writer) {
    if (number <= stored(writer.store().local())) {
      return CompletableFuture.completedFuture(false);
    }
    return writer
        .run(path(), this::advance)
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof RejectedException rejected
                    && rejected.rejection().reason() == RejectionReason.DATA_BUDGET
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  private WriteDecision<Boolean> advance(State state) {
    Primitives.requireSession(state, session);
    if (number <= stored(state)) {
      return new WriteDecision.Return<>(false);
    }
    var attributes = TreePMap.singleton(ATTRIBUTE, Long.toString(number));
    Change write =
        state.tree().find(path()) == null
            ? new Change.Create(
                path(), Bytes.EMPTY, attributes, new NodeLifetime.Ephemeral(session), false)
            : new Change.Put(path(), Bytes.EMPTY, attributes);
    List<Change> changes = List.of(new Change.Ensure(ALL, NodeLifetime.persistent()), write);
    return new WriteDecision.Submit<>(new Command.Transact(guards(state), changes), done -> true);
  }

  /** Returns guards that hold until the stored epoch changes. Fails if it is already newer. */
  public List<Guard> guards(State state) {
    if (number == NONE) {
      return List.of();
    }
    if (number < stored(state)) {
      throw new MusterException(
          ErrorCode.CONTENTION,
          "Session %s has moved from epoch %s to %s. Try again with its current epoch."
              .formatted(SessionId.format(session), number, stored(state)));
    }
    return List.of(Guard.asRead(path(), state.tree().find(path())));
  }

  private long stored(State state) {
    Node node = state.tree().find(path());
    return node == null ? 0 : Long.parseLong(node.attributes().getOrDefault(ATTRIBUTE, "0"));
  }

  private Path path() {
    return ALL.child(SessionId.format(session));
  }
}

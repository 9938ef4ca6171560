package dev.muster.store.replicated;

import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state, as one node sees it. All methods return at once, from any thread. Futures
 * complete on an executor of the ledger's, never on the thread that applies the log; they end in
 * bounded time, with {@link UnavailableException} where the cluster could not answer (no leader, no
 * quorum, shutting down). Cancelling a future forgets the wait, not the command.
 */
public interface ReplicatedStore {

  /**
   * A command that was applied.
   *
   * @param reply what came of it
   * @param state how things were right after it, while {@link #local} may be newer; newer itself if
   *     this node caught up by a snapshot meanwhile
   */
  record Applied(Reply reply, State state) {}

  /**
   * Puts a command through the log. Completes once this node has applied it, so that {@link #local}
   * shows its effect.
   *
   * @throws dev.muster.store.core.LimitExceededException at once, if the command passes a limit;
   *     nothing has happened
   */
  CompletableFuture<Applied> propose(Command command);

  /** As {@link #propose}, for who only needs the reply. */
  default CompletableFuture<Reply> submit(Command command) {
    return propose(command).thenApply(Applied::reply);
  }

  /** What this node has applied so far: consistent, but perhaps behind the other nodes. */
  State local();

  /** A state that holds everything acknowledged anywhere before this call: a linearizable read. */
  CompletableFuture<State> linearizable();

  /**
   * Returns a linearizable state like {@link #linearizable}, but writes nothing to the log while
   * the cluster is healthy. The state's time may therefore be old.
   */
  default CompletableFuture<State> confirmed() {
    return linearizable();
  }

  /** This node's state as soon as it has applied the revision; at once if it has. */
  CompletableFuture<State> at(long revision);

  /**
   * What changed at the path after a revision: completes at once if something did, else when
   * something does. The caller bounds the wait by cancelling the future.
   */
  CompletableFuture<Changes> changes(Scope scope, Path path, long afterRevision);

  /**
   * What happened in one revision that this node has applied, in order; empty if it changed no
   * node, or is forgotten.
   */
  List<Event> events(long revision);

  /** How many wait for changes on this node now. */
  int parked();

  /** How the cluster does, from what this node knows. */
  ClusterStatus status();

  /** Returns how large the tree may grow: the data budget, or less if a member has a small heap. */
  default long capacityBytes() {
    return local().settings().dataBudgetBytes();
  }

  /** The disk that holds this node's data; absent if none does. */
  default @Nullable Disk disk() {
    return null;
  }
}

package dev.muster.store.replicated;

import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.KeyIndex;
import dev.muster.store.watch.Scope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One node's interface to the replicated state. Thread-safe and non-blocking.
 *
 * <p>Futures complete on the store's executor, never on the thread that applies the log. They fail
 * with {@link UnavailableException} if there is no leader or quorum, or the node is shutting down.
 * Cancelling a future stops the wait but not the command.
 */
public interface ReplicatedStore {

  /**
   * The result of an applied command.
   *
   * @param state the state right after the command, or a later one if this node caught up from a
   *     snapshot meanwhile
   */
  record Applied(Reply reply, State state) {}

  /**
   * Appends a command to the log. Completes once this node has applied it, so {@link #local} shows
   * its effect.
   *
   * @throws dev.muster.store.core.LimitExceededException synchronously if the command exceeds a
   *     limit
   */
  CompletableFuture<Applied> propose(Command command, WhenFull whenFull);

  /** Like {@link #propose}, but returns only the reply. */
  default CompletableFuture<Reply> submit(Command command, WhenFull whenFull) {
    return propose(command, whenFull).thenApply(Applied::reply);
  }

  /** Submits a command that is rejected if the cluster is full. */
  default CompletableFuture<Reply> submit(Command command) {
    return submit(command, WhenFull.REJECT);
  }

  /** Returns the state that this node has applied, which is consistent but may be stale. */
  State local();

  /**
   * Returns whether this node has caught up with the cluster since its disk was last empty. Until
   * then, {@link #local} is empty or partial rather than stale, and must not be served.
   */
  default boolean hasState() {
    return true;
  }

  /**
   * Returns a state that includes every write acknowledged by any node before this call. Writes
   * nothing to the log while the cluster is healthy, so the state's time may be old.
   */
  CompletableFuture<State> linearizable();

  /**
   * Like {@link #linearizable}, but commits an entry behind this node's earlier commands. The state
   * includes those commands, and shows that the cluster accepts writes.
   */
  default CompletableFuture<State> barrier() {
    return linearizable();
  }

  /** Completes with this node's state once it has applied the revision. */
  CompletableFuture<State> at(long revision);

  /**
   * Completes with the changes at a path after a revision, and waits if there are none yet. The
   * caller limits the wait by cancelling the future.
   */
  CompletableFuture<Changes> changes(Scope scope, Path path, long afterRevision);

  /** Returns an applied revision's events in order. Empty if it had none or was compacted. */
  List<Event> events(long revision);

  /**
   * Keeps a new index current from now on. Its function runs on the thread that applies the log.
   */
  void maintain(KeyIndex index);

  int waitingWatches();

  ClusterStatus status();

  default ClusterClock clock() {
    return System::currentTimeMillis;
  }

  /** Returns how large the tree may grow: the data budget, or less if a member has a small heap. */
  default long capacityBytes() {
    return local().settings().dataBudgetBytes();
  }

  /** Returns the usage of this node's data disk, or null if it has none. */
  default @Nullable DiskUsage disk() {
    return null;
  }
}

package dev.muster.discovery.instance;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Optimistic writes: read the local state, commit a transaction guarded by what was read, and retry
 * on a conflict. The rejection arrives through this node's log, so the retry sees the other write.
 */
public final class GuardedWrites {
  private GuardedWrites() {}

  /** Repeats an attempt while it yields null. Fails with a contention error after too many. */
  public static <T> CompletableFuture<T> retry(
      InstanceKey key, Supplier<CompletableFuture<@Nullable T>> attempt) {
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX, () -> DiscoveryErrors.contention(key), attempt);
  }

  /**
   * Commits a transaction and yields its revision, or null on a conflict. Fails if it is invalid.
   */
  public static CompletableFuture<@Nullable Long> commit(
      ReplicatedStore store, List<Guard> guards, List<Change> changes) {
    return store
        .submit(new Command.Transact(guards, changes))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Done done) {
                return done.revision();
              }
              DiscoveryErrors.throwUnlessConflict((Reply.Rejected) reply);
              return null;
            });
  }

  /** Returns a guard that holds while the path still has the node that was read, or still none. */
  public static Guard unchanged(Path path, @Nullable Node node) {
    return node == null
        ? new Guard.Absent(path)
        : new Guard.Modified(path, node.stat().modifiedRevision());
  }
}

package dev.muster.store.tree;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Writes single nodes for the tree API, outside the {@link ReservedBranches reserved branches}.
 * Thread-safe and non-blocking. Futures fail like those of {@link ReplicatedStore}, or with {@link
 * RejectedException}.
 */
public final class RawTree {
  /** Limits retries of a write that races with concurrent changes to its node. */
  private static final int ATTEMPTS_MAX = 8;

  private final ReplicatedStore store;

  public RawTree(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * The result of a put.
   *
   * @param path the node's path, including any sequential suffix
   * @param revision the store revision after the write
   */
  public record Written(Path path, Stat stat, boolean created, long revision) {}

  /**
   * Creates a node or sets its data. Writing identical data creates no revision.
   *
   * @throws MusterException if the path is in a reserved branch
   */
  public CompletableFuture<Written> put(NodePutRequest request) {
    requireUnreserved(request.path());
    return RetryLoop.repeat(
            ATTEMPTS_MAX,
            () -> attempt(request),
            last -> last.reply instanceof Reply.Rejected rejected && isRetryable(request, rejected))
        .thenApply(last -> toResult(request, last));
  }

  private record PutAttempt(@Nullable Node before, Command.Transact transact, Reply reply) {}

  private CompletableFuture<PutAttempt> attempt(NodePutRequest request) {
    Node node = store.local().tree().find(request.path());
    Command.Transact transact = toTransaction(request, node);
    return store.submit(transact).thenApply(reply -> new PutAttempt(node, transact, reply));
  }

  private static Command.Transact toTransaction(NodePutRequest request, @Nullable Node node) {
    Path path = request.path();
    Precondition precondition = request.precondition();
    if (request.sequential()) {
      return new Command.Transact(List.of(), creationChanges(request));
    }
    boolean otherLifetime = node != null && !hasLifetime(node, request.lifetime());
    if (precondition instanceof Precondition.Absent
        || (precondition instanceof Precondition.None && (node == null || otherLifetime))) {
      return new Command.Transact(List.of(new Guard.Absent(path)), creationChanges(request));
    }
    List<Guard> guards = new ArrayList<>();
    if (precondition instanceof Precondition.Modified modified) {
      guards.add(new Guard.Modified(path, modified.revision()));
    } else {
      guards.add(new Guard.Exists(path));
    }
    if (node != null && request.lifetime() != null) {
      guards.add(new Guard.Created(path, node.stat().createdRevision()));
    }
    if (node != null && node.data().equals(request.data())) {
      // The data is unchanged, but the local read may be stale, so the guards still go through the
      // log.
      guards.add(new Guard.Modified(path, node.stat().modifiedRevision()));
      return new Command.Transact(guards, List.of());
    }
    return new Command.Transact(guards, List.of(new Change.SetData(path, request.data())));
  }

  private static List<Change> creationChanges(NodePutRequest request) {
    List<Change> changes = new ArrayList<>();
    if (request.parents() && request.path().depth() > 1) {
      changes.add(new Change.Ensure(request.path().parent(), NodeLifetime.persistent()));
    }
    changes.add(
        new Change.Create(
            request.path(),
            request.data(),
            TreePMap.empty(),
            request.lifetimeOrDefault(),
            request.sequential()));
    return changes;
  }

  private static boolean hasLifetime(Node node, @Nullable NodeLifetime wanted) {
    return wanted == null || node.stat().lifetime().equals(wanted);
  }

  /**
   * Returns whether a stale local read caused the rejection, rather than the client's precondition.
   */
  private boolean isRetryable(NodePutRequest request, Reply.Rejected rejected) {
    if (request.sequential()) {
      return false;
    }
    Node current = store.local().tree().find(request.path());
    return switch (rejected.reason()) {
      case NODE_EXISTS ->
          request.precondition() instanceof Precondition.None
              && (current == null || hasLifetime(current, request.lifetime()));
      case NO_NODE -> request.precondition() instanceof Precondition.None;
      case REVISION_CONFLICT ->
          !(request.precondition() instanceof Precondition.Modified expected)
              || (current != null && current.stat().modifiedRevision() == expected.revision());
      default -> false;
    };
  }

  private static Written toResult(NodePutRequest request, PutAttempt attempt) {
    Reply.Done done = RejectedException.requireDone(attempt.reply);
    List<Change> changes = attempt.transact.changes();
    if (changes.isEmpty()) {
      Stat stat = Objects.requireNonNull(attempt.before, "An unchanged node must exist.").stat();
      return new Written(request.path(), stat, false, done.revision());
    }
    Reply.ChangeResult result = done.results().get(done.results().size() - 1);
    Stat stat = Objects.requireNonNull(result.stat(), "The write returned no node.");
    boolean created = changes.get(changes.size() - 1) instanceof Change.Create;
    return new Written(result.path(), stat, created, done.revision());
  }

  /**
   * Deletes a node.
   *
   * @param recursive whether to delete its descendants too; otherwise it must have no children
   * @param unchangedSince a revision after which neither it nor a descendant may have changed
   * @throws MusterException if the path is in a reserved branch
   */
  public CompletableFuture<Reply.Done> delete(
      Path path, boolean recursive, Precondition precondition, @Nullable Long unchangedSince) {
    requireUnreserved(path);
    List<Guard> guards = new ArrayList<>();
    if (precondition instanceof Precondition.Modified modified) {
      guards.add(new Guard.Modified(path, modified.revision()));
    }
    if (unchangedSince != null) {
      guards.add(new Guard.Unchanged(path, unchangedSince));
    }
    Change change = recursive ? new Change.DeleteSubtree(path) : new Change.Delete(path);
    return store
        .submit(new Command.Transact(guards, List.of(change)))
        .thenApply(RejectedException::requireDone);
  }

  private static void requireUnreserved(Path path) {
    if (ReservedBranches.isReserved(path)) {
      String branch = "/" + path.segment(0);
      throw new MusterException(
              ErrorCode.RESERVED_BRANCH,
              branch
                  + " is read-only in the tree API. Change it through its own API, such as namespaces,"
                  + " configs or services.")
          .with("branch", branch);
    }
  }
}

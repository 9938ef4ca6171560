package dev.muster.store.tree;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.RetryLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Writes single nodes for the tree API, outside the {@link Branches reserved branches}. Thread-safe
 * and non-blocking. Futures fail like those of {@link ReplicatedStore}, or with {@link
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
  public CompletableFuture<Written> put(Wish wish) {
    refuseReserved(wish.path());
    return RetryLoop.repeat(
            ATTEMPTS_MAX,
            () -> attempt(wish),
            last -> last.reply instanceof Reply.Refused refused && helpsToTryAgain(wish, refused))
        .thenApply(
            last ->
                written(
                    wish, last.transact, last.before, RejectedException.requireDone(last.reply)));
  }

  private record PutAttempt(@Nullable Node before, Command.Transact transact, Reply reply) {}

  private CompletableFuture<PutAttempt> attempt(Wish wish) {
    Node node = store.local().tree().find(wish.path());
    Command.Transact transact = transact(wish, node);
    return store.submit(transact).thenApply(reply -> new PutAttempt(node, transact, reply));
  }

  private static Command.Transact transact(Wish wish, @Nullable Node node) {
    Path path = wish.path();
    Precondition precondition = wish.precondition();
    if (wish.sequential()) {
      return new Command.Transact(List.of(), creation(wish));
    }
    boolean otherLife = node != null && !hasLife(node, wish.life());
    if (precondition instanceof Precondition.Absent
        || (precondition instanceof Precondition.None && (node == null || otherLife))) {
      return new Command.Transact(List.of(new Guard.Absent(path)), creation(wish));
    }
    List<Guard> guards = new ArrayList<>();
    if (precondition instanceof Precondition.Modified modified) {
      guards.add(new Guard.Modified(path, modified.revision()));
    } else {
      guards.add(new Guard.Exists(path));
    }
    if (node != null && wish.life() != null) {
      guards.add(new Guard.Created(path, node.stat().createdRevision()));
    }
    if (node != null && node.data().equals(wish.data())) {
      // The data is unchanged, but the local read may be stale, so the guards still go through the
      // log.
      guards.add(new Guard.Modified(path, node.stat().modifiedRevision()));
      return new Command.Transact(guards, List.of());
    }
    return new Command.Transact(guards, List.of(new Change.SetData(path, wish.data())));
  }

  private static List<Change> creation(Wish wish) {
    List<Change> changes = new ArrayList<>();
    if (wish.parents() && wish.path().depth() > 1) {
      changes.add(new Change.Ensure(wish.path().parent(), Life.persistent()));
    }
    changes.add(
        new Change.Create(
            wish.path(), wish.data(), TreePMap.empty(), wish.lifeOfNew(), wish.sequential()));
    return changes;
  }

  private static boolean hasLife(Node node, @Nullable Life wanted) {
    return wanted == null || node.stat().life().equals(wanted);
  }

  /**
   * Returns whether a stale local read caused the rejection, rather than the client's precondition.
   */
  private boolean helpsToTryAgain(Wish wish, Reply.Refused refused) {
    if (wish.sequential()) {
      return false;
    }
    Node now = store.local().tree().find(wish.path());
    return switch (refused.why()) {
      case NODE_EXISTS ->
          wish.precondition() instanceof Precondition.None
              && (now == null || hasLife(now, wish.life()));
      case NO_NODE -> wish.precondition() instanceof Precondition.None;
      case REVISION_CONFLICT ->
          !(wish.precondition() instanceof Precondition.Modified demanded)
              || (now != null && now.stat().modifiedRevision() == demanded.revision());
      default -> false;
    };
  }

  private static Written written(
      Wish wish, Command.Transact transact, @Nullable Node node, Reply.Done done) {
    if (transact.changes().isEmpty()) {
      Stat stat = Objects.requireNonNull(node, "An unchanged node must exist.").stat();
      return new Written(wish.path(), stat, false, done.revision());
    }
    Reply.Outcome outcome = done.outcomes().get(done.outcomes().size() - 1);
    Stat stat = Objects.requireNonNull(outcome.stat(), "The write returned no node.");
    boolean created =
        transact.changes().get(transact.changes().size() - 1) instanceof Change.Create;
    return new Written(outcome.path(), stat, created, done.revision());
  }

  /**
   * Deletes a node.
   *
   * @param recursive whether to delete its descendants too; otherwise it must have no children
   * @throws MusterException if the path is in a reserved branch
   */
  public CompletableFuture<Reply.Done> delete(
      Path path, boolean recursive, Precondition precondition) {
    refuseReserved(path);
    List<Guard> guards =
        precondition instanceof Precondition.Modified modified
            ? List.of(new Guard.Modified(path, modified.revision()))
            : List.of();
    Change change = recursive ? new Change.DeleteSubtree(path) : new Change.Delete(path);
    return store
        .submit(new Command.Transact(guards, List.of(change)))
        .thenApply(RejectedException::requireDone);
  }

  private static void refuseReserved(Path path) {
    if (Branches.isReserved(path)) {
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

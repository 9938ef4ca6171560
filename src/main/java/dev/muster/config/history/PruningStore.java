package dev.muster.config.history;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Keeps concurrent writes of an item from conflicting over the old releases that they all prune. A
 * write is committed without its pruning if another write on this node is pruning the same
 * histories, or if it finds a release already deleted. Callers see the reply to their own
 * transaction.
 */
public final class PruningStore extends ForwardingStore {
  /** The histories that each of this node's transactions in flight prunes. */
  private final Set<Set<Path>> inFlight = ConcurrentHashMap.newKeySet();

  public PruningStore(ReplicatedStore delegate) {
    super(delegate);
  }

  @Override
  public CompletableFuture<Applied> propose(Command command) {
    if (!(command instanceof Command.Transact write)) {
      return super.propose(command);
    }
    Set<Path> histories = prunedHistories(write.changes());
    if (histories.isEmpty()) {
      return super.propose(write);
    }
    Predicate<Change> prunes =
        change ->
            change instanceof Change.DeleteSubtree && histories.contains(change.path().parent());
    if (inFlight.contains(histories)) {
      return proposeWithout(prunes, write);
    }
    CompletableFuture<Applied> proposed = super.propose(write);
    inFlight.add(histories);
    return proposed
        .whenComplete((applied, failure) -> inFlight.remove(histories))
        .thenCompose(
            applied ->
                applied.reply() instanceof Reply.Rejected rejected
                        && rejected.reason() == RejectionReason.NO_NODE
                    ? proposeWithout(prunes, write)
                    : CompletableFuture.completedFuture(applied));
  }

  /** Finds where {@link Releases#add} has put deletions before a new release of the same item. */
  private static Set<Path> prunedHistories(List<Change> changes) {
    Set<Path> histories = new HashSet<>();
    for (int i = 1; i < changes.size(); i++) {
      if (changes.get(i) instanceof Change.Create release
          && changes.get(i - 1) instanceof Change.DeleteSubtree deletion
          && release.path().isAtOrUnder(Releases.ALL)
          && release.path().parent().equals(deletion.path().parent())) {
        histories.add(release.path().parent());
      }
    }
    return histories;
  }

  private CompletableFuture<Applied> proposeWithout(
      Predicate<Change> omitted, Command.Transact write) {
    List<Change> rest = write.changes().stream().filter(omitted.negate()).toList();
    return super.propose(new Command.Transact(write.guards(), rest))
        .thenApply(
            applied ->
                new Applied(
                    applied.reply() instanceof Reply.Done done
                        ? withOmittedResults(done, omitted, write)
                        : withOriginalIndex((Reply.Rejected) applied.reply(), rest, write),
                    applied.state()));
  }

  private static Reply withOmittedResults(
      Reply.Done done, Predicate<Change> omitted, Command.Transact write) {
    Iterator<Reply.ChangeResult> actual = done.results().iterator();
    List<Reply.ChangeResult> results = new ArrayList<>(write.changes().size());
    for (Change change : write.changes()) {
      results.add(
          omitted.test(change) ? new Reply.ChangeResult(change.path(), null, null) : actual.next());
    }
    return new Reply.Done(done.revision(), results);
  }

  private static Reply withOriginalIndex(
      Reply.Rejected rejected, List<Change> proposed, Command.Transact write) {
    int guards = write.guards().size();
    int change = rejected.index() - guards;
    return change < 0 || change >= proposed.size()
        ? rejected
        : rejected.withIndex(guards + write.changes().indexOf(proposed.get(change)));
  }
}

package dev.muster.config.change.source;

import dev.muster.config.JsonRecords;
import dev.muster.config.change.Partition;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The changes of a source that clients do not get. Every other item has been published as the
 * source has it, so a difference there is an edit by hand, which stays. Immutable.
 *
 * @param commits the newest commits that a Git source has found, oldest first
 * @param revision edits and rollbacks up to this revision are accounted for
 * @param needsSync whether something has happened that the {@link Reconciler} has not acted on
 */
public record Backlog(
    List<PendingChange> changes, List<FoundCommit> commits, long revision, boolean needsSync) {
  public static final int COMMITS_MAX = 100;

  /** The name of its node, which is a sibling of the source's status. */
  public static final String NODE = "backlog";

  /**
   * A commit of the source.
   *
   * @param arrival is the same for the commits that one sync has found
   * @param published the revision since which clients get it; 0 until then and if it changes no
   *     item, and {@link #REVERTED} if a later commit undid it first
   */
  public record FoundCommit(GitCommit commit, long arrival, long published) {
    public static final long REVERTED = -1;
  }

  /**
   * Reads the backlog that was stored together with a source's status. Returns null if there is no
   * status, or it was written without a backlog.
   */
  public static @Nullable Backlog find(Node source, String statusName) {
    Node status = source.child(statusName);
    Node node = source.child(NODE);
    return node == null
            || status == null
            || node.stat().modifiedRevision() < status.stat().modifiedRevision()
        ? null
        : JsonRecords.decode(node.data(), Backlog.class);
  }

  public Change put(Path source) {
    return new Change.Put(source.child(NODE), JsonRecords.encode(this), TreePMap.empty());
  }

  /**
   * Returns whether a sync could get further than the last one, even if the source is unchanged.
   */
  public boolean mayAdvance() {
    return needsSync || changes.stream().anyMatch(change -> change.obstacle() != null);
  }

  /** Returns the items of all changes. */
  public Set<String> items() {
    return changes.stream().flatMap(change -> change.items().stream()).collect(Collectors.toSet());
  }

  /** Returns the harms that a publication of some items may do. */
  public Set<Harm> allowed(Set<String> items) {
    return PendingChange.merge(
            changes.stream().filter(at -> at.items().stream().anyMatch(items::contains)).toList())
        .allowed();
  }

  /** Returns the changes at one of some stages, oldest first. */
  public List<PendingChange> at(Stage... stages) {
    return changes.stream().filter(change -> List.of(stages).contains(change.stage())).toList();
  }

  /**
   * Returns the changes for a region that knows no rollbacks. Those that one has blocked are
   * aborted.
   */
  public List<PendingChange> withoutRollbackOrder() {
    long position = PendingChange.merge(at(Stage.ROLLED_BACK)).last();
    Predicate<PendingChange> isBlocked =
        change ->
            change.stage() == Stage.NEW
                && change.last() <= position
                && change.obstacle() != null
                && change.obstacle().kind() == PendingChange.Obstacle.Kind.BLOCKED;
    return changes.stream()
        .map(change ->
            position > 0 && isBlocked.test(change)
                ? change.withStage(Stage.ABORTED, 0, List.of())
                : change)
        .toList();
  }

  public List<PendingChange> stopped() {
    return changes.stream().filter(change -> change.stage().isStopped()).toList();
  }

  /**
   * Returns the backlog with the source's new changes, oldest first. Those that share an item
   * become one.
   *
   * @param arrival the revision of the state that this backlog is up to date with
   */
  public Backlog plus(List<PendingChange> added, List<GitCommit> found, long arrival) {
    List<FoundCommit> known = new ArrayList<>(commits);
    for (GitCommit commit : found) {
      // A branch can return to an earlier commit.
      known.removeIf(each -> each.commit.id().equals(commit.id()));
      known.add(new FoundCommit(commit, arrival, 0));
    }
    known.subList(0, Math.max(0, known.size() - COMMITS_MAX)).clear();
    Set<String> ids = known.stream().map(each -> each.commit.id()).collect(Collectors.toSet());

    List<PendingChange> fresh = new ArrayList<>(at(Stage.NEW));
    long position = PendingChange.merge(changes).last();
    for (PendingChange change : added) {
      if (!change.items().isEmpty()) {
        position++;
        fresh.add(change.at(position, position));
      }
    }
    List<PendingChange> all = new ArrayList<>(changes);
    all.removeIf(change -> change.stage() == Stage.NEW);
    for (List<PendingChange> linked : Partition.of(fresh, PendingChange::items)) {
      all.add(linked.size() == 1 ? linked.get(0) : PendingChange.merge(linked));
    }
    all.replaceAll(
        change -> change.withCommits(change.commits().stream().filter(ids::contains).toList()));
    return added.stream().allMatch(change -> change.items().isEmpty())
        ? new Backlog(all, known, revision, needsSync)
        : new Backlog(all, known, Math.max(revision, arrival), true);
  }

  /** Returns the backlog in which every stopped change is tried again, as an operator has asked. */
  public Backlog retrying(long arrival) {
    return plus(
        stopped().stream()
            .map(change ->
                PendingChange.of(change.items(), List.of()).allowing(allowed(change.items())))
            .toList(),
        List.of(),
        arrival);
  }

  /** Returns the backlog with other changes in place of some. */
  Backlog replacing(Collection<PendingChange> removed, Collection<PendingChange> added) {
    List<PendingChange> all = new ArrayList<>(changes);
    all.removeAll(new HashSet<>(removed));
    all.addAll(added);
    return withChanges(all);
  }

  public Backlog withChanges(List<PendingChange> other) {
    return new Backlog(other, commits, revision, needsSync);
  }

  Backlog withNeedsSync(boolean other) {
    return new Backlog(changes, commits, revision, other);
  }

  /** Returns the backlog in which some commits have this {@link FoundCommit#published}. */
  Backlog withPublished(Collection<String> ids, long published) {
    return new Backlog(
        changes,
        commits.stream()
            .map(each ->
                ids.contains(each.commit.id())
                    ? new FoundCommit(each.commit, each.arrival, published)
                    : each)
            .toList(),
        revision,
        needsSync);
  }

  /** Returns the commits of a change, oldest first. */
  public List<GitCommit> commitsOf(PendingChange change) {
    return commits.stream()
        .filter(each -> contains(change, each))
        .map(FoundCommit::commit)
        .toList();
  }

  /** Returns whether a change has a commit, or is the rollback of it. */
  public static boolean contains(PendingChange change, FoundCommit commit) {
    return change.commits().contains(commit.commit.id())
        || (change.revision() != 0 && change.revision() == commit.published);
  }
}

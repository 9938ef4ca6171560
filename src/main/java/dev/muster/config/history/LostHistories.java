package dev.muster.config.history;

import dev.muster.config.ListPage;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Remembers the deleted items whose whole history has been removed. Without that, a rollback to a
 * time at which they existed would leave them out and seem complete.
 *
 * <p>Each has a child of {@code /muster/lost-histories/{namespace}}, with its name, and the
 * revision and time of its deletion. The oldest are folded into the parent, which then has the
 * latest of their deletions and stands for any item.
 */
public final class LostHistories {
  private static final Path ALL = Path.of("/muster/lost-histories");
  private static final int NAMED_MAX = 1_000;
  private static final int FOLDED_AT_ONCE_MAX = 500;
  private static final String REVISION = "revision";
  private static final String MILLIS = "millis";

  private LostHistories() {}

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  /** Returns the changes that remove the history of a deleted item, and remember that. */
  static List<Change> removal(Path path, Node history) {
    Stat deletion = Objects.requireNonNull(history.child(history.children().lastKey())).stat();
    Bytes item = Bytes.utf8(Segments.decode(path.name()));
    Path parent = path(path.parent().name());
    return List.of(
        new Change.DeleteSubtree(path),
        new Change.Ensure(parent, NodeLifetime.persistent()),
        new Change.Put(
            parent.child(Sha256.hex(item.array()).substring(0, 16)),
            item,
            attributes(deletion.createdRevision(), deletion.createdMillis())));
  }

  /** Returns the items that were deleted after a point, and whose history is gone. */
  public static List<String> after(State state, String namespace, Point point) {
    return ListPage.childrenAfter(state.tree().find(path(namespace)), "")
        .map(Map.Entry::getValue)
        .filter(node -> isAfter(node, point))
        .map(node -> node.data().utf8())
        .toList();
  }

  /**
   * Returns whether more items than {@link #after} names may have been lost since a point.
   *
   * @param ageMillis the time since the first retained change after the point
   */
  public static boolean mayHaveUnnamed(State state, String namespace, Point point, long ageMillis) {
    Node lost = state.tree().find(path(namespace));
    Node histories = state.tree().find(Releases.path(namespace));
    // Only the counts reveal the histories that have expired without an entry.
    long removed =
        histories == null ? 0 : histories.stat().childrenCreated() - histories.children().size();
    return (lost != null && isAfter(lost, point))
        || (removed > (lost == null ? 0 : lost.stat().childrenCreated())
            && ageMillis > TimeUnit.DAYS.toMillis(Retention.of(state, namespace).deletedDays()));
  }

  /** Returns the transaction that folds a namespace's oldest entries, or null if they are few. */
  static Command.@Nullable Transact folding(State state, String namespace, Guard fence) {
    Path path = path(namespace);
    Node lost = state.tree().find(path);
    if (lost == null || lost.children().size() <= NAMED_MAX) {
      return null;
    }
    var oldest =
        lost.children().entrySet().stream()
            .sorted(Comparator.comparingLong(child -> number(child.getValue(), REVISION)))
            .limit(Math.min(FOLDED_AT_ONCE_MAX, lost.children().size() - NAMED_MAX))
            .toList();
    List<Change> changes = new ArrayList<>();
    long revision = number(lost, REVISION);
    long millis = number(lost, MILLIS);
    for (var child : oldest) {
      Node node = child.getValue();
      revision = Math.max(revision, number(node, REVISION));
      millis = Math.max(millis, number(node, MILLIS));
      Path named = path.child(child.getKey());
      changes.add(new Change.Require(new Guard.Modified(named, node.stat().modifiedRevision())));
      changes.add(new Change.Delete(named));
    }
    changes.add(new Change.SetAttributes(path, attributes(revision, millis)));
    return new Command.Transact(List.of(fence), changes);
  }

  private static boolean isAfter(Node node, Point point) {
    return point.precedes(number(node, REVISION), number(node, MILLIS));
  }

  private static long number(Node node, String attribute) {
    return Long.parseLong(node.attributes().getOrDefault(attribute, "0"));
  }

  private static PSortedMap<String, String> attributes(long revision, long millis) {
    return Change.attributes(
        Map.of(REVISION, Long.toString(revision), MILLIS, Long.toString(millis)));
  }
}

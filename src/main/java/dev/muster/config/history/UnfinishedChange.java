package dev.muster.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A change that is published in batches, and whose last batch is still missing.
 *
 * <p>Every batch but the last stores {@code /muster/unfinished-changes/{namespace}/{id}} with the
 * hashes of the item names that remain, and adds a child, whose creation is the batch's revision.
 * The last batch deletes the node. It therefore outlives a crash or a rejection in between.
 */
public record UnfinishedChange(String namespace, Path path, Node node) {
  static final Path ALL = Path.of("/muster/unfinished-changes");

  /** Keeps the node well within its size limit. Of more items, the last ones stand for all. */
  private static final int REMAINING_MAX = 50_000;

  private static final String PLANNED_REVISION = "planned-revision";
  private static final String SIZE = "size";

  /**
   * Creates the changes that accompany the batches of one change.
   *
   * @param plannedRevision the revision of the state in which the whole change was planned
   * @param items all of its items, in the order in which they are published
   */
  public record Progress(String namespace, long plannedRevision, List<String> items) {
    /** Returns the changes for the batch after which this many items have been published. */
    public List<Change> after(int published) {
      Path path =
          ALL.child(namespace).child(plannedRevision + "-" + Integer.toHexString(items.hashCode()));
      if (published == items.size()) {
        // The node is gone if the earlier batches have been rolled back in the meantime.
        return List.of(
            new Change.Ensure(path, NodeLifetime.persistent()), new Change.DeleteSubtree(path));
      }
      List<String> remaining =
          items.subList(Math.max(published, items.size() - REMAINING_MAX), items.size());
      ByteBuffer hashes = ByteBuffer.allocate(Integer.BYTES * remaining.size());
      remaining.forEach(item -> hashes.putInt(item.hashCode()));
      var attributes =
          Map.of(
              PLANNED_REVISION, Long.toString(plannedRevision),
              SIZE, Integer.toString(items.size()));
      return List.of(
          new Change.Ensure(path.child(Integer.toString(published)), NodeLifetime.persistent()),
          new Change.Put(path, Bytes.wrap(hashes.array()), Change.attributes(attributes)));
    }
  }

  /** Returns the changes of a namespace that are {@link #isIncomplete}, including running ones. */
  public static List<UnfinishedChange> incomplete(State state, String namespace) {
    return list(state, namespace).stream().filter(change -> change.isIncomplete(state)).toList();
  }

  static List<UnfinishedChange> list(State state, String namespace) {
    Path parent = ALL.child(namespace);
    List<UnfinishedChange> changes = new ArrayList<>();
    state
        .tree()
        .children(parent)
        .forEach(
            (id, node) -> changes.add(new UnfinishedChange(namespace, parent.child(id), node)));
    return changes;
  }

  /**
   * Returns whether the namespace still has a part of this change, and lacks another.
   *
   * <p>A repetition writes every remaining item, and a rollback replaces every published release.
   * Both show in the histories, so neither needs to know of this node.
   */
  boolean isIncomplete(State state) {
    Set<Integer> remaining = new HashSet<>();
    for (IntBuffer hashes = ByteBuffer.wrap(node.data().array()).asIntBuffer();
        hashes.hasRemaining(); ) {
      remaining.add(hashes.get());
    }
    long planned = number(PLANNED_REVISION);
    List<Long> revisions = revisions();
    boolean hasPart = false;
    for (String item : Releases.changedAfter(state, namespace, planned).toList()) {
      Release latest = Releases.latest(state, namespace, item);
      if (latest != null && latest.revision() > planned) {
        remaining.remove(item.hashCode());
        hasPart |= revisions.contains(latest.revision());
      }
    }
    return hasPart && !remaining.isEmpty();
  }

  /** Returns the revisions of the published batches, oldest first. */
  public List<Long> revisions() {
    return node.children().values().stream()
        .map(batch -> batch.stat().createdRevision())
        .sorted()
        .toList();
  }

  /** Returns the number of items of the whole change. */
  public long size() {
    return number(SIZE);
  }

  /** Returns the time of the latest batch. */
  public long lastBatchMillis() {
    return node.stat().modifiedMillis();
  }

  private long number(String attribute) {
    return Long.parseLong(Objects.requireNonNull(node.attributes().get(attribute)));
  }
}

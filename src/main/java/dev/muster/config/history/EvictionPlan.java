package dev.muster.config.history;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Chooses which superseded releases to evict when the cluster is nearly full.
 *
 * <p>Each step takes the namespace with the most superseded bytes, and evicts the oldest release of
 * its largest history. So neither a busy item nor a busy namespace displaces the few releases of a
 * quiet one. An item's newest content is never evicted, even if the item is deleted.
 */
final class EvictionPlan {
  private final PriorityQueue<NamespaceTrim> largestFirst =
      new PriorityQueue<>(Comparator.comparingLong((NamespaceTrim each) -> each.bytes).reversed());
  private long supersededBytes;
  private long deletedBytes;

  /** The histories of one namespace that still have superseded releases, and the size of those. */
  private static final class NamespaceTrim {
    final PriorityQueue<Trim> largestFirst =
        new PriorityQueue<>(Comparator.comparingLong((Trim each) -> each.bytes).reversed());
    long bytes;

    void add(Trim trim) {
      if (trim.bytes > 0) {
        largestFirst.add(trim);
        bytes += trim.bytes;
      }
    }

    Trim removeLargest() {
      Trim trim = largestFirst.remove();
      bytes -= trim.bytes;
      return trim;
    }
  }

  /** A history whose oldest releases are being selected. */
  private static final class Trim {
    final Path path;
    final Node history;
    final Iterator<Node> oldestFirst;
    int selected;

    /** The size of the superseded releases that are not selected yet. */
    long bytes;

    Trim(Path path, Node history, Collection<Node> superseded) {
      this.path = path;
      this.history = history;
      this.oldestFirst = superseded.iterator();
      this.bytes = superseded.stream().mapToLong(Node::subtreeBytes).sum();
    }

    /** Selects the oldest remaining release, and returns its size. */
    long selectNext() {
      long releaseBytes = oldestFirst.next().subtreeBytes();
      bytes -= releaseBytes;
      selected++;
      return releaseBytes;
    }
  }

  /** Scans all histories, which takes time in proportion to the number of releases. */
  EvictionPlan(State state) {
    for (Map.Entry<String, Node> entry : state.tree().children(Releases.ALL).entrySet()) {
      scan(Releases.path(entry.getKey()), entry.getValue());
    }
  }

  private void scan(Path path, Node histories) {
    NamespaceTrim namespace = new NamespaceTrim();
    for (Map.Entry<String, Node> entry : histories.children().entrySet()) {
      Node history = entry.getValue();
      String content = history.children().size() > 1 ? Releases.newestContent(history) : null;
      if (content == null) {
        continue;
      }
      Trim trim =
          new Trim(
              path.child(entry.getKey()), history, history.children().headMap(content).values());
      namespace.add(trim);
      if (Releases.endsInDeletion(history)) {
        deletedBytes += history.subtreeBytes() - trim.bytes;
      }
    }
    if (namespace.bytes > 0) {
      largestFirst.add(namespace);
      supersededBytes += namespace.bytes;
    }
  }

  /** Returns the size of all releases that may be evicted. */
  long supersededBytes() {
    return supersededBytes;
  }

  /** Returns the size of what deleted items retain, and eviction cannot free. */
  long deletedBytes() {
    return deletedBytes;
  }

  /**
   * Returns independent transactions that free at least this much, or else all that they can. Call
   * it only once.
   */
  List<Command.Transact> free(long bytes) {
    Set<Trim> trims = new LinkedHashSet<>();
    for (long freed = 0; freed < bytes && !largestFirst.isEmpty(); ) {
      NamespaceTrim namespace = largestFirst.remove();
      Trim trim = namespace.removeLargest();
      freed += trim.selectNext();
      trims.add(trim);
      namespace.add(trim);
      if (namespace.bytes > 0) {
        largestFirst.add(namespace);
      }
    }
    return trims.stream().map(trim -> pruning(trim.path, trim.history, trim.selected)).toList();
  }

  /** Returns the transaction that removes a history's oldest releases. */
  static Command.Transact pruning(Path path, Node history, int releases) {
    return new Command.Transact(
        List.of(new Guard.Created(path, history.stat().createdRevision())),
        history.children().keySet().stream()
            .limit(releases)
            .<Change>map(name -> new Change.Delete(path.child(name)))
            .toList());
  }
}

package dev.muster.config.history;

import dev.muster.config.ListPage;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Publication;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the releases of all items, newest first. Instead of an index, it uses subtree revisions to
 * skip histories without recent changes.
 */
public final class RecentChanges {
  private static final int FIRST_PAGE_SIZE = 128;

  private RecentChanges() {}

  public record Change(String namespace, String item, Release release) {}

  /** A release's sort position. Releases of the same revision, as in an import, sort by name. */
  public record Position(long revision, String namespace, String item, long release)
      implements Comparable<Position> {
    private static final Comparator<Position> NEWEST_FIRST =
        Comparator.comparingLong(Position::revision)
            .reversed()
            .thenComparing(Position::namespace)
            .thenComparing(Position::item)
            .thenComparing(Comparator.comparingLong(Position::release).reversed());

    @Override
    public int compareTo(Position other) {
      return NEWEST_FIRST.compare(this, other);
    }
  }

  /** Filters changes by fields that are cheap to read. */
  @FunctionalInterface
  public interface Filter {
    boolean test(String item, Publication publication);
  }

  /**
   * The filters and limits of a page.
   *
   * @param namespace null for all namespaces
   * @param prefix the item name prefix
   * @param filter an optional additional filter
   * @param after the position to start after; null for the first page
   * @param scanMax the maximum number of releases scanned, which can make a page short or empty
   */
  public record Selection(
      @Nullable String namespace,
      String prefix,
      @Nullable Filter filter,
      @Nullable Position after,
      int limit,
      int scanMax) {}

  /** Changes, newest first, and the position that the next page starts after, if there is one. */
  public record Page(List<Change> changes, @Nullable Position next) {}

  /** Returns the path of a namespace's releases, or of all releases for null. */
  public static Path path(@Nullable String namespace) {
    return namespace == null ? Releases.ALL : Releases.path(namespace);
  }

  /** Returns a page of all items. */
  public static Page page(State state, Selection selection) {
    return page(state, selection, (namespace, item) -> true);
  }

  /** Returns a page of the items that a predicate on namespace and name selects. */
  public static Page page(State state, Selection selection, BiPredicate<String, String> visible) {
    PriorityQueue<Head> heads = newestHeads(state, selection, visible);
    List<Change> found = new ArrayList<>();
    Position last = selection.after;
    int scanned = 0;
    for (Head head = heads.poll(); head != null; head = heads.poll()) {
      if (scanned++ == selection.scanMax) {
        return new Page(found, last);
      }
      if (head.matches(selection.filter)) {
        if (found.size() == selection.limit) {
          return new Page(found, last);
        }
        found.add(head.change());
      }
      last = head.position;
      Head older = head.next();
      if (older != null) {
        heads.add(older);
      }
    }
    return new Page(found, null);
  }

  /**
   * Returns the releases of a namespace's selected items below a revision, newest first. It reads
   * pages of growing size, as far as the stream is consumed.
   */
  public static Stream<Change> newestFirst(
      State state, String namespace, long belowRevision, Predicate<String> isSelected) {
    BiFunction<Position, Integer, Page> read =
        (after, limit) ->
            page(
                state,
                new Selection(namespace, "", null, after, limit, limit),
                (ignored, item) -> isSelected.test(item));
    var end = new Page(List.of(), null);
    return Stream.iterate(
            read.apply(new Position(belowRevision - 1, "", "", 0), FIRST_PAGE_SIZE),
            page -> !page.changes.isEmpty(),
            page -> page.next == null ? end : read.apply(page.next, 4 * page.changes.size()))
        .flatMap(page -> page.changes.stream());
  }

  /**
   * Finds each item's first release after the cursor, and retains only as many of the newest as the
   * page can scan. No other item can appear on the page.
   */
  private static PriorityQueue<Head> newestHeads(
      State state, Selection selection, BiPredicate<String, String> visible) {
    int headsMax = (selection.filter == null ? selection.limit : selection.scanMax) + 1;
    PriorityQueue<Head> oldestFirst = new PriorityQueue<>(Comparator.reverseOrder());
    String start = Segments.encode(selection.prefix);
    for (Map.Entry<String, Node> namespace : namespaces(state, selection.namespace)) {
      if (isTooOld(namespace.getValue(), oldestFirst, headsMax)) {
        break;
      }
      for (Map.Entry<String, Node> history :
          namespace.getValue().children().tailMap(start, true).entrySet()) {
        if (!history.getKey().startsWith(start)) {
          break;
        }
        if (isTooOld(history.getValue(), oldestFirst, headsMax)
            || !visible.test(namespace.getKey(), Segments.decode(history.getKey()))) {
          continue;
        }
        Head head = Head.first(namespace.getKey(), history, selection.after);
        if (head != null) {
          oldestFirst.add(head);
          if (oldestFirst.size() > headsMax) {
            oldestFirst.remove();
          }
        }
      }
    }
    PriorityQueue<Head> newestFirst = new PriorityQueue<>();
    newestFirst.addAll(oldestFirst);
    return newestFirst;
  }

  /** Returns whether the heap is full and the whole subtree is older than its oldest entry. */
  private static boolean isTooOld(Node node, PriorityQueue<Head> oldestFirst, int headsMax) {
    Head oldest = oldestFirst.size() < headsMax ? null : oldestFirst.peek();
    return oldest != null && node.stat().subtreeRevision() < oldest.position.revision;
  }

  /** Returns the namespaces' history nodes, most recently changed first. */
  private static List<Map.Entry<String, Node>> namespaces(State state, @Nullable String only) {
    return ListPage.childrenAfter(state.tree().find(Releases.ALL), "")
        .filter(entry -> only == null || only.equals(entry.getKey()))
        .sorted(Comparator.comparingLong(entry -> -entry.getValue().stat().subtreeRevision()))
        .toList();
  }

  /** A cursor in one item's history, for a k-way merge. Advancing {@code older} invalidates it. */
  private record Head(
      Position position, String name, Node release, Iterator<Map.Entry<String, Node>> older)
      implements Comparable<Head> {

    /** Returns the history's first release after the position, or null. */
    static @Nullable Head first(
        String namespace, Map.Entry<String, Node> history, @Nullable Position after) {
      String item = Segments.decode(history.getKey());
      Iterator<Map.Entry<String, Node>> releases =
          history.getValue().children().descendingMap().entrySet().iterator();
      while (releases.hasNext()) {
        Map.Entry<String, Node> release = releases.next();
        if (after == null || release.getValue().stat().createdRevision() <= after.revision) {
          Head head = of(namespace, item, release, releases);
          if (after == null || head.position.compareTo(after) > 0) {
            return head;
          }
        }
      }
      return null;
    }

    private static Head of(
        String namespace,
        String item,
        Map.Entry<String, Node> release,
        Iterator<Map.Entry<String, Node>> older) {
      Node node = release.getValue();
      long number = Releases.numberOf(release.getKey());
      Position position = new Position(node.stat().createdRevision(), namespace, item, number);
      return new Head(position, release.getKey(), node, older);
    }

    /** Advances to the next older release, or returns null. */
    @Nullable Head next() {
      return older.hasNext() ? of(position.namespace, position.item, older.next(), older) : null;
    }

    boolean matches(@Nullable Filter filter) {
      return filter == null || filter.test(position.item, Releases.publication(release));
    }

    Change change() {
      return new Change(position.namespace, position.item, Release.of(name, release));
    }

    @Override
    public int compareTo(Head other) {
      return position.compareTo(other.position);
    }
  }
}

package dev.muster.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Publication;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.namespace.Segments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The releases of all items, newest first. There is no index of them: each node tells the newest
 * revision at or under it, so that histories which changed long ago are passed over without a look
 * inside.
 */
public final class RecentChanges {
  private RecentChanges() {}

  /** A release and the item that it is of. */
  public record Change(String namespace, String item, Release release) {}

  /**
   * Where a release stands among all. One revision may have made many, of an import for example:
   * they follow each other by name.
   */
  public record Place(long revision, String namespace, String item, long release)
      implements Comparable<Place> {
    private static final Comparator<Place> NEWEST_FIRST =
        Comparator.comparingLong(Place::revision)
            .reversed()
            .thenComparing(Place::namespace)
            .thenComparing(Place::item)
            .thenComparing(Comparator.comparingLong(Place::release).reversed());

    @Override
    public int compareTo(Place other) {
      return NEWEST_FIRST.compare(this, other);
    }
  }

  /** Tells a change that is looked for by what costs little to read. */
  @FunctionalInterface
  public interface Wanted {
    boolean test(String item, Publication publication);
  }

  /**
   * Which releases make a page.
   *
   * @param namespace absent for all
   * @param prefix of the names of the items
   * @param wanted what else decides; absent if nothing does
   * @param after the place that the page begins after; absent for the newest
   * @param looksMax how many releases may be looked at: a page may end, even empty, before there is
   *     enough in it
   */
  public record Selection(
      @Nullable String namespace,
      String prefix,
      @Nullable Wanted wanted,
      @Nullable Place after,
      int limit,
      int looksMax) {}

  /**
   * A page.
   *
   * @param next the place that the next page begins after; absent if this is the last
   */
  public record Page(List<Change> changes, @Nullable Place next) {}

  /** Where the releases of a namespace are, or those of all. */
  public static Path path(@Nullable String namespace) {
    return namespace == null ? Releases.ALL : Releases.of(namespace);
  }

  /** A page; what is left of namespaces that were deleted has no part in it. */
  public static Page page(State state, Selection selection) {
    PriorityQueue<Head> heads = newestHeads(state, selection);
    List<Change> found = new ArrayList<>();
    Place last = selection.after;
    int looks = 0;
    for (Head head = heads.poll(); head != null; head = heads.poll()) {
      if (looks++ == selection.looksMax) {
        return new Page(found, last);
      }
      if (head.isWanted(selection.wanted)) {
        if (found.size() == selection.limit) {
          return new Page(found, last);
        }
        found.add(head.change());
      }
      last = head.place;
      Head older = head.next();
      if (older != null) {
        heads.add(older);
      }
    }
    return new Page(found, null);
  }

  /**
   * The newest release behind the place of each of the items where that is newest. They are as many
   * as releases may be looked at: no other item can have one among those.
   */
  private static PriorityQueue<Head> newestHeads(State state, Selection selection) {
    int most = (selection.wanted == null ? selection.limit : selection.looksMax) + 1;
    PriorityQueue<Head> oldestFirst = new PriorityQueue<>(Comparator.reverseOrder());
    String start = Segments.of(selection.prefix);
    for (Map.Entry<String, Node> namespace : namespaces(state, selection.namespace)) {
      if (isTooOld(namespace.getValue(), oldestFirst, most)) {
        break;
      }
      for (Map.Entry<String, Node> history :
          namespace.getValue().children().tailMap(start, true).entrySet()) {
        if (!history.getKey().startsWith(start)) {
          break;
        }
        if (isTooOld(history.getValue(), oldestFirst, most)) {
          continue;
        }
        Head head = Head.first(namespace.getKey(), history, selection.after);
        if (head != null) {
          oldestFirst.add(head);
          if (oldestFirst.size() > most) {
            oldestFirst.remove();
          }
        }
      }
    }
    PriorityQueue<Head> newestFirst = new PriorityQueue<>();
    newestFirst.addAll(oldestFirst);
    return newestFirst;
  }

  /** Whether all below a node is older than each of those found, which are enough. */
  private static boolean isTooOld(Node node, PriorityQueue<Head> oldestFirst, int most) {
    Head oldest = oldestFirst.size() < most ? null : oldestFirst.peek();
    return oldest != null && node.stat().subtreeRevision() < oldest.place.revision;
  }

  /** With their histories, those that changed last first. */
  private static List<Map.Entry<String, Node>> namespaces(State state, @Nullable String only) {
    Node all = state.tree().find(Releases.ALL);
    List<Map.Entry<String, Node>> found = new ArrayList<>();
    if (all != null) {
      for (Map.Entry<String, Node> entry : all.children().entrySet()) {
        if ((only == null || only.equals(entry.getKey()))
            && NamespaceNodes.exists(state, entry.getKey())) {
          found.add(entry);
        }
      }
    }
    found.sort(Comparator.comparingLong(entry -> -entry.getValue().stat().subtreeRevision()));
    return found;
  }

  /**
   * A release, with a way to the older ones of its item.
   *
   * @param older at the next one; whoever asks for it has done with this head
   */
  private record Head(
      Place place, String name, Node release, Iterator<Map.Entry<String, Node>> older)
      implements Comparable<Head> {

    /** The newest release of a history behind a place; absent if there is none. */
    static @Nullable Head first(
        String namespace, Map.Entry<String, Node> history, @Nullable Place after) {
      String item = Segments.name(history.getKey());
      Iterator<Map.Entry<String, Node>> releases =
          history.getValue().children().descendingMap().entrySet().iterator();
      while (releases.hasNext()) {
        Map.Entry<String, Node> release = releases.next();
        if (after == null || release.getValue().stat().createdRevision() <= after.revision) {
          Head head = of(namespace, item, release, releases);
          if (after == null || head.place.compareTo(after) > 0) {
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
      Place place = new Place(node.stat().createdRevision(), namespace, item, number);
      return new Head(place, release.getKey(), node, older);
    }

    /** The one before it; absent if there is none. */
    @Nullable Head next() {
      return older.hasNext() ? of(place.namespace, place.item, older.next(), older) : null;
    }

    boolean isWanted(@Nullable Wanted wanted) {
      return wanted == null || wanted.test(place.item, Releases.publication(release));
    }

    Change change() {
      return new Change(place.namespace, place.item, Release.of(name, release));
    }

    @Override
    public int compareTo(Head other) {
      return place.compareTo(other.place);
    }
  }
}

package dev.muster.subscription;

import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A page of what is listened to, in order.
 *
 * @param more whether something follows
 * @param notKept how many listeners there was no room for
 * @param silentNodes those that did not answer
 */
public record ListenedPage(
    List<Line> lines, boolean more, int notKept, SortedSet<String> silentNodes) {
  public ListenedPage {
    lines = List.copyOf(lines);
  }

  /** An item, or all whose names begin so. */
  public record Spot(String name, boolean isPrefix) implements Comparable<Spot> {
    @Override
    public int compareTo(Spot other) {
      int byName = name.compareTo(other.name);
      return byName != 0 ? byName : Boolean.compare(isPrefix, other.isPrefix);
    }
  }

  /** How many listen there. */
  public record Line(Spot spot, int listeners, int behind) {}

  /**
   * Which page.
   *
   * @param folder what the paths of all names begin with, such as {@code /config/shop/}
   * @param after absent for the first page
   */
  public record Wish(String folder, String prefix, @Nullable Spot after, int limit) {
    private boolean has(Spot spot) {
      return after == null || spot.compareTo(after) > 0;
    }
  }

  /** That of one node. */
  static ListenedPage of(
      Listeners listeners, Present present, Wish wish, SortedSet<String> nobody) {
    Counting counting = new Counting(present, wish);
    IdentityHashMap<Object, List<Listener>> alike = new IdentityHashMap<>();
    for (Listener each : listeners.all()) {
      if (each.isMany()) {
        alike.computeIfAbsent(each.followed.sameItems(), items -> new ArrayList<>()).add(each);
      } else {
        counting.one(each);
      }
    }
    alike.values().forEach(counting::many);
    return page(counting.lines(), false, wish.limit, listeners.notKept(), nobody);
  }

  private static ListenedPage page(
      List<Line> lines, boolean more, int limit, int notKept, SortedSet<String> silent) {
    return lines.size() <= limit
        ? new ListenedPage(lines, more, notKept, silent)
        : new ListenedPage(lines.subList(0, limit), true, notKept, silent);
  }

  /**
   * That of all nodes. Where the page of one ended, nothing is known of what it has behind, so that
   * this one ends there, too.
   */
  static ListenedPage merged(Collection<ListenedPage> parts, int limit, SortedSet<String> silent) {
    SortedMap<Spot, Line> lines = new TreeMap<>();
    Spot last = null;
    int notKept = 0;
    for (ListenedPage each : parts) {
      notKept += each.notKept;
      for (Line line : each.lines) {
        lines.merge(line.spot, line, ListenedPage::sum);
      }
      if (each.more) {
        Spot end = each.lines.get(each.lines.size() - 1).spot;
        last = last == null || end.compareTo(last) < 0 ? end : last;
      }
    }
    List<Line> known = new ArrayList<>();
    for (Line line : lines.values()) {
      if (last == null || line.spot.compareTo(last) <= 0) {
        known.add(line);
      }
    }
    return page(known, last != null, limit, notKept, silent);
  }

  private static Line sum(Line one, Line other) {
    return new Line(one.spot, one.listeners + other.listeners, one.behind + other.behind);
  }

  /**
   * Keeps no more than the page and one: what comes after so many is on a later one, whoever else
   * listens to it.
   */
  private static final class Counting {
    private final Present present;
    private final Wish wish;
    private final String start;
    private final TreeMap<Spot, Count> counts = new TreeMap<>();

    private static final class Count {
      private final long current;
      private int listeners;
      private int behind;

      Count(long current) {
        this.current = current;
      }
    }

    Counting(Present present, Wish wish) {
      this.present = present;
      this.wish = wish;
      this.start = wish.folder + wish.prefix;
    }

    void one(Listener listener) {
      String path = listener.followed.path(0);
      if (path.startsWith(start)) {
        Spot spot = new Spot(path.substring(wish.folder.length()), listener.isPrefix());
        if (wish.has(spot)) {
          count(spot, 0, 1, List.of(listener));
        }
      }
    }

    /** Those who follow the same: most of them have all, and are only counted. */
    void many(List<Listener> alike) {
      List<Listener> open = alike.stream().filter(each -> !each.hasAll()).toList();
      Followed followed = alike.get(0).followed;
      Spot after = wish.after;
      String from = after == null ? start : wish.folder + after.name;
      int found = followed.indexOf(from.compareTo(start) < 0 ? start : from);
      int taken = 0;
      for (int i = found < 0 ? -found - 1 : found;
          i < followed.size() && taken <= wish.limit && followed.path(i).startsWith(start);
          i++) {
        Spot spot = new Spot(followed.path(i).substring(wish.folder.length()), false);
        if (wish.has(spot)) {
          taken++;
          count(spot, i, alike.size(), open);
        }
      }
    }

    private void count(Spot spot, int index, int listeners, List<Listener> open) {
      if (counts.size() > wish.limit && spot.compareTo(counts.lastKey()) > 0) {
        return;
      }
      Count count =
          counts.computeIfAbsent(
              spot,
              absent -> {
                String path = wish.folder + spot.name;
                return new Count(spot.isPrefix ? present.prefix(path) : present.item(path));
              });
      count.listeners += listeners;
      for (Listener each : open) {
        if (each.isBehind(index, count.current, present)) {
          count.behind++;
        }
      }
      if (counts.size() > wish.limit + 1) {
        counts.pollLastEntry();
      }
    }

    List<Line> lines() {
      List<Line> lines = new ArrayList<>();
      counts.forEach((spot, count) -> lines.add(new Line(spot, count.listeners, count.behind)));
      return lines;
    }
  }
}

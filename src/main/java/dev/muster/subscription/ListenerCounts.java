package dev.muster.subscription;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A page of watched items and prefixes with their listener counts, sorted by name.
 *
 * @param untracked how many requests exceeded a limit and are not counted
 * @param silentNodes the nodes that did not respond
 */
public record ListenerCounts(
    List<Count> counts, boolean hasMore, int untracked, SortedSet<String> silentNodes) {
  /** The name of an item, or a prefix of item names. */
  public record Target(String name, boolean isPrefix) implements Comparable<Target> {
    @Override
    public int compareTo(Target other) {
      int byName = name.compareTo(other.name);
      return byName != 0 ? byName : Boolean.compare(isPrefix, other.isPrefix);
    }
  }

  public record Count(Target target, int listeners, int behind) {
    Count plus(Count other) {
      return new Count(target, listeners + other.listeners, behind + other.behind);
    }
  }

  /**
   * Selects a page.
   *
   * @param folder the path that names are relative to, such as {@code /config/shop/}
   * @param after the last target of the previous page, or null for the first page
   */
  public record PageRequest(String folder, String prefix, @Nullable Target after, int limit) {}

  /** Appends the visible targets of the next page. The result has more if they exceed the limit. */
  ListenerCounts append(ListenerCounts next, Predicate<Target> visible, int limit) {
    List<Count> all = new ArrayList<>(counts);
    next.counts.stream().filter(count -> visible.test(count.target)).forEach(all::add);
    SortedSet<String> silent = new TreeSet<>(silentNodes);
    silent.addAll(next.silentNodes);
    return new ListenerCounts(
        all.stream().limit(limit).toList(), all.size() > limit, next.untracked, silent);
  }

  /** Adds up the nodes' pages. The result ends where the first truncated page ends. */
  static ListenerCounts merge(
      Collection<ListenerCounts> pages, int limit, SortedSet<String> silent) {
    NavigableMap<Target, Count> sums = new TreeMap<>();
    pages.forEach(
        page -> page.counts.forEach(count -> sums.merge(count.target, count, Count::plus)));
    boolean hasMore = sums.size() > limit;
    int untracked = 0;
    for (ListenerCounts page : pages) {
      untracked += page.untracked;
      if (page.hasMore) {
        hasMore = true;
        sums.tailMap(page.counts.get(page.counts.size() - 1).target, false).clear();
      }
    }
    return new ListenerCounts(
        sums.values().stream().limit(limit).toList(), hasMore, untracked, silent);
  }
}

package dev.muster.subscription;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Who follows one configuration item.
 *
 * @param some those who are furthest behind
 * @param total how many there are
 * @param behind how many of them have something older
 * @param notKept how many there was no room for
 * @param silentNodes those that did not answer
 */
public record ItemListeners(
    List<One> some, int total, int behind, int notKept, SortedSet<String> silentNodes) {
  public ItemListeners {
    some = List.copyOf(some);
  }

  /**
   * One of them.
   *
   * @param prefixLength of the item's path, so much stands for all that it follows; -1 if it
   *     follows the item by name
   */
  public record One(Standing standing, boolean behind, int prefixLength) {
    /** What it follows, if that is all whose paths begin so. */
    public @Nullable String prefix(String path) {
      return prefixLength < 0 ? null : path.substring(0, prefixLength);
    }
  }

  private static final Comparator<One> FURTHEST_BEHIND =
      Comparator.comparing((One each) -> !each.behind)
          .thenComparingLong(each -> each.standing.has())
          .thenComparing(each -> String.valueOf(each.standing.identity().client()))
          .thenComparing(each -> each.standing.identity().address());

  /** Those of one node. */
  static ItemListeners of(
      Listeners listeners, Present present, String path, int max, SortedSet<String> nobody) {
    long current = present.item(path);
    IdentityHashMap<Object, Integer> positions = new IdentityHashMap<>();
    // There may be very many: they are told only once it is known which.
    Queue<Found> some = new PriorityQueue<>(Found.NEAREST_FIRST);
    int total = 0;
    int behind = 0;
    for (Listener each : listeners.all()) {
      int index =
          each.isMany()
              ? positions.computeIfAbsent(
                  each.followed.sameItems(), items -> each.followed.indexOf(path))
              : each.followed.indexOf(path);
      if (index < 0) {
        continue;
      }
      boolean isBehind = each.isBehind(index, current, present);
      total++;
      behind += isBehind ? 1 : 0;
      some.add(new Found(each, index, isBehind, each.has(index)));
      if (some.size() > max) {
        some.remove();
      }
    }
    return of(
        some.stream().map(found -> found.one(present)).toList(),
        total,
        behind,
        max,
        listeners.notKept(),
        nobody);
  }

  private record Found(Listener listener, int index, boolean behind, long has) {
    static final Comparator<Found> NEAREST_FIRST =
        Comparator.comparing(Found::behind)
            .thenComparing(Comparator.comparingLong(Found::has).reversed());

    One one(Present present) {
      return new One(
          listener.standing(index, present.now(), present.node()),
          behind,
          listener.isPrefix() ? listener.followed.path(index).length() : -1);
    }
  }

  /** Those of all nodes. */
  static ItemListeners merged(Collection<ItemListeners> parts, int max, SortedSet<String> silent) {
    List<One> all = new ArrayList<>();
    int total = 0;
    int behind = 0;
    int notKept = 0;
    for (ItemListeners each : parts) {
      all.addAll(each.some);
      total += each.total;
      behind += each.behind;
      notKept += each.notKept;
    }
    List<One> once = once(all);
    return of(
        once,
        total - (all.size() - once.size()),
        behind - (countBehind(all) - countBehind(once)),
        max,
        notKept,
        silent);
  }

  private static ItemListeners of(
      List<One> found, int total, int behind, int max, int notKept, SortedSet<String> silent) {
    List<One> some = found.stream().sorted(FURTHEST_BEHIND).limit(max).toList();
    return new ItemListeners(some, total, behind, notKept, silent);
  }

  private static int countBehind(List<One> some) {
    return (int) some.stream().filter(One::behind).count();
  }

  /** Of one who is known by several requests, what the one says that was heard of last. */
  private static List<One> once(List<One> all) {
    Map<Standing.Key, One> byKey = new HashMap<>();
    List<One> merged = new ArrayList<>();
    for (One each : all) {
      Standing.Key key = each.standing.key();
      if (key == null) {
        merged.add(each);
      } else {
        byKey.merge(
            key,
            each,
            (one, other) ->
                ClusterSubscribers.newer(one.standing, other.standing) == one.standing
                    ? one
                    : other);
      }
    }
    merged.addAll(byKey.values());
    return merged;
  }
}

package dev.muster.subscription;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers, listeners or clients of one node or of the cluster.
 *
 * @param entries a limited number of them
 * @param total counts all of them. A client that moved between nodes may be counted twice
 * @param behind how many are out of date. Counted for listeners only
 * @param untracked how many requests exceeded a limit and are not included
 * @param silentNodes the nodes that did not respond
 */
public record SubscriptionListing<T>(
    List<T> entries, int total, int behind, int untracked, SortedSet<String> silentNodes) {
  /** The total reported by a node that started too recently to know all its subscribers. */
  static final int UNKNOWN_TOTAL = -1;

  static <T> SubscriptionListing<T> ofNode(List<T> entries, int total, int behind, int untracked) {
    return new SubscriptionListing<>(entries, total, behind, untracked, new TreeSet<>());
  }

  /** Concatenates the nodes' listings. A node with an unknown total counts as silent. */
  static <T> SubscriptionListing<T> concat(
      Map<String, SubscriptionListing<T>> byNode, SortedSet<String> silent) {
    SortedSet<String> silentNodes = new TreeSet<>(silent);
    List<T> entries = new ArrayList<>();
    int total = 0;
    int behind = 0;
    int untracked = 0;
    for (var response : byNode.entrySet()) {
      SubscriptionListing<T> listing = response.getValue();
      if (listing.total == UNKNOWN_TOTAL) {
        silentNodes.add(response.getKey());
      } else {
        entries.addAll(listing.entries);
        total += listing.total;
        behind += listing.behind;
        untracked += listing.untracked;
      }
    }
    return new SubscriptionListing<>(entries, total, behind, untracked, silentNodes);
  }

  /** Merges entries that have the same key. Entries whose key is null stay separate. */
  SubscriptionListing<T> distinct(Function<T, @Nullable Object> key, BinaryOperator<T> merge) {
    Map<Object, T> byKey = new LinkedHashMap<>();
    for (T entry : entries) {
      Object entryKey = key.apply(entry);
      byKey.merge(entryKey == null ? new Object() : entryKey, entry, merge);
    }
    return retain(List.copyOf(byKey.values()));
  }

  /** Replaces the entries with a subset, and subtracts the others from the counts. */
  SubscriptionListing<T> retain(List<T> subset) {
    int newTotal = total - entries.size() + subset.size();
    int newBehind = behind - countBehind(entries) + countBehind(subset);
    return new SubscriptionListing<>(subset, newTotal, newBehind, untracked, silentNodes);
  }

  private static int countBehind(List<?> entries) {
    return (int)
        entries.stream()
            .filter(entry -> entry instanceof ListenerStatus listener && listener.behind())
            .count();
  }

  /** Sorts and truncates the entries. The counts do not change. */
  SubscriptionListing<T> first(int limit, Comparator<T> order) {
    List<T> first = entries.stream().sorted(order).limit(limit).toList();
    return new SubscriptionListing<>(first, total, behind, untracked, silentNodes);
  }
}

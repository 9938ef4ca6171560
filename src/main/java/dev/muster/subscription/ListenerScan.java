package dev.muster.subscription;

import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ListenerCounts.Count;
import dev.muster.subscription.ListenerCounts.PageRequest;
import dev.muster.subscription.ListenerCounts.Target;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;

/** Queries this node's listeners. Batch polls that share an item list are searched only once. */
final class ListenerScan {
  private final RevisionView view;
  private final PageRequest request;

  /** Holds at most one target more than the page, which shows that another page follows. */
  private final TreeMap<Target, Count> counts = new TreeMap<>();

  private ListenerScan(RevisionView view, PageRequest request) {
    this.view = view;
    this.request = request;
  }

  /** Lists an item's listeners, most out of date first. */
  static SubscriptionListing<ListenerStatus> listeners(
      WatchSet listeners, RevisionView view, String item, int limit) {
    long current = view.revision(TargetType.ITEM, item);
    IdentityHashMap<Object, Integer> indexes = new IdentityHashMap<>();
    Queue<ListenerStatus> oldest = new PriorityQueue<>(ListenerStatus.OLDEST_FIRST.reversed());
    int total = 0;
    int behind = 0;
    for (WatchState entry : listeners.states(any -> true)) {
      WatchTargets targets = entry.targets();
      int index =
          targets.isBatch()
              ? indexes.computeIfAbsent(targets.sharedPaths(), items -> targets.indexOf(item))
              : targets.indexOf(item);
      if (index >= 0) {
        boolean isBehind = entry.isBehind(index, current, view);
        total++;
        behind += isBehind ? 1 : 0;
        int prefixLength = targets.isPrefix() ? targets.path(index).length() : -1;
        oldest.add(new ListenerStatus(entry.status(index, view.node()), isBehind, prefixLength));
        if (oldest.size() > limit) {
          oldest.remove();
        }
      }
    }
    return SubscriptionListing.ofNode(List.copyOf(oldest), total, behind, listeners.untracked())
        .first(limit, ListenerStatus.OLDEST_FIRST);
  }

  /** Counts the listeners of each item and prefix on a page. */
  static ListenerCounts counts(WatchSet listeners, RevisionView view, PageRequest request) {
    ListenerScan scan = new ListenerScan(view, request);
    IdentityHashMap<Object, List<WatchState>> byTargets = new IdentityHashMap<>();
    for (WatchState entry : listeners.states(any -> true)) {
      if (entry.targets().isBatch()) {
        byTargets
            .computeIfAbsent(entry.targets().sharedPaths(), items -> new ArrayList<>())
            .add(entry);
      } else {
        scan.add(List.of(entry), 0);
      }
    }
    byTargets.values().forEach(group -> scan.add(group, scan.firstIndex(group.get(0).targets())));
    List<Count> page = scan.counts.values().stream().limit(request.limit()).toList();
    boolean hasMore = scan.counts.size() > page.size();
    return new ListenerCounts(page, hasMore, listeners.untracked(), new TreeSet<>());
  }

  /** Returns the index of a batch's first item that can be on the page. */
  private int firstIndex(WatchTargets batch) {
    Target after = request.after();
    String prefix = request.prefix();
    String from = after != null && after.name().compareTo(prefix) > 0 ? after.name() : prefix;
    int index = batch.indexOf(request.folder() + from);
    return index < 0 ? -index - 1 : index;
  }

  /** Counts a group of listeners that watch the same targets. */
  private void add(List<WatchState> group, int firstIndex) {
    List<WatchState> mayBeBehind = group.stream().filter(entry -> !entry.isCurrent()).toList();
    WatchTargets targets = group.get(0).targets();
    String prefix = request.folder() + request.prefix();
    Target after = request.after();
    for (int i = firstIndex; i < targets.size() && targets.path(i).startsWith(prefix); i++) {
      var target =
          new Target(targets.path(i).substring(request.folder().length()), targets.isPrefix());
      if (counts.size() > request.limit() && target.compareTo(counts.lastKey()) > 0) {
        return;
      }
      if (after == null || target.compareTo(after) > 0) {
        long current =
            mayBeBehind.isEmpty() ? 0 : view.revision(group.get(0).type(), targets.path(i));
        int behind = 0;
        for (WatchState entry : mayBeBehind) {
          behind += entry.isBehind(i, current, view) ? 1 : 0;
        }
        counts.merge(target, new Count(target, group.size(), behind), Count::plus);
        if (counts.size() > request.limit() + 1) {
          counts.pollLastEntry();
        }
      }
    }
  }
}

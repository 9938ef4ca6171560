package dev.muster.cluster.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * All changes by revision: the acknowledged writes, and the writes with unknown outcomes that a
 * watcher observed. Every write must change something and have its own revision.
 *
 * <p>Checks that a watcher sees exactly the changes under its prefix, once and in order; that a
 * poller sees some of its key's changes, in order and including the last; that no change is applied
 * twice; and that the final state has the latest change of each key.
 */
public final class Timeline {
  private final NavigableMap<Long, ObservedValue> changes = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  public Timeline(Collection<Operation> operations, Collection<WatchHistory> watchers) {
    operations.stream().filter(Operation::isAcknowledgedWrite).forEach(this::addAcknowledged);
    addObserved(operations, watchers);
    watchers.forEach(this::checkWatcher);
  }

  /** Returns the violations among the changes and the watchers' events. */
  public List<String> violations() {
    return List.copyOf(violations);
  }

  /** Returns the violations among the values that a poller of one key received, given in order. */
  public List<String> violationsOfPoller(String name, String key, List<ObservedValue> seen) {
    List<String> found = new ArrayList<>();
    long before = 0;
    for (ObservedValue each : seen) {
      if (each.revision() <= before) {
        found.add("poller " + name + " received " + each + " after revision " + before);
      }
      if (each.value() != null && !each.equals(changes.get(each.revision()))) {
        found.add("poller " + name + " received " + each + ", which no client wrote");
      }
      before = each.revision();
    }
    ObservedValue last = last(key);
    if (last != null && (seen.isEmpty() || !matchesLastChange(seen.get(seen.size() - 1), last))) {
      found.add("poller " + name + " never received the last change: " + last);
    }
    return found;
  }

  /** Returns the differences between a node's final state and the expected one. */
  public List<String> violationsOfFinalState(String node, Map<String, ObservedValue> end) {
    Map<String, ObservedValue> expected = new TreeMap<>();
    changes.values().forEach(change -> expected.put(change.key(), change));
    List<String> found = new ArrayList<>();
    expected.forEach((key, change) -> {
      ObservedValue held = end.get(key);
      boolean matches = change.value() == null ? held == null : change.equals(held);
      if (!matches) {
        found.add("node " + node + " ended with " + held + " instead of " + change);
      }
    });
    end.forEach((key, held) -> {
      if (!expected.containsKey(key)) {
        found.add("node " + node + " ended with " + held + ", which no client wrote");
      }
    });
    return found;
  }

  private ObservedValue last(String key) {
    return changes.descendingMap().values().stream()
        .filter(change -> change.key().equals(key))
        .findFirst()
        .orElse(null);
  }

  /** Compares two values. A poller learns of a deletion but not of its revision. */
  private static boolean matchesLastChange(ObservedValue received, ObservedValue last) {
    return last.value() == null ? received.value() == null : received.equals(last);
  }

  private void addAcknowledged(Operation operation) {
    add(
        new ObservedValue(operation.outcome().revision(), operation.key(), operation.value()),
        "acknowledged");
  }

  private void add(ObservedValue change, String source) {
    ObservedValue other = changes.putIfAbsent(change.revision(), change);
    if (other != null && !other.equals(change)) {
      violations.add("two changes at one revision: " + other + " and, " + source + ", " + change);
    }
  }

  /**
   * Adds the unacknowledged changes that watchers saw. Each must match its own write with an
   * unknown outcome.
   */
  private void addObserved(Collection<Operation> operations, Collection<WatchHistory> watchers) {
    Map<String, Integer> unmatchedWrites = new HashMap<>();
    operations.stream()
        .filter(Operation::isUnknown)
        .forEach(each -> unmatchedWrites.merge(each.key() + '\0' + each.value(), 1, Integer::sum));
    Set<ObservedValue> observed = new HashSet<>();
    for (WatchHistory watcher : watchers) {
      for (ObservedValue seen : watcher.seen()) {
        if (seen.equals(changes.get(seen.revision())) || !observed.add(seen)) {
          continue;
        }
        int left = unmatchedWrites.merge(seen.key() + '\0' + seen.value(), -1, Integer::sum);
        if (left < 0) {
          violations.add(
              watcher.name()
                  + " received "
                  + seen
                  + ", which no client wrote or which was applied twice");
        }
        add(seen, "received by " + watcher.name());
      }
    }
  }

  private void checkWatcher(WatchHistory watcher) {
    long before = watcher.after();
    Set<Long> receivedRevisions = new HashSet<>();
    for (ObservedValue seen : watcher.seen()) {
      if (seen.revision() <= before) {
        violations.add(
            watcher.name()
                + " received "
                + seen
                + " after revision "
                + before
                + ": duplicate or out of order");
      }
      before = Math.max(before, seen.revision());
      receivedRevisions.add(seen.revision());
      if (!seen.key().startsWith(watcher.prefix())) {
        violations.add(watcher.name() + " received " + seen + ", not below " + watcher.prefix());
      }
    }
    changes.subMap(watcher.after(), false, watcher.upTo(), true).values().stream()
        .filter(change -> change.key().startsWith(watcher.prefix()))
        .filter(change -> !receivedRevisions.contains(change.revision()))
        .forEach(change -> violations.add(watcher.name() + " never received " + change));
  }
}

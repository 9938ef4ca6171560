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
  private final NavigableMap<Long, Sighting> changes = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  public Timeline(Collection<Operation> operations, Collection<Watcher> watchers) {
    operations.stream().filter(Operation::isAcknowledgedWrite).forEach(this::addAcknowledged);
    addProven(operations, watchers);
    watchers.forEach(this::judge);
  }

  /** Returns the violations among the changes and the watchers' events. */
  public List<String> violations() {
    return List.copyOf(violations);
  }

  /** Returns the violations among the values that a poller of one key received, given in order. */
  public List<String> violationsOfPoller(String name, String key, List<Sighting> seen) {
    List<String> found = new ArrayList<>();
    long before = 0;
    for (Sighting each : seen) {
      if (each.revision() <= before) {
        found.add("poller " + name + " received " + each + " after revision " + before);
      }
      if (each.value() != null && !each.equals(changes.get(each.revision()))) {
        found.add("poller " + name + " received " + each + ", which no client wrote");
      }
      before = each.revision();
    }
    Sighting last = last(key);
    if (last != null && (seen.isEmpty() || !endsAlike(seen.get(seen.size() - 1), last))) {
      found.add("poller " + name + " never received the last change: " + last);
    }
    return found;
  }

  /** Returns the differences between a node's final state and the expected one. */
  public List<String> violationsOfEnd(String node, Map<String, Sighting> end) {
    Map<String, Sighting> demanded = new TreeMap<>();
    changes.values().forEach(change -> demanded.put(change.key(), change));
    List<String> found = new ArrayList<>();
    demanded.forEach(
        (key, change) -> {
          Sighting held = end.get(key);
          boolean kept = change.value() == null ? held == null : change.equals(held);
          if (!kept) {
            found.add("node " + node + " ended with " + held + " instead of " + change);
          }
        });
    end.forEach(
        (key, held) -> {
          if (!demanded.containsKey(key)) {
            found.add("node " + node + " ended with " + held + ", which no client wrote");
          }
        });
    return found;
  }

  private Sighting last(String key) {
    return changes.descendingMap().values().stream()
        .filter(change -> change.key().equals(key))
        .findFirst()
        .orElse(null);
  }

  /** Compares two values. A poller learns of a deletion but not of its revision. */
  private static boolean endsAlike(Sighting told, Sighting last) {
    return last.value() == null ? told.value() == null : told.equals(last);
  }

  private void addAcknowledged(Operation operation) {
    add(
        new Sighting(operation.outcome().revision(), operation.key(), operation.value()),
        "acknowledged");
  }

  private void add(Sighting change, String how) {
    Sighting other = changes.putIfAbsent(change.revision(), change);
    if (other != null && !other.equals(change)) {
      violations.add("two changes at one revision: " + other + " and, " + how + ", " + change);
    }
  }

  /**
   * Adds the unacknowledged changes that watchers saw. Each must match its own write with an
   * unknown outcome.
   */
  private void addProven(Collection<Operation> operations, Collection<Watcher> watchers) {
    Map<String, Integer> unproven = new HashMap<>();
    operations.stream()
        .filter(Operation::isUnknown)
        .forEach(each -> unproven.merge(each.key() + '\0' + each.value(), 1, Integer::sum));
    Set<Sighting> proven = new HashSet<>();
    for (Watcher watcher : watchers) {
      for (Sighting seen : watcher.seen()) {
        if (seen.equals(changes.get(seen.revision())) || !proven.add(seen)) {
          continue;
        }
        int left = unproven.merge(seen.key() + '\0' + seen.value(), -1, Integer::sum);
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

  private void judge(Watcher watcher) {
    long before = watcher.after();
    Set<Long> told = new HashSet<>();
    for (Sighting seen : watcher.seen()) {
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
      told.add(seen.revision());
      if (!seen.key().startsWith(watcher.prefix())) {
        violations.add(watcher.name() + " received " + seen + ", not below " + watcher.prefix());
      }
    }
    changes.subMap(watcher.after(), false, watcher.upTo(), true).values().stream()
        .filter(change -> change.key().startsWith(watcher.prefix()))
        .filter(change -> !told.contains(change.revision()))
        .forEach(change -> violations.add(watcher.name() + " never received " + change));
  }
}

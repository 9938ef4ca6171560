package dev.muster.cluster.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks monotonic reads across nodes: a reader never sees the store's or an item's revision
 * decrease, no item is newer than the store that it was read from, and each revision has one
 * content.
 */
public final class Readers {
  private Readers() {}

  /** Returns the violations. Each reader's reads must be in the order in which it made them. */
  public static List<String> violations(Collection<Reading> readings) {
    List<String> violations = new ArrayList<>();
    Map<String, Reading> latest = new HashMap<>();
    Map<String, Reading> latestOfKey = new HashMap<>();
    Map<Long, Reading> firstOfRevision = new HashMap<>();
    for (Reading reading : readings) {
      Reading before = latest.put(reading.reader(), reading);
      if (before != null && reading.stateRevision() < before.stateRevision()) {
        violations.add("the store revision decreased: " + reading + " after " + before);
      }
      if (reading.item() == null) {
        continue;
      }
      if (reading.item().revision() > reading.stateRevision()) {
        violations.add("an item is newer than the store: " + reading);
      }
      String readerAndKey = reading.reader() + '\0' + reading.key();
      Reading beforeOfKey = latestOfKey.put(readerAndKey, reading);
      if (beforeOfKey != null && reading.item().revision() < beforeOfKey.item().revision()) {
        violations.add("an item's revision decreased: " + reading + " after " + beforeOfKey);
      }
      Reading same = firstOfRevision.putIfAbsent(reading.item().revision(), reading);
      if (same != null && !same.item().equals(reading.item())) {
        violations.add("two contents of one revision: " + reading + " and " + same);
      }
    }
    return violations;
  }
}

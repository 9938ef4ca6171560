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
public final class MonotonicReadChecker {
  private MonotonicReadChecker() {}

  /** Returns the violations. Each reader's reads must be in the order in which it made them. */
  public static List<String> violations(Collection<RecordedRead> reads) {
    List<String> violations = new ArrayList<>();
    Map<String, RecordedRead> latest = new HashMap<>();
    Map<String, RecordedRead> latestOfKey = new HashMap<>();
    Map<Long, RecordedRead> firstOfRevision = new HashMap<>();
    for (RecordedRead read : reads) {
      RecordedRead before = latest.put(read.reader(), read);
      if (before != null && read.stateRevision() < before.stateRevision()) {
        violations.add("the store revision decreased: " + read + " after " + before);
      }
      if (read.item() == null) {
        continue;
      }
      if (read.item().revision() > read.stateRevision()) {
        violations.add("an item is newer than the store: " + read);
      }
      String readerAndKey = read.reader() + '\0' + read.key();
      RecordedRead beforeOfKey = latestOfKey.put(readerAndKey, read);
      if (beforeOfKey != null && read.item().revision() < beforeOfKey.item().revision()) {
        violations.add("an item's revision decreased: " + read + " after " + beforeOfKey);
      }
      RecordedRead same = firstOfRevision.putIfAbsent(read.item().revision(), read);
      if (same != null && !same.item().equals(read.item())) {
        violations.add("two contents of one revision: " + read + " and " + same);
      }
    }
    return violations;
  }
}

package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.LISTED_CHARS_MAX;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Adds to a service's entries and samples, and keeps them within a size. Not thread-safe.
 *
 * <p>A full timeline loses detail where it has the most: it merges the two entries of one kind that
 * cover the shortest time. So a crash loop or a fleet's restart becomes a few entries with counts,
 * and a single event from the day before stays as it is.
 */
final class Timeline {
  private static final int SAMPLE_BYTES = 60;

  /** The oldest come first. */
  final List<HistoryEntry> entries;

  final List<ServiceRecord.ServiceSample> samples;

  Timeline(List<HistoryEntry> entries, List<ServiceRecord.ServiceSample> samples) {
    this.entries = new ArrayList<>(entries);
    this.samples = new ArrayList<>(samples);
  }

  void add(HistoryEntry event) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      HistoryEntry earlier = entries.get(i);
      if (earlier.isRepeatedBy(event)) {
        entries.set(i, earlier.plus(event, LISTED_CHARS_MAX));
        return;
      }
      // An instance's own events must stay in order.
      if (!Collections.disjoint(event.instances().keySet(), earlier.instances().keySet())) {
        break;
      }
    }
    entries.add(event);
    if (entries.size() > HistoryLimits.ENTRIES_MAX) {
      dropAnEntry(LISTED_CHARS_MAX);
    }
  }

  /** Adds a sample if the counts have changed. */
  void add(ServiceRecord.ServiceSample now) {
    var last = samples.isEmpty() ? null : samples.get(samples.size() - 1);
    if (last == null || last.serving() != now.serving() || last.expected() != now.expected()) {
      samples.add(now);
    }
  }

  /** Drops what is too old. The last old sample stays, because it lasts until the next one. */
  void forget(LongPredicate isTooOld) {
    entries.removeIf(entry -> isTooOld.test(entry.untilMillis()));
    while (samples.size() > 1 && isTooOld.test(samples.get(1).atMillis())) {
      samples.remove(0);
    }
  }

  /** Shrinks the timeline to about a size, of which the samples get at most a quarter. */
  void fit(int bytesMax) {
    int samplesMax = Math.max(4, Math.min(HistoryLimits.SAMPLES_MAX, bytesMax / 4 / SAMPLE_BYTES));
    while (samples.size() > samplesMax) {
      dropASample();
    }
    int bytesLeft = bytesMax - samples.size() * SAMPLE_BYTES;
    while (entries.size() > 1
        && entries.stream().mapToInt(HistoryEntry::estimateBytes).sum() > bytesLeft) {
      dropAnEntry(Math.min(LISTED_CHARS_MAX, bytesMax / 8));
    }
  }

  /**
   * Merges two entries, or drops the oldest if no two are of one kind. Changes of settings cannot
   * be merged, so old ones go first.
   */
  private void dropAnEntry(int listedCharsMax) {
    List<HistoryEntry> edits = entries.stream().filter(HistoryEntry::isSettings).toList();
    if (edits.size() > HistoryLimits.SETTINGS_ENTRIES_MIN) {
      entries.remove(edits.getFirst());
      return;
    }
    Map<List<String>, Integer> lastOfKind = new HashMap<>();
    int first = -1;
    int second = 0;
    long shortestMillis = Long.MAX_VALUE;
    for (int i = 0; i < entries.size(); i++) {
      HistoryEntry entry = entries.get(i);
      Integer previous = lastOfKind.put(List.of(entry.type(), entry.cause()), i);
      if (previous != null
          && !entry.isSettings()
          && entry.untilMillis() - entries.get(previous).atMillis() < shortestMillis) {
        shortestMillis = entry.untilMillis() - entries.get(previous).atMillis();
        first = previous;
        second = i;
      }
    }
    HistoryEntry dropped = entries.remove(second);
    if (first >= 0) {
      entries.set(first, entries.get(first).plus(dropped, listedCharsMax));
    }
  }

  /**
   * Merges the two neighbors that cover the shortest time into the worse of them, so that a chart
   * keeps every dip. The last sample is the present, and stays.
   */
  private void dropASample() {
    int best = 0;
    for (int i = 1; i + 2 < samples.size(); i++) {
      best = spanMillis(i) < spanMillis(best) ? i : best;
    }
    var first = samples.get(best);
    var second = samples.remove(best + 1);
    if (second.serving() < first.serving()) {
      samples.set(
          best,
          new ServiceRecord.ServiceSample(first.atMillis(), second.serving(), second.expected()));
    }
  }

  private long spanMillis(int pair) {
    return samples.get(pair + 2).atMillis() - samples.get(pair).atMillis();
  }
}

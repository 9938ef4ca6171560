package dev.muster.config.traffic;

import dev.muster.config.traffic.SourceCounts.Count;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The sources' counts for the intervals of an {@link IntervalBuffer}, packed. Not thread-safe. */
final class SourceRows {
  /** The indexes of an interval and of a source, and then the count. */
  private final PackedRows rows = new PackedRows(5);

  private final List<Source> sources = new ArrayList<>();

  /** The levels from each interval in which they change; null while the counts are unknown. */
  private final Map<Integer, @Nullable LogLevels> levelChanges = new TreeMap<>();

  private @Nullable LogLevels lastLevels;
  private int intervals;
  private int nameBytes;

  void add(@Nullable SourceCounts counts) {
    LogLevels levels = counts == null ? null : counts.levels();
    if (!Objects.equals(levels, lastLevels)) {
      levelChanges.put(intervals, levels);
      lastLevels = levels;
      nameBytes +=
          levels == null ? 0 : levels.off().keySet().stream().mapToInt(String::length).sum();
    }
    if (counts != null) {
      counts.bySource().forEach(this::addRow);
    }
    intervals++;
  }

  private void addRow(Source source, Count count) {
    if (!sources.contains(source)) {
      sources.add(source);
      nameBytes += source.name().length();
    }
    rows.add(
        new long[] {
          intervals,
          sources.indexOf(source),
          count.failures(),
          count.calls(),
          (long) count.squares()
        });
  }

  int bytes() {
    return rows.bytes() + nameBytes;
  }

  /** Returns what was added, in that order. */
  List<@Nullable SourceCounts> toList() {
    Map<Integer, Map<Source, Count>> byInterval = new HashMap<>();
    for (long[] row : rows.toList()) {
      byInterval
          .computeIfAbsent((int) row[0], first -> new HashMap<>())
          .put(sources.get((int) row[1]), new Count(row[2], row[3], (double) row[4]));
    }
    List<@Nullable SourceCounts> all = new ArrayList<>();
    LogLevels levels = null;
    for (int i = 0; i < intervals; i++) {
      levels = levelChanges.containsKey(i) ? levelChanges.get(i) : levels;
      all.add(
          levels == null ? null : new SourceCounts(byInterval.getOrDefault(i, Map.of()), levels));
    }
    return all;
  }
}

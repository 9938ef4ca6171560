package dev.muster.supervision.traffic;

import static dev.muster.supervision.traffic.RequestReport.require;

import dev.muster.supervision.traffic.SourceCounts.Count;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The header {@code Muster-Sources}, which adds the cumulative counts of a process's sources to
 * each snapshot of its {@link RequestReport}, and its Kafka topics to the last one. Immutable.
 */
public final class SourceReport {
  private static final int HEADER_CHARS_MAX = 8_192;
  private static final int NAME_CHARS_MAX = 100;
  private static final String FORMAT =
      "An entry of Muster-Sources must be KIND:NAME=VALUES, with one value for each snapshot, or a single one for a topic.";
  private static final String TOO_MANY =
      "Muster-Sources is too long, has too many names of one kind, or repeats a name.";

  /** The kinds of entries that this release knows. */
  private enum Kind {
    LOGGER("log:", ",", TrafficLimits.LOGGERS_MAX),
    CLIENT("call:", "/,", TrafficLimits.CLIENTS_MAX),
    LEVEL("off:", ",", TrafficLimits.LEVELS_MAX),
    TOPIC("topic:", ",", TrafficLimits.TOPICS_MAX);

    static final List<Kind> ALL = List.of(values());

    final String prefix;

    /** The character that follows each number of one snapshot. */
    final String separators;

    /** The limit on names, of which {@link Source#REST} is exempt. */
    final int namesMax;

    Kind(String prefix, String separators, int namesMax) {
      this.prefix = prefix;
      this.separators = separators;
      this.namesMax = namesMax;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // The array is never compared or modified.
  private record Entry(Kind kind, String name, long[] numbers) {}

  private final String header;
  private final int snapshots;
  private final List<Entry> entries = new ArrayList<>();

  /** Parses a header. Throws an {@link IgnoredCountsException} if it is malformed or impossible. */
  SourceReport(String header, int snapshots) {
    require(header.length() <= HEADER_CHARS_MAX, TOO_MANY);
    this.header = header;
    this.snapshots = snapshots;
    for (int start = 0; start <= header.length(); ) {
      int end = RequestReport.fieldEnd(header, start);
      parseEntry(start, end);
      start = end + 1;
    }
  }

  /** Skips an entry of an unknown kind, because a later release may add one. */
  private void parseEntry(int start, int end) {
    int colon = header.indexOf(':', start, end);
    int equals = header.indexOf('=', start, end);
    require(colon > start && equals > colon, FORMAT);
    for (Kind kind : Kind.ALL) {
      if (header.startsWith(kind.prefix, start)) {
        int count = kind == Kind.TOPIC ? 1 : kind.separators.length() * snapshots;
        long[] numbers =
            RequestReport.parseNumbers(header, equals + 1, end, kind.separators, count, FORMAT);
        add(kind, header.substring(colon + 1, equals), numbers);
        return;
      }
    }
  }

  private void add(Kind kind, String name, long[] numbers) {
    require(
        name.equals(Source.REST) || isName(name),
        "A source's name must have 1 to 100 letters, digits or characters of ._$-");
    int names = name.equals(Source.REST) ? 0 : 1;
    for (Entry other : entries) {
      if (other.kind == kind) {
        require(!other.name.equals(name), TOO_MANY);
        names += other.name.equals(Source.REST) ? 0 : 1;
      }
    }
    require(names <= kind.namesMax, TOO_MANY);
    if (kind == Kind.LOGGER) {
      requireCumulative(numbers, 1);
    } else if (kind == Kind.CLIENT) {
      requireCumulative(numbers, 2);
      for (int i = 0; i < numbers.length; i += 2) {
        require(numbers[i] <= numbers[i + 1], "A client must not have more failures than calls.");
      }
    }
    // Histories keep the names, which are the same in all processes of an application.
    entries.add(new Entry(kind, name.intern(), numbers));
  }

  private static boolean isName(String name) {
    boolean isValid = !name.isEmpty() && name.length() <= NAME_CHARS_MAX;
    for (int i = 0; isValid && i < name.length(); i++) {
      char c = name.charAt(i);
      isValid = c < 0x80 && (Character.isLetterOrDigit(c) || "._$-".indexOf(c) >= 0);
    }
    return isValid;
  }

  private static void requireCumulative(long[] numbers, int perSnapshot) {
    for (int i = perSnapshot; i < numbers.length; i++) {
      require(numbers[i] >= numbers[i - perSnapshot], RequestReport.CUMULATIVE);
    }
  }

  String header() {
    return header;
  }

  /** Returns the counts from the start of the run until the snapshot with an index. */
  SourceCounts until(int index) {
    Map<Source, Count> counts = HashMap.newHashMap(entries.size());
    Map<String, Boolean> off = new HashMap<>();
    Map<String, Long> partitions = new HashMap<>();
    for (Entry entry : entries) {
      long[] numbers = entry.numbers;
      switch (entry.kind) {
        case LOGGER -> count(counts, Source.Kind.LOG, entry.name, numbers[index], 0);
        case CLIENT ->
            count(counts, Source.Kind.CALL, entry.name, numbers[2 * index], numbers[2 * index + 1]);
        case LEVEL -> off.put(entry.name, numbers[index] != 0);
        case TOPIC -> partitions.put(entry.name, numbers[0]);
      }
    }
    // By the entry "topic:*", a process says that it can look for topics.
    Long unlisted = index == snapshots - 1 ? partitions.remove(Source.REST) : null;
    return new SourceCounts(
        counts,
        off.isEmpty() ? LogLevels.ALL_ON : new LogLevels(Map.copyOf(off)),
        unlisted == null ? null : new Topics(Map.copyOf(partitions), unlisted == 0));
  }

  private static void count(
      Map<Source, Count> counts, Source.Kind kind, String name, long failures, long calls) {
    if (failures + calls > 0) {
      counts.put(new Source(kind, name), Count.ofReport(failures, calls));
    }
  }
}

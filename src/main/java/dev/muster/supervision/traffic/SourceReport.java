package dev.muster.supervision.traffic;

import static dev.muster.supervision.traffic.RequestReport.require;

import dev.muster.supervision.traffic.SourceCounts.Count;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The header {@code Muster-Sources}, which adds the cumulative counts of a process's sources to
 * each snapshot of its {@link RequestReport}, and its Kafka topics to the last one. Immutable.
 */
public final class SourceReport {
  private static final int HEADER_CHARS_MAX = 8_192;
  private static final Pattern NAME = Pattern.compile("\\*|[\\w.$-]{1,100}");
  private static final String FORMAT =
      "An entry of Muster-Sources must be KIND:NAME=VALUES, with one value for each snapshot, or a single one for a topic.";
  private static final String TOO_MANY =
      "Muster-Sources is too long, has too many names of one kind, or repeats a name.";

  private final String header;
  private final int snapshots;

  // The numbers of each name, in the order of the header.
  private final Map<String, long[]> loggers = new HashMap<>();
  private final Map<String, long[]> clients = new HashMap<>();
  private final Map<String, long[]> levels = new HashMap<>();
  private final Map<String, long[]> topics = new HashMap<>();

  /** Parses a header. Throws an {@link IgnoredCountsException} if it is malformed or impossible. */
  SourceReport(String header, int snapshots) {
    require(header.length() <= HEADER_CHARS_MAX, TOO_MANY);
    this.header = header;
    this.snapshots = snapshots;
    for (String entry : header.split(" ", -1)) {
      int colon = entry.indexOf(':');
      int equals = entry.indexOf('=');
      require(colon > 0 && equals > colon, FORMAT);
      String name = entry.substring(colon + 1, equals);
      String values = entry.substring(equals + 1);
      switch (entry.substring(0, colon)) {
        case "log" ->
            add(loggers, TrafficLimits.LOGGERS_MAX, name, numbers(values, ",", snapshots));
        case "call" ->
            add(clients, TrafficLimits.CLIENTS_MAX, name, numbers(values, "/,", snapshots));
        case "off" -> add(levels, TrafficLimits.LEVELS_MAX, name, numbers(values, ",", snapshots));
        case "topic" -> add(topics, TrafficLimits.TOPICS_MAX, name, numbers(values, ",", 1));
        default -> {} // A later release may add a kind.
      }
    }
    loggers.values().forEach(numbers -> requireCumulative(numbers, 1));
    for (long[] numbers : clients.values()) {
      requireCumulative(numbers, 2);
      for (int i = 0; i < numbers.length; i += 2) {
        require(numbers[i] <= numbers[i + 1], "A client must not have more failures than calls.");
      }
    }
  }

  private static long[] numbers(String values, String separators, int snapshots) {
    return RequestReport.parseNumbers(values, separators, separators.length() * snapshots, FORMAT);
  }

  private static void add(Map<String, long[]> kind, int namesMax, String name, long[] numbers) {
    require(
        NAME.matcher(name).matches(),
        "A source's name must have 1 to 100 letters, digits or characters of ._$-");
    // Histories keep the names, which are the same in all processes of an application.
    boolean isNew = kind.put(name.intern(), numbers) == null;
    require(isNew && kind.size() <= namesMax + (kind.containsKey(Source.REST) ? 1 : 0), TOO_MANY);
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
    Map<Source, Count> counts = new HashMap<>();
    loggers.forEach((name, numbers) ->
        counts.put(new Source(Source.Kind.LOG, name), Count.ofReport(numbers[index], 0)));
    clients.forEach((name, numbers) ->
        counts.put(
            new Source(Source.Kind.CALL, name),
            Count.ofReport(numbers[2 * index], numbers[2 * index + 1])));
    counts.values().removeIf(Count.NONE::equals);
    Map<String, Boolean> off = new HashMap<>();
    levels.forEach((name, numbers) -> off.put(name, numbers[index] != 0));
    return new SourceCounts(
        Map.copyOf(counts),
        new LogLevels(Map.copyOf(off)),
        index == snapshots - 1 ? topics() : null);
  }

  /** Returns null without the entry {@code topic:*}, by which a process says that it can look. */
  private @Nullable Topics topics() {
    Map<String, Long> partitions = new HashMap<>();
    topics.forEach((name, numbers) -> partitions.put(name, numbers[0]));
    Long unlisted = partitions.remove(Source.REST);
    return unlisted == null ? null : new Topics(Map.copyOf(partitions), unlisted == 0);
  }
}

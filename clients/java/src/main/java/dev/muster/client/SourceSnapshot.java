package dev.muster.client;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The totals of a {@link SourceCounter} at one moment, and their form in {@code Muster-Sources}.
 *
 * @param levels the levels until that moment, or null if the process was not counting yet
 */
record SourceSnapshot(
    Map<String, Total> loggers, Map<String, Total> clients, @Nullable ErrorLevels levels) {
  private static final Pattern ILLEGAL_IN_NAME = Pattern.compile("[^\\w.$-]");
  private static final int NAME_LENGTH_MAX = 100;
  private static final int LEVELS_MAX = 8;

  record Total(long failed, long all) {
    static final Total NONE = new Total(0, 0);

    String fraction() {
      return failed + "/" + all;
    }
  }

  /** Returns a name that the header allows. It keeps the start, by which levels are inherited. */
  static String headerName(String name) {
    String start = name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    return name.isEmpty() ? SourceCounter.OTHERS : ILLEGAL_IN_NAME.matcher(start).replaceAll("_");
  }

  /** Formats snapshots, oldest first. Returns null if the process is not counting yet. */
  static @Nullable String header(List<SourceSnapshot> snapshots) {
    SourceSnapshot now = snapshots.get(snapshots.size() - 1);
    ErrorLevels first =
        snapshots.stream()
            .map(SourceSnapshot::levels)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (first == null) {
      return null;
    }
    StringJoiner header = new StringJoiner(" ");
    for (String name : now.loggers.keySet()) {
      header.add(
          entry("log:" + name, snapshots, at -> at.loggers.getOrDefault(name, Total.NONE).failed));
    }
    now.clients.forEach((name, total) -> {
      if (total.all > 0) {
        header.add(
            entry(
                "call:" + name,
                snapshots,
                at -> at.clients.getOrDefault(name, Total.NONE).fraction()));
      }
    });
    offEntries(snapshots.stream().map(at -> Objects.requireNonNullElse(at.levels, first)).toList())
        .forEach(header::add);
    return header.toString();
  }

  /** If there are too many loggers, prefers those that a change has turned on or off. */
  private static Stream<String> offEntries(List<ErrorLevels> history) {
    Function<String, Boolean> isUnchanged =
        name -> history.stream().allMatch(at -> at.isOn(name) == history.get(0).isOn(name));
    return history.stream()
        .flatMap(at -> at.logsErrors().keySet().stream())
        .distinct()
        .sorted(Comparator.comparing(isUnchanged).thenComparing(Comparator.naturalOrder()))
        .limit(LEVELS_MAX)
        .map(name -> entry("off:" + name, history, at -> at.isOn(name) ? 0 : 1));
  }

  private static <T> String entry(String key, List<T> history, Function<T, Object> value) {
    return history.stream()
        .map(value)
        .map(String::valueOf)
        .collect(Collectors.joining(",", key + "=", ""));
  }
}

package dev.muster.config.traffic;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells which loggers of a process suppress ERROR events.
 *
 * @param off by logger, with {@link Source#REST} for the root. Other loggers follow their parent
 */
public record LogLevels(Map<String, Boolean> off) {
  public static final LogLevels ALL_ON = new LogLevels(Map.of());

  /** Returns the configured loggers that are on here and off in other levels, or the reverse. */
  public List<String> differences(LogLevels other) {
    return Stream.concat(off.keySet().stream(), other.off.keySet().stream())
        .filter(logger -> isOff(logger) != other.isOff(logger))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns whether a source counts the same events under other levels. */
  boolean isComparable(Source source, LogLevels other) {
    if (source.kind() != Source.Kind.LOG) {
      return true;
    }
    return source.name().equals(Source.REST)
        ? differences(other).isEmpty()
        : isOff(source.name()) == other.isOff(source.name());
  }

  private boolean isOff(String logger) {
    for (int end = logger.length(); end > 0; end = logger.lastIndexOf('.', end - 1)) {
      Boolean isOff = off.get(logger.substring(0, end));
      if (isOff != null) {
        return isOff;
      }
    }
    return off.getOrDefault(Source.REST, false);
  }
}

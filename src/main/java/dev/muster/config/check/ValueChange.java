package dev.muster.config.check;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A key's resolved values. {@code before} is null if it is added, {@code after} if removed. */
public record ValueChange(String key, @Nullable String before, @Nullable String after) {
  /** Returns the keys whose values differ, sorted. */
  static List<ValueChange> between(Map<String, String> before, Map<String, String> after) {
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .map(key -> new ValueChange(key, before.get(key), after.get(key)))
        .filter(change -> !Objects.equals(change.before, change.after))
        .sorted(Comparator.comparing(ValueChange::key))
        .toList();
  }

  /** Hides the values, but not whether they are absent or empty. */
  ValueChange masked() {
    return new ValueChange(key, mask(before), mask(after));
  }

  private static @Nullable String mask(@Nullable String value) {
    return value == null || value.isEmpty() ? value : "********";
  }
}

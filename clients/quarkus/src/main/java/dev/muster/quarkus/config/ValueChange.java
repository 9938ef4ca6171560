package dev.muster.quarkus.config;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values that the application sees before and after an update, by key. */
final class ValueChange {
  private final Map<String, String> before;
  private final Map<String, String> after;
  private final Set<String> keys;

  ValueChange(Map<String, String> before, Map<String, String> after) {
    this.before = before;
    this.after = after;
    this.keys =
        Stream.concat(before.keySet().stream(), after.keySet().stream())
            .filter(key -> !Objects.equals(before.get(key), after.get(key)))
            .collect(Collectors.toSet());
  }

  /** Returns the keys that were added, edited or removed. */
  Set<String> keys() {
    return keys;
  }

  Optional<String> before(String key) {
    return Optional.ofNullable(before.get(key));
  }

  Optional<String> after(String key) {
    return Optional.ofNullable(after.get(key));
  }
}

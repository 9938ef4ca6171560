package dev.muster.config.effective.parse;

import dev.muster.format.Property;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Reads a property that is written either as a comma-separated string or as a list. */
public final class ListProperty {
  private ListProperty() {}

  /** Returns the keys that make up the property, in order; none if it is not set. */
  public static List<String> keys(Map<String, Property> properties, String key) {
    if (properties.containsKey(key)) {
      return List.of(key);
    }
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> key + "[" + i + "]")
        .takeWhile(properties::containsKey)
        .toList();
  }

  /** Splits a value at its commas, dropping blanks. */
  public static List<String> split(String value) {
    return Arrays.stream(value.split(",", -1))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }
}

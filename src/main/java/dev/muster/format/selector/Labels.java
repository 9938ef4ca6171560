package dev.muster.format.selector;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The labels that a selector is evaluated against. */
@FunctionalInterface
public interface Labels {
  /** Returns the label's value, or null if it is absent. */
  @Nullable String get(String name);

  static Labels of(Map<String, String> labels) {
    return labels::get;
  }
}

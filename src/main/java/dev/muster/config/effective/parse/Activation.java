package dev.muster.config.effective.parse;

import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.Property;
import dev.muster.format.parse.DocumentName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The condition under which a document applies, from its {@code spring.config.activate} keys.
 *
 * @param profiles expressions by their text, of which one must match; empty for any profile
 * @param platform the required cloud platform; null for any
 * @param line where the condition is written
 */
public record Activation(
    Map<String, Predicate<List<String>>> profiles, @Nullable String platform, int line) {
  static final Activation ALWAYS = new Activation(Map.of(), null, 0);

  /** The server cannot detect a client's platform, so the client names it in this label. */
  public static final String PLATFORM_LABEL = "cloud-platform";

  /**
   * Removes the activation keys from a document and returns their condition.
   *
   * @throws FormatException if a profile expression is malformed
   */
  static Activation extract(Map<String, Property> document) {
    Map<String, Predicate<List<String>>> profiles = new LinkedHashMap<>();
    String platform = null;
    int line = 0;
    for (var entries = document.entrySet().iterator(); entries.hasNext(); ) {
      Map.Entry<String, Property> entry = entries.next();
      Property property = entry.getValue();
      if (DocumentName.PROFILE_KEY.matcher(entry.getKey()).matches()) {
        ListProperty.split(property.value())
            .forEach(text -> profiles.put(text, parse(text, property)));
      } else if (DocumentName.PLATFORM_KEY.matcher(entry.getKey()).matches()) {
        platform = property.value().isBlank() ? null : property.value().strip();
      } else {
        continue;
      }
      line = property.line();
      entries.remove();
    }
    return new Activation(profiles, platform, line);
  }

  private static Predicate<List<String>> parse(String expression, Property source) {
    try {
      return ProfileExpression.parse(expression);
    } catch (IllegalArgumentException malformed) {
      throw new FormatException(
          new Problem(
              source.line(),
              source.column(),
              "The profile expression is malformed: " + malformed.getMessage() + "."));
    }
  }

  /** Returns whether the document applies. {@code active} is empty until profiles are known. */
  public boolean matches(List<String> active, Map<String, String> labels) {
    return (platform == null
            || platform.equalsIgnoreCase(labels.getOrDefault(PLATFORM_LABEL, "none")))
        && (profiles.isEmpty()
            || (!active.isEmpty()
                && profiles.values().stream().anyMatch(test -> test.test(active))));
  }

  /** Returns the labels that a client needs for the document to apply. */
  public Map<String, String> labels() {
    return platform == null ? Map.of() : Map.of(PLATFORM_LABEL, platform);
  }

  /** Returns the name by which an edit selects the document. */
  public String documentName() {
    return DocumentName.of(profiles.keySet(), platform);
  }

  /** Describes the condition; empty if there is none. */
  public String describe() {
    List<String> parts = new ArrayList<>();
    if (!profiles.isEmpty()) {
      parts.add("profile " + String.join(",", profiles.keySet()));
    }
    if (platform != null) {
      parts.add("label " + PLATFORM_LABEL + "=" + platform);
    }
    return String.join(" and ", parts);
  }
}

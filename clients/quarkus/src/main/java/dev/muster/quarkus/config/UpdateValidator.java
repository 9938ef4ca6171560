package dev.muster.quarkus.config;

import dev.muster.client.ConfigRejectedException;
import io.smallrye.config.ConfigValidationException;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.inject.ConfigProducerUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks values from Muster against the application's injection points and config mappings.
 *
 * <p>Rejection messages leave the process, so they never contain values: through an expression, any
 * value may hold a secret. Not thread-safe.
 */
final class UpdateValidator {
  private static final Pattern MISSING =
      Pattern.compile("(?:\\S+ )?SRCFG000(?:14|40): The config property (\\S+) ");
  private static final Pattern UNKNOWN = Pattern.compile("SRCFG00050: (\\S+) ");

  /** A conversion error, an unresolved expression or a Bean Validation violation. */
  private static final Pattern INVALID =
      Pattern.compile(
          "(?:(?:\\S+ )?SRCFG\\d+: (?:The config|Could not expand value .* in) property )?(\\S+)");

  private record Problem(String description, boolean preventsStartup) {}

  private final TrialConfigs trials;
  private final InjectionPoints points;

  UpdateValidator(TrialConfigs trials, InjectionPoints points) {
    this.trials = trials;
    this.points = points;
  }

  /**
   * Throws {@link ConfigRejectedException} if the candidate introduces a problem. Existing
   * problems, such as a {@code Provider} whose key was never set, do not block updates.
   *
   * @param current the values in use, or null at startup
   */
  void validate(ConfigValues candidate, @Nullable ConfigValues current) {
    List<Problem> found = problems(candidate);
    if (!found.isEmpty() && trials.loadLateSources()) {
      found = problems(candidate);
    }
    if (!found.isEmpty()) {
      for (Problem existing : problems(current == null ? ConfigValues.EMPTY : current)) {
        if (current != null || !existing.preventsStartup()) {
          found.remove(existing);
        }
      }
    }
    if (!found.isEmpty()) {
      throw new ConfigRejectedException(
          found.stream()
              .map(Problem::description)
              .distinct()
              .sorted()
              .collect(Collectors.joining("; ")));
    }
  }

  private List<Problem> problems(ConfigValues values) {
    List<Problem> problems = new ArrayList<>();
    SmallRyeConfig config = trials.build(values);
    for (InjectionPoints.Property point : points.properties()) {
      try {
        ConfigProducerUtil.getValue(point.name(), point.type(), point.defaultValue(), config);
      } catch (NoSuchElementException e) {
        problems.add(
            new Problem(point.name() + " is missing or refers to a missing key", !point.isLazy()));
      } catch (RuntimeException e) {
        String type = point.type().getTypeName().replaceAll("\\w+[.$]", "");
        problems.add(new Problem(point.name() + " is not a valid " + type, !point.isLazy()));
      }
    }
    try {
      trials.bindMappings(values, points.configClasses());
    } catch (ConfigValidationException e) {
      for (int i = 0; i < e.getProblemCount(); i++) {
        problems.add(new Problem(describe(e.getProblem(i).getMessage(), values), true));
      }
    } catch (RuntimeException e) {
      problems.add(new Problem("A config mapping failed with " + e.getClass().getName(), true));
    }
    return problems;
  }

  /** Extracts the key from a mapping error, which SmallRye provides only as text with the value. */
  private static String describe(String message, ConfigValues values) {
    Matcher missing = MISSING.matcher(message);
    if (missing.lookingAt()) {
      return redact(missing.group(1), values) + " is required by a config mapping";
    }
    Matcher unknown = UNKNOWN.matcher(message);
    if (unknown.lookingAt()) {
      return redact(unknown.group(1), values) + " is unknown to its config mapping";
    }
    Matcher invalid = INVALID.matcher(message);
    boolean hasKey = invalid.lookingAt() && values.values().containsKey(invalid.group(1));
    return (hasKey ? redact(invalid.group(1), values) : "A key")
        + " is invalid for its config mapping";
  }

  /** Hides keys of secret items, because a typo can turn a value into part of a key. */
  private static String redact(String key, ConfigValues values) {
    return values.secretNames().stream().anyMatch(name -> name.startsWith(key))
        ? "A key in a secret item"
        : key;
  }
}

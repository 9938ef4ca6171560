package dev.muster.quarkus.config;

import io.smallrye.config.SmallRyeConfig;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Applies the levels of the root logger and of categories to a running Quarkus application. */
final class LogLevels {
  private static final Pattern LEVEL =
      Pattern.compile("quarkus\\.log(?:\\.category\\.(\"[^\"]+\"|[^.\"\\[]+))?\\.level");

  /** A logger that nothing refers to may be collected, and would lose its level. */
  private final Set<Logger> configured = new HashSet<>();

  /** Applies the levels among the changed keys, and returns their keys. */
  Set<String> apply(Set<String> changed, SmallRyeConfig config) {
    Set<String> applied = new HashSet<>();
    for (String key : changed) {
      String name = ConfigValues.nameOf(key);
      String category = categoryOf(name);
      if (category != null) {
        Logger logger = Logger.getLogger(category);
        configured.add(logger);
        logger.setLevel(
            isBelowMinimum(name, config)
                ? minimum(category, config)
                : level(name, config).orElse(category.isEmpty() ? Level.INFO : null));
        applied.add(key);
      }
    }
    return applied;
  }

  /** Returns whether a key asks for messages that the build has removed from the application. */
  static boolean isBelowMinimum(String key, SmallRyeConfig config) {
    String category = categoryOf(key);
    return category != null
        && level(key, config)
            .filter(level -> level.intValue() < minimum(category, config).intValue())
            .isPresent();
  }

  /** Returns an empty name for the root logger, and null if the key is not a level. */
  private static @Nullable String categoryOf(String key) {
    Matcher match = LEVEL.matcher(key);
    return match.matches() ? Objects.toString(match.group(1), "").replace("\"", "") : null;
  }

  private static Level minimum(String category, SmallRyeConfig config) {
    if (category.isEmpty()) {
      return level("quarkus.log.min-level", config).orElse(Level.ALL);
    }
    String parent = category.substring(0, Math.max(0, category.lastIndexOf('.')));
    return level("quarkus.log.category.\"" + category + "\".min-level", config)
        .or(() -> level("quarkus.log.category." + category + ".min-level", config))
        .orElseGet(() -> minimum(parent, config));
  }

  /** Returns empty if the level is inherited. */
  private static Optional<Level> level(String key, SmallRyeConfig config) {
    try {
      return config.getOptionalValue(key, Level.class);
    } catch (IllegalArgumentException inherit) {
      return Optional.empty(); // Validation rejects any other word.
    }
  }
}

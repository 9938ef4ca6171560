package dev.muster.quarkus.config;

import io.quarkus.bootstrap.logging.InitialConfigurator;
import io.smallrye.config.SmallRyeConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jboss.logmanager.handlers.ConsoleHandler;
import org.jspecify.annotations.Nullable;

/**
 * Applies the levels of the root logger, of categories and of the console to a running Quarkus
 * application.
 */
final class LogLevels {
  private static final Pattern LEVEL =
      Pattern.compile("quarkus\\.log(?:\\.category\\.(\"[^\"]+\"|[^.\"\\[]+))?\\.level");

  private static final String CONSOLE_LEVEL = "quarkus.log.console.level";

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
    if (changed.contains(CONSOLE_LEVEL) && Console.setLevel(config)) {
      applied.add(CONSOLE_LEVEL);
    }
    return applied;
  }

  /** A class of its own, because an application without Quarkus lacks these types. */
  private static final class Console {
    /** Returns false if the handler is absent, wrapped, or cannot be told from a named one. */
    static boolean setLevel(SmallRyeConfig config) {
      List<Handler> consoles =
          Stream.of(InitialConfigurator.DELAYED_HANDLER.getHandlers())
              .filter(ConsoleHandler.class::isInstance)
              .toList();
      if (consoles.size() != 1
          || config.getOptionalValues("quarkus.log.handlers", String.class).isPresent()) {
        return false;
      }
      consoles.get(0).setLevel(level(CONSOLE_LEVEL, config).orElse(Level.ALL));
      return true;
    }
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

package dev.muster.spring.config;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** Applies {@code logging.level.*}. Unlike Spring Cloud, it handles groups and removed keys. */
final class LogLevels {
  static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("logging.level");

  private final ApplicationContext context;
  private Map<String, LogLevel> applied;

  LogLevels(ApplicationContext context) {
    this.context = context;
    this.applied = bind(context.getEnvironment());
  }

  /** Returns the configured levels, and throws if one is invalid. */
  static Map<String, LogLevel> bind(Environment environment) {
    return Binder.get(environment)
        .bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
        .orElseGet(Map::of);
  }

  void update() {
    Map<String, LogLevel> levels = bind(context.getEnvironment());
    if (!levels.equals(applied)) {
      applied.keySet().stream()
          .filter(name -> !levels.containsKey(name))
          .forEach(name -> set(name, null));
      levels.forEach(this::set);
      applied = levels;
    }
  }

  /** Sets the level of a group or logger. With null, it inherits its parent's. */
  private void set(String name, @Nullable LogLevel level) {
    LoggingSystem system =
        context.getBean(LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME, LoggingSystem.class);
    LoggerGroup group =
        context.getBeanProvider(LoggerGroups.class).getIfAvailable(LoggerGroups::new).get(name);
    if (group != null && group.hasMembers()) {
      group.configureLogLevel(level, system::setLogLevel);
    } else if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
      system.setLogLevel(null, level == null ? LogLevel.INFO : level);
    } else {
      system.setLogLevel(name, level);
    }
  }
}

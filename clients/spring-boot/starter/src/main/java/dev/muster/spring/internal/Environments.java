package dev.muster.spring.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.config.ContextRefreshedWithApplicationEvent;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Builds the environments that an application would start with, given other values from Muster. */
public final class Environments {
  /**
   * The key whose value supplies the content of the import {@code muster:}. The bootstrap context
   * would be the usual place, but its type differs between Spring Boot 3 and 4.
   */
  public static final String IMPORT_KEY = "muster.import";

  /** The name of the source with the default properties. Its class differs between Boot 3 and 4. */
  public static final String DEFAULTS = "defaultProperties";

  private final SpringApplication application;
  private final ConfigurableEnvironment initial;
  private @Nullable ConfigurableEnvironment local;

  /** Takes a copy of an environment to which Spring Boot has not yet added the config files. */
  public Environments(SpringApplication application, ConfigurableEnvironment initial) {
    this.application = application;
    this.initial = copy(initial);
    this.initial.setActiveProfiles(
        Stream.concat(
                application.getAdditionalProfiles().stream(),
                Stream.of(initial.getActiveProfiles()))
            .toArray(String[]::new));
  }

  /** Returns the environment without Muster's values, after all post-processors have run. */
  public ConfigurableEnvironment local() {
    if (local == null) {
      StandardEnvironment environment = unprocessed(ConfigData.EMPTY);
      try (GenericApplicationContext scratch = new GenericApplicationContext()) {
        scratch.refresh();
        postProcess(environment, scratch);
      }
      local = environment;
    }
    return local;
  }

  /**
   * Runs every {@code EnvironmentPostProcessor} on an environment, and merges the result into that
   * of a context. This is the first step of Spring Cloud's refresh.
   */
  public void postProcess(StandardEnvironment environment, ConfigurableApplicationContext target) {
    new ConfigDataContextRefresher(target, new RefreshScope(), new RefreshProperties()) {
      void run() {
        onApplicationEvent(
            new ContextRefreshedWithApplicationEvent(application, new String[0], target));
        updateEnvironment();
      }

      @Override
      protected StandardEnvironment copyEnvironment(ConfigurableEnvironment running) {
        return environment;
      }
    }.run();
  }

  /** Returns an environment without config files, in which {@code muster:} imports this data. */
  public StandardEnvironment unprocessed(ConfigData imported) {
    StandardEnvironment environment = copy(initial);
    setImport(environment, () -> imported);
    return environment;
  }

  /** Returns an environment with the config files, this data, and the profiles they activate. */
  public ConfigurableEnvironment withConfigData(ConfigData imported) {
    ConfigurableEnvironment environment = unprocessed(imported);
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  /** Sets what {@code muster:} imports. Spring Cloud's own refresh keeps this setting. */
  public static void setImport(ConfigurableEnvironment environment, Supplier<ConfigData> content) {
    editDefaults(environment, defaults -> defaults.put(IMPORT_KEY, content));
  }

  /** Adds values that every other source overrides. */
  public static void addDefaults(ConfigurableEnvironment environment, Map<String, Object> values) {
    editDefaults(environment, defaults -> values.forEach(defaults::putIfAbsent));
  }

  /** Replaces the source instead of changing it, because other environments share it. */
  private static void editDefaults(
      ConfigurableEnvironment environment, Consumer<Map<String, Object>> edit) {
    MutablePropertySources sources = environment.getPropertySources();
    Map<String, Object> values = new LinkedHashMap<>();
    if (sources.get(DEFAULTS) instanceof EnumerablePropertySource<?> old) {
      for (String key : old.getPropertyNames()) {
        values.put(key, old.getProperty(key));
      }
    }
    edit.accept(values);
    sources.addLast(new MapPropertySource(DEFAULTS, values));
  }

  /** Returns an environment with the same profiles and its own list of the same sources. */
  public static StandardEnvironment copy(ConfigurableEnvironment original) {
    StandardEnvironment copy =
        new StandardEnvironment() {
          @Override
          protected void customizePropertySources(MutablePropertySources sources) {}
        };
    sourcesOf(original).forEach(copy.getPropertySources()::addLast);
    copy.setActiveProfiles(original.getActiveProfiles());
    copy.setDefaultProfiles(original.getDefaultProfiles());
    copy.setConversionService(original.getConversionService());
    ConfigurationPropertySources.attach(copy);
    return copy;
  }

  /** Returns the sources without Spring Boot's view of them, which belongs to one environment. */
  public static Stream<PropertySource<?>> sourcesOf(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source));
  }
}

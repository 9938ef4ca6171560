package dev.muster.spring.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Records which keys each bean reads while it is created, and which keys the rest of startup reads.
 * These readers keep the values, so a change does not reach them unless they are refreshed. Other
 * reads are not recorded, because they are repeated with the new value.
 */
final class KeyReaders implements InstantiationAwareBeanPostProcessor {
  /** The name of the empty property source that sees each lookup before the others do. */
  static final String SOURCE_NAME = "musterReads";

  /** The name of the reader for conditions, logging and other parts of startup. */
  private static final String STARTUP = "";

  /**
   * The names that a reader has looked up.
   *
   * @param values the values at its first lookup, or null for those that the application started on
   */
  record Reads(Set<ConfigurationPropertyName> names, @Nullable Values values) {
    /** A map, list or object is looked up by its own name first, which covers its members. */
    boolean include(ConfigurationPropertyName name) {
      return names.contains(name) || (!name.isEmpty() && include(name.getParent()));
    }
  }

  private final Map<String, Reads> reads = new ConcurrentHashMap<>();

  /** The beans that each thread began to create, latest first. Finished ones are removed lazily. */
  @SuppressWarnings("ThreadLocalUsage") // A JVM can run several applications.
  private final ThreadLocal<Deque<String>> creating = ThreadLocal.withInitial(ArrayDeque::new);

  private volatile @Nullable Values current;
  private volatile @Nullable Thread startingThread;

  /** The bean that startup binds a second time, as Spring Cloud does if it has a bootstrap. */
  private String reboundAtStartup = STARTUP;

  private volatile Predicate<String> isInCreation = bean -> false;

  void observe(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    startingThread = Thread.currentThread();
    isInCreation = beans::isCurrentlyInCreation;
    beans.addBeanPostProcessor(this);
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(SOURCE_NAME, Map.of()) {
              @Override
              public @Nullable Object getProperty(String key) {
                record(key);
                return null;
              }
            });
    // Spring Boot has already used these keys.
    Stream.of(
            "debug",
            "trace",
            "logging",
            "spring.application.name",
            "spring.banner",
            "spring.main",
            "spring.output",
            "spring.profiles")
        .forEach(this::record);
  }

  void endStartup() {
    startingThread = null;
  }

  @Override
  public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String bean) {
    beansInCreation().push(bean);
    return null;
  }

  private Deque<String> beansInCreation() {
    Deque<String> beans = creating.get();
    while (!beans.isEmpty() && !isInCreation.test(beans.getFirst())) {
      beans.pop();
    }
    return beans;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (Thread.currentThread() == startingThread && !isInCreation.test(name)) {
      reboundAtStartup = name;
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (Thread.currentThread() == startingThread && name.equals(reboundAtStartup)) {
      reboundAtStartup = STARTUP;
    }
    return bean;
  }

  private void record(String key) {
    Deque<String> beans = beansInCreation();
    if (!beans.isEmpty() || Thread.currentThread() == startingThread) {
      ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
      if (!name.isEmpty()) {
        reads
            .computeIfAbsent(
                beans.isEmpty() ? reboundAtStartup : beans.getFirst(),
                bean -> new Reads(ConcurrentHashMap.newKeySet(), current))
            .names
            .add(name);
      }
    }
  }

  /** Sets the values that readers get from now on. */
  void setCurrent(Values values) {
    current = values;
  }

  /** Returns the reads by the name of the bean, with an empty name for startup. */
  Map<String, Reads> all() {
    return reads;
  }

  boolean isAffected(String reader, Change change) {
    Reads known = reads.get(reader);
    return known != null && change.names().stream().anyMatch(known::include);
  }
}

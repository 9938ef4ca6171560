package dev.muster.spring.config;

import dev.muster.client.ConfigRejectedException;
import dev.muster.spring.config.KeyReaders.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;

/** Validates each version on copies of the affected beans, and then applies it. Not thread-safe. */
final class Refresher {
  private static final Log LOG = LogFactory.getLog(Refresher.class);
  private static final String REFRESH_SCOPE = RefreshAutoConfiguration.REFRESH_SCOPE_NAME;

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final MusterPropertySource source;
  private final KeyReaders readers;
  private final LogLevels logLevels;

  Refresher(
      ConfigurableApplicationContext context, MusterPropertySource source, KeyReaders readers) {
    this.context = context;
    this.beans = context.getBeanFactory();
    this.source = source;
    this.readers = readers;
    this.logLevels = new LogLevels(context);
  }

  /**
   * Applies a version, and returns the keys that need a restart.
   *
   * @throws ConfigRejectedException if it is invalid; the application then has the previous values
   */
  Set<String> refresh(Version next) {
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    thread.setContextClassLoader(context.getClassLoader());
    try {
      return validateAndApply(next);
    } finally {
      thread.setContextClassLoader(original);
    }
  }

  private Set<String> validateAndApply(Version next) {
    Version previous = source.getSource();
    Values values = valuesOf(next);
    Map<ConfigurationPropertyName, String> changed = values.differenceFrom(valuesOf(previous));
    if (changed.isEmpty()) {
      source.set(next);
      return restartKeys(values);
    }
    Runnable update = prepare(next, changed.keySet());
    try {
      update.run();
    } catch (RuntimeException e) {
      source.set(previous);
      prepare(previous, changed.keySet()).run();
      throw reject(Rejections.describe(e), e);
    }
    Set<String> keys = new TreeSet<>(changed.values());
    Set<String> restartKeys = restartKeys(values);
    LOG.info("Configuration changed: " + keys);
    if (!restartKeys.isEmpty()) {
      LOG.warn("These keys take effect at the next restart: " + restartKeys);
    }
    try {
      // With the context as its source, the event would make Spring Cloud rebind every bean again.
      context.publishEvent(new EnvironmentChangeEvent(source, keys));
    } catch (RuntimeException e) {
      LOG.error("A listener failed on the configuration change", e);
    }
    return restartKeys;
  }

  /**
   * Validates a version without changing the application, and returns the action that applies it.
   */
  private Runnable prepare(Version version, Set<ConfigurationPropertyName> changed) {
    List<Runnable> steps = new ArrayList<>();
    steps.add(() -> source.set(version));
    for (Reader reader : readers.all()) {
      if (!beans.containsBeanDefinition(reader.bean)
          || changed.stream().noneMatch(reader::hasRead)) {
        continue;
      }
      List<ValuePoint> points = ValuePoint.of(beans, reader.bean);
      points.forEach(point -> attempt(version, point::resolve, point + ": "));
      if (REFRESH_SCOPE.equals(beans.getBeanDefinition(reader.bean).getScope())) {
        var unused = attempt(version, () -> BeanCopies.create(beans, reader.bean), "");
      }
      PropertiesBean bean = PropertiesBean.find(context, reader.bean);
      Optional<Object> copy =
          bean == null ? Optional.empty() : attempt(version, bean::bindCopy, "");
      if (bean != null && copy.isPresent() && bean.isRebindable()) {
        Object bound = copy.get();
        steps.add(
            () -> {
              boolean isComplete = bean.update(bound, changed, reader::hasRead) && points.isEmpty();
              reader.isBehind |= !isComplete;
              // A library may have copied its properties elsewhere, as the web server does.
              if (bean.isOwn() && !reader.isBehind) {
                reader.version = version;
              }
            });
      }
    }
    attempt(version, logLevels::bind, "")
        .ifPresent(levels -> steps.add(() -> logLevels.apply(levels)));
    steps.add(this::recreateRefreshScope);
    return () -> steps.forEach(Runnable::run);
  }

  /**
   * Runs a check against a version, and rejects the version if it fails. Returns empty if the check
   * also fails with the current values, since it then says nothing about the version.
   */
  private <T> Optional<T> attempt(Version version, Supplier<@Nullable T> check, String subject) {
    try {
      return source.with(version, () -> Optional.ofNullable(check.get()));
    } catch (RuntimeException invalid) {
      try {
        var unused = check.get();
      } catch (RuntimeException unrelated) {
        LOG.debug("Skipping a check that also fails with the current values", unrelated);
        return Optional.empty();
      }
      throw reject(subject + Rejections.describe(invalid), invalid);
    }
  }

  private static ConfigRejectedException reject(String reason, RuntimeException cause) {
    LOG.debug("The cause of the rejection", cause); // Its message may contain a secret.
    return new ConfigRejectedException(reason);
  }

  /**
   * Creates the beans at once, so that one that fails on another bean's new values is noticed
   * before the report.
   */
  private void recreateRefreshScope() {
    beans.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
    for (String name : beans.getBeanDefinitionNames()) {
      BeanDefinition definition = beans.getBeanDefinition(name);
      if (REFRESH_SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
        beans.getBean(name);
      }
    }
  }

  /** Returns the keys that a reader holds with another value than the given one. */
  private Set<String> restartKeys(Values values) {
    Map<Version, Map<ConfigurationPropertyName, String>> changedSince = new HashMap<>();
    Set<String> keys = new TreeSet<>();
    for (Reader reader : readers.all()) {
      if (!isRecreated(reader.bean)) {
        changedSince
            .computeIfAbsent(reader.version, version -> values.differenceFrom(valuesOf(version)))
            .forEach(
                (name, key) -> {
                  if (reader.hasRead(name) && !LogLevels.PREFIX.isAncestorOf(name)) {
                    keys.add(key);
                  }
                });
      }
    }
    return keys;
  }

  private boolean isRecreated(String bean) {
    String scope =
        beans.containsBeanDefinition(bean) ? beans.getBeanDefinition(bean).getScope() : null;
    return REFRESH_SCOPE.equals(scope) || "request".equals(scope);
  }

  private Values valuesOf(Version version) {
    return source.with(version, () -> new Values(context.getEnvironment()));
  }
}

package dev.muster.spring.config;

import dev.muster.client.ConfigRejectedException;
import dev.muster.client.EffectiveConfig;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import dev.muster.spring.internal.aot.Build;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Validates each version on copies of the affected beans, and then applies it. Not thread-safe. */
final class Refresher {
  private static final Log LOG = LogFactory.getLog(Refresher.class);

  private final ConfigurableApplicationContext context;
  private final Reloader reloader;
  private final KeyReaders readers;
  private final RefreshScopeBeans scope;
  private final LogLevels logLevels;
  private final FieldAccesses code;
  private final RestartKeys restartKeys;
  private final Overrides overrides;
  private final @Nullable GatewayRoutes routes;

  /** Null unless the application runs on the code that AOT processing has generated. */
  private final @Nullable BuildKeys buildKeys;

  /** Whether the values in use are known to suit the beans that have not been created yet. */
  private boolean isValidated;

  /** The values in use, or null before the first change. */
  private @Nullable Values installed;

  Refresher(
      ConfigurableApplicationContext context,
      Reloader reloader,
      KeyReaders readers,
      RefreshScopeBeans scope) {
    this.context = context;
    this.reloader = reloader;
    this.readers = readers;
    this.scope = scope;
    this.logLevels = new LogLevels(context);
    this.code = new FieldAccesses(context);
    this.routes =
        Libraries.hasGateway(context) ? GatewayRoutes.observe(context, readers::signalUse) : null;
    this.restartKeys =
        new RestartKeys(context, readers, code, new Values(reloader.current()), routes);
    this.overrides = new Overrides(reloader, readers);
    this.buildKeys =
        context.getBeanFactory().getSingleton(Build.BEAN) instanceof Build build
            ? new BuildKeys(build, reloader, readers.lookups())
            : null;
  }

  /** Returns the keys of the version in use that the application does not use, and why. */
  Unused unused(EffectiveConfig config) {
    Set<String> settings =
        config.properties().keySet().stream()
            .filter(key -> !Documents.isDirective(key))
            .collect(Collectors.toCollection(HashSet::new));
    Set<String> overridden = overrides.find(reloader.current(), settings);
    settings.removeAll(overridden);
    Map<String, String> build = buildKeys == null ? Map.of() : buildKeys.find(config, overridden);
    Map<String, String> restart = new TreeMap<>(findRestartKeys());
    restart.putAll(build);
    return new Unused(restart, overridden, build.keySet(), readers.lookups().findUnread(settings));
  }

  private Map<String, String> findRestartKeys() {
    return installed == null ? Map.of() : restartKeys.find(ConfiguredBean.all(context), installed);
  }

  /**
   * Checks the values that the application started on against its lazy beans.
   *
   * @throws ConfigRejectedException if one of them would fail
   */
  void validateUncreatedBeans() {
    withApplicationClassLoader(() -> {
      validateUncreatedBeans(reloader.current());
      isValidated = true;
    });
  }

  private void validateUncreatedBeans(ConfigurableEnvironment environment) {
    ConfigurableEnvironment local = reloader.withoutDocuments();
    Change change = Change.between(new Values(local), new Values(environment));
    List<ConfiguredBean> lazy =
        ConfiguredBean.all(context).stream()
            .filter(bean -> !exists(bean) && declaresUse(bean, change))
            .toList();
    if (!lazy.isEmpty()) {
      validate(local, environment, lazy);
    }
  }

  /**
   * Applies a version.
   *
   * @param sources what the documents were made from
   * @throws ConfigRejectedException if it is invalid; the application then has the previous values
   */
  void refresh(ConfigData documents, List<EffectiveConfig.Source> sources) {
    withApplicationClassLoader(() -> {
      ConfigurableEnvironment previous = reloader.current();
      ConfigurableEnvironment next = load(documents);
      try {
        validateAndApply(previous, next);
      } catch (ConfigRejectedException e) {
        Rejections.logCause(e, new SecretWords(sources, new Values(next)));
        throw e;
      }
    });
  }

  private void withApplicationClassLoader(Runnable action) {
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    // context.getClassLoader() would return the loader that this thread has already.
    thread.setContextClassLoader(context.getBeanFactory().getBeanClassLoader());
    try {
      action.run();
    } finally {
      thread.setContextClassLoader(original);
    }
  }

  private ConfigurableEnvironment load(ConfigData documents) {
    try {
      return reloader.load(documents);
    } catch (RuntimeException e) {
      throw Rejections.of("", e);
    }
  }

  private void validateAndApply(ConfigurableEnvironment previous, ConfigurableEnvironment next) {
    Change change = Change.between(new Values(previous), new Values(next));
    for (ConfigurationPropertyName name : change.names()) {
      if (change.after().isUndecryptable(name)) {
        throw new ConfigRejectedException(Rejections.undecryptable(change.key(name)));
      }
    }
    if (!isValidated) {
      validateUncreatedBeans(next);
    }
    List<ConfiguredBean> all = ConfiguredBean.all(context);
    if (change.names().isEmpty()) {
      reloader.install(next);
      return;
    }

    List<ConfiguredBean> affected = affected(all, change);
    Trial trial = validate(previous, next, affected);
    affected.stream()
        .filter(bean -> bean.prefix() != null && bean.isOwn())
        .forEach(bean -> restartKeys.findCopies(bean, all, change.before()));
    List<ConfiguredBean> rebound = new ArrayList<>();
    try {
      install(next, change);
      for (ConfiguredBean bean : affected.stream().filter(ConfiguredBean::isRebindable).toList()) {
        rebound.add(bean);
        rebind(bean, change, trial);
      }
      scope.replace(context, toRecreate(affected));
    } catch (RuntimeException | LinkageError e) {
      undo(previous, change.reversed(), rebound);
      throw Rejections.of("", e);
    }
    isValidated = true;
    logLevels.update();
    // The search makes the starter watch these keys, which a listener may now read again.
    var unused = findRestartKeys();
    if (routes == null) {
      announce(change);
    } else {
      routes.rebuild(change, () -> announce(change));
    }
  }

  /** Returns the beans that use a changed value, or will once they are created. */
  private List<ConfiguredBean> affected(List<ConfiguredBean> all, Change change) {
    Set<String> direct = new HashSet<>();
    Set<String> dependents = new HashSet<>();
    for (ConfiguredBean bean : all) {
      if (readers.isAffected(bean.name(), change)
          || ((!exists(bean) || bean.isBoundMap()) && declaresUse(bean, change))) {
        direct.add(bean.name());
        if (bean.isRefreshScoped() || bean.isRebindable()) {
          dependents.addAll(bean.dependents());
        }
      }
    }
    boolean isOnlyLogLevels = change.names().stream().allMatch(LogLevels.PREFIX::isAncestorOf);
    for (ConfiguredBean bean : all) {
      if (!isOnlyLogLevels
          && bean.isRefreshScoped()
          && (!exists(bean) || bean.hasHiddenDependencies())) {
        direct.add(bean.name());
        dependents.addAll(bean.dependents());
      }
    }
    return all.stream()
        .filter(bean ->
            direct.contains(bean.name())
                || (bean.isRefreshScoped() && dependents.contains(bean.name())))
        .toList();
  }

  private boolean exists(ConfiguredBean bean) {
    return context.getBeanFactory().containsSingleton(bean.name()) || scope.contains(bean.name());
  }

  /** Returns whether the bean's annotations name something that has changed. */
  private static boolean declaresUse(ConfiguredBean bean, Change change) {
    boolean isOwn = bean.isOwn() || bean.hasOwnFactoryMethod();
    return (bean.prefix() != null && change.touches(bean.prefix()))
        || (isOwn
            && ValuePoint.of(bean).stream().flatMap(ValuePoint::names).anyMatch(change::touches));
  }

  /**
   * Tries the next environment, and rejects it if a check fails. A check that fails in the same way
   * with the previous one says nothing about the change. That second trial also calls the setters
   * with the old values again, which undoes what they did to other objects.
   */
  private Trial validate(
      ConfigurableEnvironment previous, ConfigurableEnvironment next, List<ConfiguredBean> beans) {
    Trial trial = trial(next, beans);
    if (!trial.failures().isEmpty()) {
      Map<String, ConfigRejectedException> known = trial(previous, beans).failures();
      trial
          .failures()
          .forEach((check, failure) -> {
            ConfigRejectedException before = known.get(check);
            if (before == null || !Objects.equals(failure.getMessage(), before.getMessage())) {
              throw failure;
            }
          });
    }
    return trial;
  }

  private Trial trial(ConfigurableEnvironment environment, List<ConfiguredBean> beans) {
    return new Trial(context, environment, beans, code, readers.lookups());
  }

  private void install(ConfigurableEnvironment environment, Change change) {
    reloader.install(environment);
    installed = change.after();
    readers.setCurrent(change.after());
  }

  private void rebind(ConfiguredBean bean, Change change, Trial trial) {
    Trial.Copy copy = trial.copyOf(bean);
    restartKeys.onRebound(
        bean,
        change,
        copy == null
            ? Set.of(Objects.requireNonNull(bean.prefix()))
            : Rebinding.run(bean, change, copy, code));
  }

  /** Beans that the trial left out come first, so that their failure precedes the others' jobs. */
  private List<String> toRecreate(List<ConfiguredBean> affected) {
    return affected.stream()
        .filter(bean -> bean.isRefreshScoped() && exists(bean))
        .sorted(Comparator.comparing(bean -> !bean.holdsResources()))
        .map(ConfiguredBean::name)
        .toList();
  }

  private void undo(ConfigurableEnvironment previous, Change back, List<ConfiguredBean> rebound) {
    install(previous, back);
    Trial trial = trial(previous, rebound);
    for (ConfiguredBean bean : rebound) {
      try {
        rebind(bean, back, trial);
      } catch (RuntimeException e) {
        LOG.error("Cannot initialize " + bean.name() + " with its previous values", e);
      }
    }
  }

  private void announce(Change change) {
    LOG.info("Configuration changed: " + change.keys());
    // With the context as its source, the first event would make Spring Cloud rebind every bean.
    for (Object event :
        List.of(
            new EnvironmentChangeEvent(context.getEnvironment(), change.keys()),
            new RefreshScopeRefreshedEvent())) {
      try {
        context.publishEvent(event);
      } catch (RuntimeException e) {
        LOG.error("A listener failed on the configuration change", e);
      }
    }
  }
}

package dev.muster.quarkus.config;

import dev.muster.client.ConfigRejectedException;
import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveWatch;
import dev.muster.client.internal.framework.FrameworkApplier;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import dev.muster.quarkus.internal.Cleanup;
import dev.muster.quarkus.internal.RestartOptIn;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Expressions;
import io.smallrye.config.SecretKeys;
import io.smallrye.config.SmallRyeConfig;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the latest effective configuration that passed validation. Thread-safe. */
final class MusterConfigSource extends ValuesConfigSource {
  private static final Logger LOG = System.getLogger(MusterConfigSource.class.getName());
  private static final int KEYS_LOGGED_MAX = 20;

  private final Settings settings;
  private final TrialConfigs trials;
  private final UpdateValidator validator;
  private final InjectionPoints points;
  private final StaticInitValues early;
  private final ConfigReads reads;
  private final BoundValues bound;
  private final UnreadKeys unread;
  private final LogLevels logLevels = new LogLevels();
  private final ClassLoader applicationLoader = Thread.currentThread().getContextClassLoader();
  private final BuildTimeSettings buildTime = new BuildTimeSettings(applicationLoader);
  private volatile Optional<RestartOptIn> restartOptIn = Optional.empty();
  private volatile Runnable unsubscribe = () -> {};
  private volatile Consumer<ConfigChangeEvent> observer = event -> {};
  private @Nullable SmallRyeConfig application;
  private @Nullable EffectiveConfig applied;
  private @Nullable EffectiveConfig firstOffered;
  private Set<String> needingBuild = Set.of();
  private boolean isStarted;

  MusterConfigSource(
      Settings settings, TrialConfigs trials, InjectionPoints points, StaticInitValues early) {
    super(settings, early.current());
    this.settings = settings;
    this.trials = trials;
    this.validator = new UpdateValidator(trials, points);
    this.points = points;
    this.early = early;
    this.reads = early.reads();
    this.bound = new BoundValues(trials.mappings(), points, buildTime, early.requested());
    this.unread = new UnreadKeys(early.requested(), points, bound, buildTime);
  }

  Settings settings() {
    return settings;
  }

  /** Watches the configuration until this source is closed or garbage collected. */
  EffectiveWatch watch(List<String> profiles, CompletableFuture<?> started) {
    EffectiveWatch watch =
        settings
            .connection()
            .client()
            .applyEffective(
                settings.query(profiles),
                new Applier(
                    new WeakReference<>(this),
                    started,
                    reads,
                    early.requested(),
                    early.nextPhase(settings),
                    settings.cacheDelay()));
    unsubscribe = Cleanup.whenUnreachable(this, watch::close);
    restartOptIn =
        settings
            .restarts()
            .map(options -> new RestartOptIn(settings.connection().client(), watch, options));
    return watch;
  }

  Optional<RestartOptIn> restartOptIn() {
    return restartOptIn;
  }

  /** Without CDI nothing closes a source, so the shared client must not keep it reachable. */
  private record Applier(
      WeakReference<MusterConfigSource> self,
      CompletableFuture<?> started,
      ConfigReads reads,
      RequestedNames requested,
      Phase phase,
      Duration cacheDelay)
      implements FrameworkApplier {
    @Override
    public Unused use(EffectiveConfig config) {
      MusterConfigSource source = self.get();
      Unused unused = source == null ? Unused.NONE : source.update(config);
      // A key is unread only if the whole start has not read it.
      return started.isDone()
          ? unused
          : new Unused(unused.restart(), unused.overridden(), unused.build(), Map.of());
    }

    @Override
    public void onReread(Runnable action) {
      reads.onReread(action);
      var unused = started.thenRun(() -> requested.onFirstRequest(action));
    }
  }

  /**
   * Returns the version to start with, if any was received. When none was valid, the first is
   * served anyway: Quarkus decides whether the application can start with it.
   */
  synchronized Optional<EffectiveConfig> start() {
    if (applied == null && firstOffered != null) {
      applied = firstOffered;
      replace(values(firstOffered));
    }
    isStarted = true;
    reads.enable();
    Set<String> late = reads.outdatedKeys();
    if (!late.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "Static initialization has read these keys before their values from Muster arrived: {0}. {1}",
          list(late),
          early.remedy());
    }
    return Optional.ofNullable(applied);
  }

  /** Connects this source to the finished config that contains it. */
  synchronized void attach(SmallRyeConfig config, Consumer<ConfigChangeEvent> newObserver) {
    application = config;
    observer = newObserver;
    trials.useSourcesOf(config);
    config.getLatestPropertyNames();
  }

  void close() {
    unsubscribe.run();
  }

  /**
   * What an update has changed. It is announced if the application has begun to read its config.
   */
  private record Update(ValueChange change, Set<String> overridden, boolean isAnnounced) {}

  /** Applies a version and returns the keys whose values are not in use. */
  private Unused update(EffectiveConfig config) {
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    thread.setContextClassLoader(applicationLoader); // The client's threads outlive a live reload.
    try {
      Update update = ConfigReads.unobserved(() -> validateAndApply(config));
      if (update.isAnnounced) {
        LOG.log(Level.INFO, "Configuration changed: {0}", list(update.change.keys()));
        reads.announce(() -> observer.accept(new ConfigChangeEvent(update.change.keys())));
      }
      Unused unused = unused(config, update); // An observer may have read keys again.
      Set<String> needingRestart = new HashSet<>(unused.restart().keySet());
      needingRestart.removeAll(unused.build());
      if (update.isAnnounced && !needingRestart.isEmpty()) {
        LOG.log(Level.WARNING, "Restart the application to apply: {0}", list(needingRestart));
      }
      return unused;
    } finally {
      thread.setContextClassLoader(original);
    }
  }

  private synchronized Unused unused(EffectiveConfig config, Update update) {
    Map<String, String> pending = new HashMap<>();
    Stream.concat(reads.outdatedKeys().stream(), bound.outdatedKeys().stream())
        .forEach(key -> pending.put(key, update.change.after(key).toString()));
    needingBuild.forEach(key -> pending.putIfAbsent(key, String.valueOf(getValue(key))));
    return new Unused(
        pending,
        update.overridden,
        needingBuild,
        unread.in(config, key -> pending.containsKey(key) || update.overridden.contains(key)));
  }

  private static String list(Set<String> keys) {
    int more = keys.size() - KEYS_LOGGED_MAX;
    return String.join(", ", keys.stream().sorted().limit(KEYS_LOGGED_MAX).toList())
        + (more > 0 ? " and " + more + " more" : "");
  }

  private synchronized Update validateAndApply(EffectiveConfig config) {
    if (firstOffered == null) {
      firstOffered = config;
    }
    for (String item : settings.items()) {
      // The server cannot enforce this with muster.optional, which requests all items as optional.
      if (applied != null && hasLayer(applied, item) && !hasLayer(config, item)) {
        throw new ConfigRejectedException("The required item " + item + " was deleted");
      }
    }
    ConfigValues next = values(config);
    validator.validate(next, applied == null ? null : current());

    // The first version is usually the one that static initialization has had.
    boolean isKnown = applied == null && !isStarted && next.equals(current());
    Map<String, String> before = isKnown ? Map.of() : resolve(view());
    replace(next, application);
    early.update(next);
    applied = config;
    SmallRyeConfig view = view();
    ValueChange change = new ValueChange(before, isKnown ? Map.of() : resolve(view));
    reads.update(change, points::names);
    if (isStarted) {
      bound.update(change, application == null ? Set.of() : logLevels.apply(change.keys(), view));
    }
    checkBuildTimeKeys(next, view);
    Set<String> overridden =
        config.properties().keySet().stream()
            .filter(key -> isOverridden(key, view))
            .collect(Collectors.toSet());
    return new Update(change, overridden, isStarted && !change.keys().isEmpty());
  }

  /** Returns a config with the current values, as the application would have it after a restart. */
  private SmallRyeConfig view() {
    return trials.build(current());
  }

  /** Returns whether a higher source has the key, or the whole list that it belongs to. */
  private boolean isOverridden(String key, SmallRyeConfig config) {
    String name = trials.withoutProfile(ConfigValues.nameOf(key));
    Predicate<String> isHigher =
        each -> {
          ConfigValue value =
              SecretKeys.doUnlocked(
                  () -> Expressions.withoutExpansion(() -> config.getConfigValue(each)));
          return value.getValue() != null && value.getConfigSourceOrdinal() > getOrdinal();
        };
    String list = ListReplacement.listOf(name);
    return !buildTime.includes(name)
        && (isHigher.test(name) || (list != null && isHigher.test(list)));
  }

  /** Finds the keys that not even a restart applies, and warns about new ones. */
  private void checkBuildTimeKeys(ConfigValues values, SmallRyeConfig config) {
    Set<String> keys = buildTime.ignoredIn(values, trials);
    keys.addAll(reads.outdatedFixedKeys());
    if (!needingBuild.containsAll(keys)) {
      LOG.log(
          Level.WARNING,
          "Quarkus reads these keys only at build time. Set them in the application and rebuild it: {0}",
          list(keys));
    }
    for (String key : values.names()) {
      if (LogLevels.isBelowMinimum(trials.withoutProfile(key), config)) {
        keys.add(key);
        if (!needingBuild.contains(key)) {
          LOG.log(
              Level.WARNING,
              "To apply {0}, rebuild the application with a lower quarkus.log.min-level",
              key);
        }
      }
    }
    needingBuild = keys;
  }

  /** Returns the values that the application sees, after overrides and expressions. */
  private Map<String, String> resolve(SmallRyeConfig config) {
    Map<String, String> resolved = new HashMap<>();
    SecretKeys.doUnlocked(() -> {
      Set<String> keys = new HashSet<>(current().values().keySet());
      config.getLatestPropertyNames().forEach(keys::add);
      for (String key : keys) {
        try {
          resolved.put(key, config.getConfigValue(key).getValue());
        } catch (RuntimeException unresolvable) {
          // Counts as unset. Validation has covered the keys that the application injects.
        }
      }
    });
    return resolved;
  }

  private ConfigValues values(EffectiveConfig config) {
    return ConfigValues.of(config, settings.connection().namespace(), settings.ordinal());
  }

  private static boolean hasLayer(EffectiveConfig config, String item) {
    return config.layers().stream().anyMatch(layer -> layer.item().equals(item));
  }
}

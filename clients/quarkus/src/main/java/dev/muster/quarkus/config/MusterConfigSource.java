package dev.muster.quarkus.config;

import dev.muster.client.ConfigApplier;
import dev.muster.client.ConfigRejectedException;
import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveWatch;
import io.smallrye.config.SecretKeys;
import io.smallrye.config.SmallRyeConfig;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the latest effective configuration that passed validation. Thread-safe. */
final class MusterConfigSource extends ValuesConfigSource {
  private static final Logger LOG = System.getLogger(MusterConfigSource.class.getName());
  private static final int KEYS_LOGGED_MAX = 20;
  private static final Cleaner CLEANER = Cleaner.create();

  private final Settings settings;
  private final TrialConfigs trials;
  private final UpdateValidator validator;
  private final StartupValues startupValues;
  private final ClassLoader applicationLoader = Thread.currentThread().getContextClassLoader();
  private final BuildTimeSettings buildTime = new BuildTimeSettings(applicationLoader);
  private volatile Cleaner.Cleanable subscription = () -> {};
  private volatile Consumer<ConfigChangeEvent> observer = event -> {};
  private @Nullable SmallRyeConfig application;
  private @Nullable EffectiveConfig applied;
  private @Nullable EffectiveConfig firstOffered;
  private Set<String> needingBuild = Set.of();
  private boolean isStarted;

  MusterConfigSource(Settings settings, TrialConfigs trials, InjectionPoints points) {
    super(settings, ConfigValues.EMPTY);
    this.settings = settings;
    this.trials = trials;
    this.validator = new UpdateValidator(trials, points);
    this.startupValues = new StartupValues(trials.mappings(), points);
  }

  /** Watches the configuration until this source is closed or garbage collected. */
  EffectiveWatch watch(List<String> profiles, CompletionStage<?> started) {
    EffectiveWatch watch =
        settings
            .connection()
            .client()
            .applyEffective(
                settings.query(profiles), new Applier(new WeakReference<>(this), started));
    subscription = CLEANER.register(this, watch::close);
    return watch;
  }

  /** Without CDI nothing closes a source, so the shared client must not keep it reachable. */
  private record Applier(WeakReference<MusterConfigSource> self, CompletionStage<?> started)
      implements ConfigApplier {
    @Override
    public Set<String> apply(EffectiveConfig config) {
      MusterConfigSource source = self.get();
      return source == null ? Set.of() : source.update(config);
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
    subscription.clean();
  }

  /** The keys that an update changed, and all keys whose current value is not in use after it. */
  private record Update(Set<String> changed, Set<String> needingRestart) {}

  /** Applies a version and returns the keys that need a restart. */
  private Set<String> update(EffectiveConfig config) {
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    thread.setContextClassLoader(applicationLoader); // The client's threads outlive a live reload.
    try {
      Update update = validateAndApply(config);
      if (!update.changed.isEmpty()) {
        LOG.log(Level.INFO, "Configuration changed: {0}", list(update.changed));
        if (!update.needingRestart.isEmpty()) {
          LOG.log(
              Level.WARNING, "Restart the application to apply: {0}", list(update.needingRestart));
        }
        observer.accept(new ConfigChangeEvent(update.changed));
      }
      return update.needingRestart;
    } finally {
      thread.setContextClassLoader(original);
    }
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

    Map<String, String> before = resolve();
    if (application != null) {
      // SmallRye caches names. Until they are refreshed, it still reads removed list elements.
      replace(next.over(current()));
      application.getLatestPropertyNames();
    }
    replace(next);
    applied = config;
    Map<String, String> after = resolve();
    Set<String> changed =
        Stream.concat(before.keySet().stream(), after.keySet().stream())
            .filter(key -> !Objects.equals(before.get(key), after.get(key)))
            .collect(Collectors.toSet());
    Set<String> unused = new HashSet<>(startupValues.update(changed, before, after));
    unused.addAll(checkBuildTimeKeys(next));
    return new Update(changed, unused);
  }

  /** Returns the keys that not even a restart applies, and warns about new ones. */
  private Set<String> checkBuildTimeKeys(ConfigValues values) {
    Set<String> keys = buildTime.ignoredIn(values, trials);
    if (!needingBuild.containsAll(keys)) {
      LOG.log(
          Level.WARNING,
          "Quarkus reads these keys only at build time. Set them in the application and rebuild it: {0}",
          list(keys));
    }
    needingBuild = keys;
    return keys;
  }

  /**
   * Returns the values that the application sees, after overrides and expressions; none until it
   * starts to read them.
   */
  private Map<String, String> resolve() {
    if (!isStarted) {
      return Map.of();
    }
    SmallRyeConfig config = application == null ? trials.build(current()) : application;
    Map<String, String> resolved = new HashMap<>();
    SecretKeys.doUnlocked(
        () -> {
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

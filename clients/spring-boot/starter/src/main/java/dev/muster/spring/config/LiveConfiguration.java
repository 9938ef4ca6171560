package dev.muster.spring.config;

import dev.muster.client.ConfigApplier;
import dev.muster.client.ConfigRejectedException;
import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveQuery;
import dev.muster.client.EffectiveWatch;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Loads an application's values from Muster and keeps them current. The first version is reported
 * and cached only once the application has started with it, or has failed to.
 */
public final class LiveConfiguration {
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(6);
  private static final String PROFILE_KEYS = "spring.profiles.";
  private static final int UNMERGEABLE = 422;

  private final Muster client;
  private final ConfigurableEnvironment environment;
  private final Log log;
  private final KeyReaders readers = new KeyReaders();
  private final MusterPropertySource source =
      new MusterPropertySource(new Version(List.of(), key -> {}));
  private final CompletableFuture<Refresher> started = new CompletableFuture<>();
  private volatile @Nullable Watch watch;
  private volatile List<EffectiveConfig.Layer> layers = List.of();
  private volatile Set<String> restartKeys = Set.of();
  private volatile @Nullable String rejection;

  public LiveConfiguration(Muster client, ConfigurableEnvironment environment, Log log) {
    this.client = client;
    this.environment = environment;
    this.log = log;
  }

  /**
   * Adds the values from a server or the cache to the environment.
   *
   * @throws StartupException if neither has them and they are not optional, or if they are invalid
   */
  public void load(Duration timeout, boolean isOptional) {
    List<String> profiles = profiles();
    Optional<EffectiveConfig> config = watch(profiles, timeout, isOptional);
    if (config.isPresent()) {
      activateProfiles(config.get());
      if (!profiles.equals(profiles())) {
        close();
        config = watch(profiles(), timeout, isOptional);
      }
    }
    try {
      source.set(version(config.map(EffectiveConfig::sources).orElse(List.of())));
    } catch (ConfigRejectedException e) {
      throw new StartupException(
          String.valueOf(e.getMessage()), "Correct the configuration in Muster.");
    }
    environment.getPropertySources().addBefore(MusterImport.MARKER, source);
    // Spring Boot has already used these keys.
    readers.record("spring.profiles", source.getSource());
    readers.record("spring.application.name", source.getSource());
    config.ifPresent(this::onLoaded);
  }

  private List<String> profiles() {
    String[] active = environment.getActiveProfiles();
    return List.of(active.length > 0 ? active : environment.getDefaultProfiles());
  }

  private Optional<EffectiveConfig> watch(
      List<String> profiles, Duration timeout, boolean isOptional) {
    String name = environment.getProperty("spring.application.name", "application");
    Watch latest = new Watch(EffectiveQuery.ofSpringApp(name).withProfiles(profiles));
    watch = latest;
    Optional<EffectiveConfig> config = latest.awaitFirst(timeout);
    if (config.isEmpty()) {
      Optional<MusterException> failure = latest.subscription.failure();
      String problem =
          "Cannot load the configuration of "
              + name
              + " from "
              + location()
              + ": "
              + failure.map(MusterException::getMessage).orElse("no server responded in time");
      if (failure.isPresent() && failure.get().status() == UNMERGEABLE) {
        throw new StartupException(problem, "Correct the configuration in Muster.");
      }
      if (!isOptional) {
        throw new StartupException(
            problem + "\nThere is no cached copy.",
            "Check muster.url and the credentials, and that the servers are not older than the starter. To start without the configuration, import optional:muster: instead.");
      }
      log.warn(problem + ". Starting without it");
    }
    return config;
  }

  private String location() {
    return "Muster's namespace " + client.namespace();
  }

  /** Lets Spring Boot process the profiles that Muster's values activate, and their local files. */
  private void activateProfiles(EffectiveConfig config) {
    Map<String, Object> keys = new HashMap<>();
    config
        .properties()
        .forEach(
            (key, property) -> {
              if (key.startsWith(PROFILE_KEYS)) {
                keys.put(key, property.value());
              }
            });
    if (!keys.isEmpty()) {
      environment
          .getPropertySources()
          .addBefore(MusterImport.MARKER, new MapPropertySource(MusterPropertySource.NAME, keys));
      ConfigDataEnvironmentPostProcessor.applyTo(environment);
    }
  }

  private Version version(List<EffectiveConfig.Source> sources) {
    return new Version(sources, key -> readers.record(key, source.getSource()));
  }

  private void onLoaded(EffectiveConfig config) {
    layers = config.layers();
    if (config.isStale()) {
      log.warn("Cannot read " + location() + ". Starting with the cached " + layers);
    } else if (layers.isEmpty()) {
      log.warn(location() + " has no items for this application");
    } else {
      log.info("Loaded " + layers + " from " + location());
    }
  }

  /** Starts to record the keys that beans read. Call it before any bean is created. */
  public void prepare(ConfigurableListableBeanFactory beans) {
    readers.observe(beans);
    beans.registerSingleton("musterConfiguration", this);
  }

  /** Reports the initial version as applied, and starts to apply changes. */
  public void start(ConfigurableApplicationContext context) {
    readers.endStartup();
    started.complete(new Refresher(context, source, readers));
  }

  /**
   * Reports the initial version as failed unless the application had started, and waits for that.
   */
  public void fail(Throwable cause) {
    Watch latest = watch;
    String reason = "The application failed to start: " + Rejections.describe(cause);
    if (started.completeExceptionally(new ConfigRejectedException(reason))
        && latest != null
        && latest.first.getNow(Optional.empty()).isPresent()) {
      latest
          .subscription
          .ready()
          .exceptionally(failure -> null)
          .completeOnTimeout(null, REPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  /** Stops applying changes. */
  public void close() {
    Watch latest = watch;
    if (latest != null) {
      latest.subscription.close();
    }
  }

  /** Returns why the values may be outdated, or empty if the last request succeeded. */
  public Optional<MusterException> failure() {
    return Optional.ofNullable(watch).flatMap(latest -> latest.subscription.failure());
  }

  /** Describes the version in use, without its values. */
  public Map<String, Object> details() {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("items", layers.stream().map(Object::toString).toList());
    details.put("needsRestart", restartKeys);
    Optional.ofNullable(rejection).ifPresent(reason -> details.put("rejected", reason));
    return details;
  }

  /** Hands the first version to the starting thread, and applies the later ones. */
  private final class Watch implements ConfigApplier {
    final CompletableFuture<Optional<EffectiveConfig>> first = new CompletableFuture<>();
    final EffectiveWatch subscription;

    Watch(EffectiveQuery query) {
      subscription = client.applyEffective(query, this);
    }

    /**
     * Returns empty after a timeout or a permanent failure. The first version is then an update.
     */
    Optional<EffectiveConfig> awaitFirst(Duration timeout) {
      var unused =
          subscription.ready().whenComplete((done, failure) -> first.complete(Optional.empty()));
      return first
          .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }

    /** Otherwise a restart would never put a canary's {@code server.port}, for example, to use. */
    @Override
    public boolean startsOnCanary() {
      return true;
    }

    @Override
    public Set<String> apply(EffectiveConfig config) {
      boolean isFirst = first.complete(Optional.of(config));
      Refresher refresher = awaitStart();
      try {
        if (!isFirst) {
          restartKeys = refresher.refresh(version(config.sources()));
          layers = config.layers();
          rejection = null;
        }
        return restartKeys;
      } catch (ConfigRejectedException e) {
        rejection = e.getMessage();
        throw e;
      }
    }

    private Refresher awaitStart() {
      try {
        return started.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof ConfigRejectedException failed ? failed : e;
      }
    }
  }
}

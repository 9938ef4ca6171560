package dev.muster.quarkus.config;

import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveWatch;
import dev.muster.client.MusterException;
import dev.muster.quarkus.Classpath;
import dev.muster.quarkus.internal.ApplicationStart;
import dev.muster.quarkus.internal.FailedStart;
import dev.muster.quarkus.internal.Standalone;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Creates the config source if {@code muster.app} or {@code muster.items} is set. Startup waits for
 * the configuration from a server or the cache and fails without it, unless {@code muster.optional}
 * is true.
 */
public final class MusterConfigSourceFactory implements ConfigSourceFactory {
  private static final Logger LOG = System.getLogger(MusterConfigSourceFactory.class.getName());
  private static final int UNMERGEABLE = 422;

  private final SmallRyeConfigBuilder template;
  private final StaticInitValues early;

  /** For the service loader. */
  public MusterConfigSourceFactory() {
    this(new SmallRyeConfigBuilder(), new StaticInitValues());
  }

  MusterConfigSourceFactory(SmallRyeConfigBuilder template, StaticInitValues early) {
    this.template = template;
    this.early = early;
  }

  @Override
  public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
    // A Quarkus build reads config too, but must neither need the cluster nor record its values.
    boolean isBuilding = Classpath.HAS_QUARKUS && !isPresent("io.quarkus.runner.ApplicationImpl");
    return isBuilding ? List.of() : sources(context, StaticInitValues.injectionPoints());
  }

  List<ConfigSource> sources(ConfigSourceContext context, InjectionPoints points) {
    if (Standalone.isRequired(Settings.lookup(context))) {
      LOG.log(
          Level.INFO,
          "Running without Muster, because this is a training run or muster.url is not set");
      return List.of();
    }
    return early.settings(context).map(settings -> start(settings, context, points)).stream()
        .toList();
  }

  private static boolean isPresent(String className) {
    try {
      Class.forName(className, false, Thread.currentThread().getContextClassLoader());
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  private ConfigSource start(
      Settings settings, ConfigSourceContext context, InjectionPoints points) {
    List<String> profiles = profiles(context);
    TrialConfigs trials = new TrialConfigs(settings, template, profiles, context);
    MusterConfigSource source = new MusterConfigSource(settings, trials, points, early);
    EffectiveWatch watch = source.watch(profiles, applicationStart());
    try {
      Optional<MusterException> failure =
          early.hasFailedWith(settings) ? early.failure() : await(watch, settings.startTimeout());
      source
          .start()
          .ifPresentOrElse(
              config -> logLoaded(settings, config), () -> failUnlessOptional(settings, failure));
      return source;
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  private static CompletableFuture<?> applicationStart() {
    if (!Classpath.HAS_QUARKUS) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<?> started = ApplicationStart.completion();
    FailedStart.reportTo(started);
    return started;
  }

  static List<String> profiles(ConfigSourceContext context) {
    List<String> profiles = new ArrayList<>(context.getProfiles());
    Collections.reverse(profiles); // SmallRye lists the highest precedence first.
    return profiles;
  }

  /** Waits for the initial configuration and returns the latest request failure, if any. */
  static Optional<MusterException> await(EffectiveWatch watch, Duration timeout) {
    try {
      watch.ready().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.empty();
    } catch (TimeoutException | ExecutionException e) {
      return e.getCause() instanceof MusterException cause ? Optional.of(cause) : watch.failure();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while loading configuration from Muster", e);
    }
  }

  private static void failUnlessOptional(Settings settings, Optional<MusterException> failure) {
    String message =
        "Cannot load configuration from Muster, "
            + settings.connection()
            + " ("
            + failure.map(MusterException::getMessage).orElse("no server responded")
            + ").";
    if (failure.isPresent() && failure.get().status() == UNMERGEABLE) {
      throw new IllegalStateException(message, failure.get());
    }
    message += " There is no cached copy in " + settings.connection().cacheDirectory() + ".";
    if (!settings.isOptional()) {
      throw new IllegalStateException(
          message + " Set " + Settings.OPTIONAL + "=true to start without it.");
    }
    LOG.log(Level.WARNING, message + " Starting without it until it becomes available.");
  }

  private static void logLoaded(Settings settings, EffectiveConfig config) {
    String origin =
        config.isStale() ? "the cache in " + settings.connection().cacheDirectory() : "Muster";
    LOG.log(
        config.isStale() || config.layers().isEmpty() ? Level.WARNING : Level.INFO,
        "Loaded configuration from "
            + origin
            + ", "
            + settings.connection()
            + ": "
            + (config.layers().isEmpty() ? "no items" : config.layers()));
  }
}

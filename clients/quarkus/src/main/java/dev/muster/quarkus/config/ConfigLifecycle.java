package dev.muster.quarkus.config;

import dev.muster.quarkus.Connection;
import dev.muster.quarkus.internal.DevServicesSettings;
import dev.muster.quarkus.internal.RestartOptIn;
import dev.muster.quarkus.internal.counting.Counting;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.config.SmallRyeConfig;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Fires change events and counts requests while the application runs, and closes the config source
 * when it stops.
 */
@Singleton
class ConfigLifecycle {
  private static final Logger LOG = System.getLogger(ConfigLifecycle.class.getName());

  private final Event<ConfigChangeEvent> events;
  private final List<MusterConfigSource> sources = new ArrayList<>();

  ConfigLifecycle(Event<ConfigChangeEvent> events) {
    this.events = events;
  }

  void start(
      @Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) StartupEvent startup,
      Event<RestartOptIn> optIns) {
    SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof MusterConfigSource muster) {
        sources.add(muster);
        muster.attach(config, this::fire);
        muster.restartOptIn().ifPresent(optIns::fire);
        if (muster.settings().countsRequests()) {
          Counting.start(muster.settings().connection().client().requestCounter(), config);
        }
      }
    }
    missingRegistration(config).ifPresent(warning -> LOG.log(Level.WARNING, warning));
  }

  /**
   * Returns a warning if registration, which Dev Services turn on, is not set. The application
   * would silently do less than in its tests.
   */
  static Optional<String> missingRegistration(Config config) {
    Function<String, Optional<String>> setting =
        DevServicesSettings.over(key -> Optional.ofNullable(config.getConfigValue(key).getValue()));
    Predicate<String> isSet = key -> setting.apply(key).isPresent();
    return Connection.from(config).isPresent()
            && isSet.test("quarkus.http.port")
            && !isSet.test("muster.registration.enabled")
        ? Optional.of(
            "This application does not register with Muster. Set muster.registration.enabled=true to register it, or to false to turn off this warning.")
        : Optional.empty();
  }

  void stop(@Observes ShutdownEvent shutdown) {
    Counting.stop();
    sources.forEach(MusterConfigSource::close);
  }

  private void fire(ConfigChangeEvent event) {
    try {
      var unused = events.fireAsync(event);
      events.fire(event);
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "A ConfigChangeEvent observer failed; the update stays applied", e);
    }
  }
}

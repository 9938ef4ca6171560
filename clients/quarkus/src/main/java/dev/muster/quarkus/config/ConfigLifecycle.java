package dev.muster.quarkus.config;

import dev.muster.quarkus.Connection;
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
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Fires change events while the application runs and closes the config source when it stops. */
@Singleton
class ConfigLifecycle {
  private static final Logger LOG = System.getLogger(ConfigLifecycle.class.getName());

  private final Event<ConfigChangeEvent> events;
  private final List<MusterConfigSource> sources = new ArrayList<>();

  ConfigLifecycle(Event<ConfigChangeEvent> events) {
    this.events = events;
  }

  void start(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) StartupEvent startup) {
    SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof MusterConfigSource muster) {
        sources.add(muster);
        muster.attach(config, this::fire);
      }
    }
    // Dev Services enable both features by default, so a first deployment may lack the settings.
    if (sources.isEmpty() && config.getOptionalValue(Connection.URL, String.class).isPresent()) {
      LOG.log(
          Level.INFO,
          "Not loading configuration from Muster. To load it, set muster.app. To register this"
              + " application, set muster.registration.enabled=true.");
    }
  }

  void stop(@Observes ShutdownEvent shutdown) {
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

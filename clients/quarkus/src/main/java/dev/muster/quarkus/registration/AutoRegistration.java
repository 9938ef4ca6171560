package dev.muster.quarkus.registration;

import dev.muster.client.internal.framework.ManagedInstance;
import dev.muster.quarkus.Classpath;
import dev.muster.quarkus.Connection;
import dev.muster.quarkus.internal.ApplicationStart;
import dev.muster.quarkus.internal.Standalone;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.value.registry.ValueRegistry;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Ties the registration to the Quarkus lifecycle if {@code muster.registration.enabled} is set. */
@Singleton
final class AutoRegistration {
  private static final Logger LOG = Logger.getLogger(AutoRegistration.class);

  private volatile Runnable stop = () -> {};
  private volatile Runnable withdraw = () -> {};
  private volatile Runnable restore = () -> {};
  private volatile Optional<Boolean> wasReady = Optional.empty();
  private volatile Optional<String> lastFailure = Optional.empty();

  void onStartup(@Observes StartupEvent event, ValueRegistry bound) {
    Config config = ConfigProvider.getConfig();
    RegistrationSettings settings = new RegistrationSettings(config);
    if (!settings.isEnabled()
        || Standalone.isRequired(key -> config.getOptionalValue(key, String.class))) {
      return;
    }
    Connection connection =
        Connection.from(config)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    RegistrationSettings.ENABLED + " requires " + Connection.URL));
    settings.validate();
    Duration interval = settings.readinessInterval();
    Duration drainTimeout = settings.drainTimeout();
    ManagedInstance instance =
        new ManagedInstance(
            connection.client(),
            settings.service(),
            () ->
                settings
                    .localInstance(connection.servers(), BoundPorts.of(bound, config))
                    .withMetadata("muster.client", connection.client().clientName()),
            LOG::info,
            LOG::warn);

    Thread monitor =
        new Thread(
            () -> monitor(instance, settings.usesReadiness(), interval), "muster-registration");
    monitor.setDaemon(true);
    withdraw = () -> instance.withdraw(drainTimeout);
    restore = instance::restore;
    stop =
        () -> {
          monitor.interrupt();
          instance.stop(drainTimeout);
        };
    // JVM shutdown hooks run concurrently, so the client's own hook must wait for the drain too.
    connection.registrations().beforeExit(stop);
    wasReady = Optional.of(false);
    monitor.start();
  }

  /** Returns the result of the monitor's last readiness check or, without a monitor, runs one. */
  boolean isReady() {
    return wasReady.orElseGet(() -> {
      lastFailure = Readiness.failure();
      return lastFailure.isEmpty();
    });
  }

  /** Returns why the last readiness check has failed, if it has. */
  Optional<String> lastFailure() {
    return lastFailure;
  }

  void withdraw() {
    withdraw.run();
  }

  void restore() {
    restore.run();
  }

  /** Quarkus fires this while the HTTP server still accepts requests, and waits for it. */
  void beforeHttpStops(@Observes ShutdownDelayInitiatedEvent event) {
    stop.run();
  }

  /** Covers a failed startup and {@code quarkus.shutdown.delay-enabled=false}. */
  void onShutdown(@Observes ShutdownEvent event) {
    stop.run();
  }

  private void monitor(ManagedInstance instance, boolean usesReadiness, Duration interval) {
    try {
      ApplicationStart.completion().get();
      while (!instance.isStopped()) {
        Optional<String> failure =
            Classpath.HAS_HEALTH && usesReadiness ? Readiness.failure() : Optional.empty();
        lastFailure = failure;
        wasReady = Optional.of(failure.isEmpty());
        instance.update(failure);
        Thread.sleep(interval.toMillis());
      }
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}

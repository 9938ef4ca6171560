package dev.muster.quarkus.registration;

import dev.muster.client.Health;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Registers this application once it is ready, reports its health and drains it on shutdown. */
final class ManagedInstance {
  private static final Logger LOG = Logger.getLogger(ManagedInstance.class);

  /** The time for calls to arrive whose caller chose this instance just before the drain. */
  private static final long IN_FLIGHT_MILLIS = 500;

  private final Muster client;
  private final String service;
  private final Supplier<Instance> instance;
  private @Nullable Registration registration;
  private boolean announced;
  private boolean stopped;
  private String lastWarning = "";

  ManagedInstance(Muster client, String service, Supplier<Instance> instance) {
    this.client = client;
    this.service = service;
    this.instance = instance;
  }

  /** Registers once ready, then reports health. After a failure, the next call tries again. */
  synchronized void update(Optional<String> readinessFailure) {
    if (stopped) {
      return;
    }
    if (registration == null && readinessFailure.isPresent()) {
      warnOnce(readinessFailure.get());
      return;
    }
    try {
      if (registration == null) {
        registration = client.register(service, instance.get());
      }
      registration.report(
          readinessFailure.isEmpty() ? Health.PASSING : Health.CRITICAL,
          readinessFailure.orElse("Ready"));
      if (!announced && registration.state() == Registration.State.REGISTERED) {
        Instance registered = registration.instance();
        // An earlier process killed while draining leaves this id marked as draining.
        client.undrain(service, registered.id());
        announced = true;
        LOG.infof("Registered %s at %s:%d", service, registered.address(), registered.port());
      }
    } catch (RuntimeException e) {
      warnOnce(String.valueOf(e.getMessage()));
    }
  }

  /** Drains and deregisters the instance. Later calls do nothing. */
  synchronized void stop(Duration drainTimeout) {
    stopped = true;
    if (registration == null) {
      return;
    }
    try (Registration leaving = registration) {
      if (leaving.state() != Registration.State.REGISTERED) {
        return; // Muster is unreachable, or the id now belongs to another process.
      }
      if (client.drain(service, leaving.instance().id(), drainTimeout)) {
        LOG.infof("Drained %s", leaving);
        Thread.sleep(Math.min(IN_FLIGHT_MILLIS, drainTimeout.toMillis()));
      } else {
        LOG.warnf("Not all subscribers confirmed the drain of %s in time", leaving);
      }
    } catch (MusterException e) {
      LOG.warnf("Could not drain %s: %s", service, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      registration = null;
    }
  }

  synchronized boolean isStopped() {
    return stopped;
  }

  private void warnOnce(String reason) {
    if (!reason.equals(lastWarning)) {
      lastWarning = reason;
      LOG.warnf("Waiting to register %s: %s", service, reason);
    }
  }
}

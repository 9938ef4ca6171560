package dev.muster.boot.observe;

import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Startup;

/** The startup probe. It passes once the node has loaded its snapshot and log. */
@Singleton
@Startup
public class StartupCheck implements HealthCheck {
  private final ReplicatedStore store;
  private volatile boolean started;

  StartupCheck(ReplicatedStore store) {
    this.store = store;
  }

  void onStartup(@Observes StartupEvent event) {
    started = true;
  }

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("started")
        .status(started)
        .withData("applied", store.local().applied())
        .build();
  }
}

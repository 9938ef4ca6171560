package dev.muster.examples.catalog;

import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** An ordinary readiness check. While it is down, Muster keeps the instance out of traffic. */
@Readiness
@Singleton
class MaintenanceCheck implements HealthCheck {
  private final Provider<Boolean> maintenance;

  MaintenanceCheck(@ConfigProperty(name = "catalog.maintenance") Provider<Boolean> maintenance) {
    this.maintenance = maintenance;
  }

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("maintenance").status(!maintenance.get()).build();
  }
}

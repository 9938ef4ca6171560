package dev.muster.boot.observe;

import dev.muster.discovery.Leases;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Exports the number of services and zones under mass-failure protection. */
public final class LeaseMeters {
  private LeaseMeters() {}

  public static void gauges(MeterRegistry registry, Leases leases) {
    Gauge.builder("muster.services.protected", leases, Leases::protectedServices)
        .description(
            "Services under mass-failure protection; reported by the leader, 0 on other nodes")
        .register(registry);
    Gauge.builder("muster.zones.protected", leases, Leases::protectedZones)
        .description(
            "Zones under mass-failure protection; reported by the leader, 0 on other nodes")
        .register(registry);
  }
}

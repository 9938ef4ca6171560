package dev.muster.boot.observe;

import dev.muster.discovery.protection.LeaseMonitor;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Exports the number of services and zones under mass-failure protection. */
public final class ProtectionMetrics {
  private ProtectionMetrics() {}

  public static void registerGauges(MeterRegistry registry, LeaseMonitor leaseMonitor) {
    Gauge.builder("muster.services.protected", leaseMonitor, LeaseMonitor::protectedServices)
        .description(
            "Services under mass-failure protection; reported by the leader, 0 on other nodes")
        .register(registry);
    Gauge.builder("muster.zones.protected", leaseMonitor, LeaseMonitor::protectedZones)
        .description(
            "Zones under mass-failure protection; reported by the leader, 0 on other nodes")
        .register(registry);
  }
}

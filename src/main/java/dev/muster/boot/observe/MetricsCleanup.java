package dev.muster.boot.observe;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Removes Muster's metrics on shutdown. The registry outlives the application, as in dev mode, and
 * would otherwise keep gauges of dead objects instead of those of the next start.
 */
@Singleton
public class MetricsCleanup {
  void removeMetrics(@Observes ShutdownEvent event, MeterRegistry registry) {
    for (Meter meter : List.copyOf(registry.getMeters())) {
      if (meter.getId().getName().startsWith("muster.")) {
        registry.remove(meter);
      }
    }
  }
}

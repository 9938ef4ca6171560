package dev.muster.boot.observe;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Takes this application's meters out of the registry when it stops. That is the JVM's, which may
 * start another application after this one, as in dev mode; it would keep what the first one
 * registered, and so show nothing: gauges of objects that are gone.
 */
@Singleton
public class MetersEnd {
  void end(@Observes ShutdownEvent event, MeterRegistry registry) {
    for (Meter meter : List.copyOf(registry.getMeters())) {
      if (meter.getId().getName().startsWith("muster.")) {
        registry.remove(meter);
      }
    }
  }
}

package dev.muster.quarkus.depot;

import dev.muster.quarkus.config.ConfigChangeEvent;
import io.quarkus.logging.Log;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.config.SmallRyeConfig;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.Config;

/** Looks keys up from code, at different times. */
@Singleton
class Lookups {
  private final Config config;
  private final Map<String, Object> kept = new ConcurrentHashMap<>();

  Lookups(Config config) {
    this.config = config;
  }

  void start(@Observes StartupEvent event) {
    kept.put("zone", ZoneId.of(read("zone")));
    kept.put("followed", read("followed"));
    kept.put(
        "rates",
        config.unwrap(SmallRyeConfig.class).getValues("rates", String.class, String.class).size());
    Log.info("Starting with " + read("logged"));
  }

  void follow(@Observes ConfigChangeEvent event) {
    kept.put("followed", read("followed"));
  }

  Map<String, Object> behavior() {
    kept.computeIfAbsent("lazy", this::read);
    Map<String, Object> values = new HashMap<>(kept);
    List.of("live", "logged", "region").forEach(key -> values.put(key, read(key)));
    return values;
  }

  private String read(String key) {
    return config.getValue(key, String.class);
  }
}

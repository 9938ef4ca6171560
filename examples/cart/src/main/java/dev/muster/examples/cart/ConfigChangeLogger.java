package dev.muster.examples.cart;

import dev.muster.quarkus.config.ConfigChangeEvent;
import io.quarkus.logging.Log;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/** Reacts to configuration changes. A real service might resize a pool or clear a cache here. */
@Singleton
class ConfigChangeLogger {
  void onChange(@Observes ConfigChangeEvent event) {
    Log.infof("Cart settings changed: %s", event.changedKeys());
  }
}

package dev.muster.boot;

import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.replicated.LocalStore;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * In tests of doors, the ledger is one without a log, whose faults a test switches on: inject a
 * {@link LocalStore} to do so. Futures complete on a thread of their own, as in the real one.
 */
public class TestStore {
  @Produces
  @Singleton
  @Alternative
  @Priority(1)
  LocalStore store() {
    Executor executor =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread thread = new Thread(task, "local-ledger");
              thread.setDaemon(true);
              return thread;
            });
    var store = new LocalStore(System::currentTimeMillis, executor);
    for (Feature feature : Feature.values()) {
      store.submitElsewhere(new Command.EnableFeature(feature));
    }
    return store;
  }

  void close(@Disposes LocalStore store) {
    store.close();
  }
}

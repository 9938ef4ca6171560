package dev.muster.boot;

import dev.muster.bridge.follow.RegionLag;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.Peers;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Replaces the Raft store with an in-memory one in adapter tests. Inject {@link LocalStore} to
 * simulate faults. Futures complete on a separate thread, as they do in production.
 */
public class TestStore {
  @Produces
  @Singleton
  @Alternative
  @Priority(1)
  LocalStore store() {
    Executor executor =
        Executors.newSingleThreadExecutor(task -> {
          Thread thread = new Thread(task, "local-store");
          thread.setDaemon(true);
          return thread;
        });
    var store = new LocalStore(System::currentTimeMillis, executor);
    for (Feature feature : Feature.values()) {
      store.submitFromOtherNode(new Command.EnableFeature(feature));
    }
    return store;
  }

  /** The real bean belongs to the Raft node, and would start it. */
  @Produces
  @Singleton
  @Alternative
  @Priority(1)
  RegionLag regionLag(LocalStore store, Peers peers) {
    return new RegionLag(store, peers);
  }

  void close(@Disposes LocalStore store) {
    store.close();
  }
}

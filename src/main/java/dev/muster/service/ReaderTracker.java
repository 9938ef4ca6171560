package dev.muster.service;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.InstanceCaching;
import dev.muster.subscription.Protocols;
import dev.muster.subscription.Subscription;
import dev.muster.subscription.SubscriptionRegistry;
import dev.muster.subscription.WatchTargets;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the reads of other products' clients, many of which never subscribe, so that the client
 * list shows them and drains wait for them. A plain REST lookup of a service only makes its client
 * a consumer, and other plain REST reads are not recorded.
 */
@Singleton
public class ReaderTracker {
  private final ReplicatedStore store;
  private final SubscriptionRegistry registry;
  private final WatcherNames names;

  ReaderTracker(ReplicatedStore store, SubscriptionRegistry registry, WatcherNames names) {
    this.names = names;
    this.store = store;
    this.registry = registry;
  }

  /** Records that a client was sent a revision of an item. */
  public void itemRead(Call call, String namespace, String item, long revision) {
    if (isTracked(call)) {
      String path = NamespaceNodes.CONFIG + "/" + namespace + "/" + item;
      registry.recordRead(call.client(), TargetType.ITEM, path, revision);
    }
  }

  /** Records that a client was sent a service, or all services if it is null. */
  public void serviceRead(Call call, String namespace, @Nullable String service, long revision) {
    registry.recordRead(call.client(), TargetType.SERVICE, path(namespace, service), revision);
  }

  /** Makes drains wait for a client that gets the instances of a service, or of all if null. */
  public void instancesSent(Call call, String namespace, @Nullable String service, long revision) {
    instancesSent(call, path(namespace, service), revision);
  }

  private void instancesSent(Call call, String path, long revision) {
    registry.recordInstancesSent(call.client(), path, revision, InstanceCaching.POLLING);
  }

  private static String path(String namespace, @Nullable String service) {
    String name = service == null ? SubscriptionRegistry.ALL_SERVICES : service;
    return InstanceKey.SERVICES + "/" + namespace + "/" + name;
  }

  /** Like {@link #track} for a service's instances, and makes drains wait for the client. */
  public <T> Uni<Versioned<T>> trackInstances(
      Call call, String path, boolean waits, Supplier<Uni<Versioned<T>>> read) {
    if (!isTracked(call)) {
      // An operator who looks at a service does not depend on it.
      if (!call.isInteractive()) {
        registry.recordLookup(call.client(), path);
      }
      return read.get();
    }
    // A drain that starts while the response is built must already find the client.
    instancesSent(call, path, store.local().revision());
    return track(call, TargetType.SERVICE, path, waits, read.get())
        .invoke(sent -> instancesSent(call, path, sent.revision()));
  }

  /**
   * Records a read when it succeeds. Call it once the caller is authorized.
   *
   * @param waits whether it is a long poll, during which the client is listed as connected
   */
  public <T> Uni<Versioned<T>> track(
      Call call, TargetType type, String path, boolean waits, Uni<Versioned<T>> read) {
    if (!isTracked(call)) {
      return read;
    }
    if (!waits) {
      return read.invoke(sent -> registry.recordRead(call.client(), type, path, sent.revision()));
    }
    var watcher = names.watcher(call, List.of(WatchTargets.namespaceOf(path)));
    Subscription wait = registry.beginWait(watcher, type, path);
    return read.onTermination()
        .invoke((sent, failure, cancelled) -> {
          if (sent != null) {
            wait.markSent(sent.revision());
          }
          wait.close();
        });
  }

  private static boolean isTracked(Call call) {
    return !call.protocol().equals(Protocols.REST);
  }
}

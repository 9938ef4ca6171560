package dev.muster.service;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.Protocols;
import dev.muster.subscription.Subscription;
import dev.muster.subscription.SubscriptionRegistry;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Records the reads of other products' clients, many of which never subscribe, so that the client
 * list shows them. Plain reads of the REST API are not recorded.
 */
@Singleton
public class ReaderTracker {
  private final SubscriptionRegistry registry;

  ReaderTracker(SubscriptionRegistry registry) {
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
    String name = service == null ? SubscriptionRegistry.ALL_SERVICES : service;
    String path = InstanceKey.SERVICES + "/" + namespace + "/" + name;
    registry.recordRead(call.client(), TargetType.SERVICE, path, revision);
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
    Subscription wait = registry.beginWait(call.client(), type, path);
    return read.onTermination()
        .invoke(
            (sent, failure, cancelled) -> {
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

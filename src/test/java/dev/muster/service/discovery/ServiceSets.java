package dev.muster.service.discovery;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Visibility;
import dev.muster.store.replicated.ReplicatedStore;

/** Gives tests a view of the catalog without a call. */
public final class ServiceSets {
  private ServiceSets() {}

  public static ServiceSet of(ReplicatedStore store, String namespace) {
    return new ServiceSet(
        store.local(), InstanceKey.namespacePath(namespace), store::events, Visibility.ALL);
  }
}

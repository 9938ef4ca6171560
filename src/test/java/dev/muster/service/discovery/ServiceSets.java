package dev.muster.service.discovery;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.State;

/** Gives tests a view of the catalog without a call. */
public final class ServiceSets {
  private ServiceSets() {}

  public static ServiceSet of(State state, String namespace) {
    return new ServiceSet(state, InstanceKey.namespacePath(namespace));
  }
}

package dev.muster.service.namespace;

import dev.muster.access.permission.Address;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/** Creates a namespace on first use, for protocols whose clients expect it to exist. */
@Singleton
public class DefaultNamespaces {
  private final ReplicatedStore store;

  DefaultNamespaces(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * Creates the namespace if it is missing and the caller has any permission in it.
   *
   * @param name from the server's settings, never from the request
   */
  public Uni<Void> ensure(Call call, String name) {
    if (NamespaceNodes.exists(store.local(), name)
        || !call.isAllowed(null, Addresses.namespace(name))) {
      return Uni.createFrom().voidItem();
    }
    return NamespaceChecks.create(store, name);
  }

  /** Creates a namespace that a request names, if it is missing and the caller may create it. */
  public Uni<Void> ensureIfPermitted(Call call, String name) {
    Address address = Addresses.namespace(NamespaceChecks.requireName(name));
    if (NamespaceNodes.exists(store.local(), name)
        || !call.isAllowed(Action.NAMESPACE_PUT.verb(), address)) {
      return Uni.createFrom().voidItem();
    }
    return call.perform(Action.NAMESPACE_PUT, address)
        .run(() ->
            NamespaceChecks.create(store, name)
                .map(created -> Versioned.at(store.local().revision(), name)))
        .replaceWithVoid();
  }
}

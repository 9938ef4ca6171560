package dev.muster.service.config;

import dev.muster.access.permission.Address;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Configs;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.NamespaceChecks;
import dev.muster.store.core.Path;

/** Identifies a configuration item. */
public record ItemKey(String namespace, String name) {
  public ItemKey {
    NamespaceChecks.requireName(namespace);
  }

  /** Returns the item's path in the tree. Fails if the name is invalid. */
  public Path path() {
    return Configs.path(namespace, name);
  }

  public Address address() {
    return Addresses.item(namespace, name);
  }

  public MusterException notFound() {
    return Rejected.unknownItem(namespace, name).toException();
  }
}

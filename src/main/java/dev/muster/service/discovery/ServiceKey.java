package dev.muster.service.discovery;

import dev.muster.access.permission.Address;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Addresses;
import dev.muster.store.core.Path;

/** Identifies a service. The names are validated. */
public record ServiceKey(String namespace, String name) {
  public ServiceKey {
    InstanceKey.servicePath(namespace, name);
  }

  Path path() {
    return InstanceKey.servicePath(namespace, name);
  }

  Address address() {
    return Addresses.service(namespace, name);
  }

  public static Address addressOf(InstanceKey key) {
    return Addresses.service(key.namespace(), key.service());
  }
}

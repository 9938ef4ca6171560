package dev.muster.compat.nacos;

import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.discovery.ServiceKey;
import dev.muster.service.discovery.ServiceView;

/** A Nacos service. Outside the default group, its Muster name is {@code group@@name}. */
public record ServiceId(String namespace, String group, String name) {
  private static final String SEPARATOR = "@@";

  public static ServiceId of(NacosFields fields) {
    return parse(fields.namespace(), fields.group(), fields.required("serviceName"));
  }

  /** Returns the id of a stored service. */
  public static ServiceId of(ServiceView service) {
    return of(service.namespace(), service.name());
  }

  public static ServiceId of(String namespace, String storedName) {
    return parse(namespace, NacosItems.DEFAULT_GROUP, ForeignNames.unescape(storedName));
  }

  /** Parses a name that may include its group. */
  public static ServiceId parse(String namespace, String defaultGroup, String name) {
    String[] parts = name.split(SEPARATOR, 2);
    return parts.length == 1
        ? new ServiceId(namespace, defaultGroup, name)
        : new ServiceId(namespace, parts[0], parts[1]);
  }

  public String groupedName() {
    return group + SEPARATOR + name;
  }

  public InstanceKey instance(String id) {
    return new InstanceKey(namespace, key().name(), id);
  }

  public ServiceKey key() {
    return new ServiceKey(namespace, storedName());
  }

  public String storedName() {
    return ForeignNames.escape(group.equals(NacosItems.DEFAULT_GROUP) ? name : groupedName());
  }
}

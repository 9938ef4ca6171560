package dev.muster.compat.consul.agent;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.discovery.NamespaceView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What Consul clients have registered on one node, at one revision.
 *
 * @param records the node's own record and its standalone checks, without those of hidden or
 *     removed services
 * @param recordCount how many records the node has in all
 */
public record NodeView(List<ServiceEntry> services, List<ServiceEntry> records, int recordCount) {
  private static final int INLINE_ENTRIES_MAX = 16;

  public static NodeView of(NamespaceView namespace, String node) {
    return of(namespace, node, null);
  }

  /**
   * Includes only the service with the given ID, or all if it is null. A node can have thousands.
   */
  public static NodeView of(NamespaceView namespace, String node, @Nullable String serviceId) {
    List<ServiceEntry> services = ServiceEntry.registeredOn(namespace, node, serviceId).toList();
    List<ServiceEntry> records =
        ServiceEntry.registeredOn(namespace.nodeRecords(), node, null).toList();
    return new NodeView(
        services,
        records.stream()
            .filter(
                record -> record.belongsToNode() || services.stream().anyMatch(record::belongsTo))
            .toList(),
        records.size());
  }

  /** Returns whether {@link #of} has too much to decode for an event loop. */
  public static boolean isLarge(NamespaceView namespace, String node, @Nullable String serviceId) {
    String prefix = InstanceIds.prefix(node);
    return serviceId == null
        ? namespace.hasMoreIdsThan(INLINE_ENTRIES_MAX, prefix)
        : namespace.nodeRecords().withIdPrefix(prefix).count() > INLINE_ENTRIES_MAX;
  }

  /**
   * Returns whether no other service has an instance's id and its node has no standalone checks.
   * Unlike {@link #of}, this decodes nothing.
   */
  public static boolean isAlone(NamespaceView namespace, String node, InstanceKey instance) {
    String ownRecord = InstanceIds.of(node, NodeRecords.NODE_ID);
    return namespace
            .servicesWithId(instance.id())
            .allMatch(each -> each.name().equals(instance.service()))
        && namespace
            .nodeRecords()
            .withIdPrefix(InstanceIds.prefix(node))
            .allMatch(record -> record.id().equals(ownRecord));
  }

  /** Returns the node's own record if it is the only one: the node has no standalone checks. */
  public Optional<ServiceEntry> soleRecord() {
    return recordCount == 1 && !records.isEmpty() && records.get(0).id().equals(NodeRecords.NODE_ID)
        ? Optional.of(records.get(0))
        : Optional.empty();
  }

  public Optional<ServiceEntry> service(String id) {
    return services.stream().filter(service -> service.id().equals(id)).findFirst();
  }

  /** Returns the instances and records that store a check. There is normally at most one. */
  public Stream<ServiceEntry> holdersOf(String check) {
    return Stream.concat(services.stream(), records.stream())
        .filter(entry -> entry.storesCheck(check));
  }

  /** Returns the service that has a check, or the record of a node check. */
  public Optional<ServiceEntry> ownerOf(String check) {
    return Stream.concat(services.stream(), records.stream())
        .filter(entry -> entry.check(check).isPresent())
        .findFirst();
  }

  /** Returns the checks that were registered for the node itself. */
  public Stream<HealthCheck> nodeChecks() {
    return records.stream()
        .filter(ServiceEntry::belongsToNode)
        .flatMap(record -> record.ownChecks().stream());
  }

  public Optional<String> address() {
    return Stream.concat(records.stream(), services.stream())
        .findFirst()
        .map(ServiceEntry::nodeAddress);
  }
}

package dev.muster.compat.consul.agent;

import dev.muster.access.permission.Address;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Stat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A stored instance with its Consul node and checks, or one of the {@link NodeRecords}. */
public final class ServiceEntry extends ConsulService {

  private final ServiceView service;
  private final InstanceView view;
  private @Nullable List<ServiceEntry> records;

  public ServiceEntry(ServiceView service, InstanceView view) {
    super(service.name(), view.id(), view.instance());
    this.service = service;
    this.view = view;
  }

  /** Returns a service's instances by node and ID, with weight rules applied. */
  public static Stream<ServiceEntry> all(ServiceView service) {
    return service
        .select(Selection.ALL)
        .map(view -> new ServiceEntry(service, view))
        .sorted(Comparator.comparing(ServiceEntry::node).thenComparing(ServiceEntry::id));
  }

  /**
   * Returns the instances that Consul clients registered on a node, without decoding any others.
   *
   * @param serviceId narrows the result to one instance, unless it is null
   */
  public static Stream<ServiceEntry> registeredOn(
      NamespaceView namespace, String node, @Nullable String serviceId) {
    Stream<ServiceView> services =
        serviceId == null
            ? namespace.servicesWithIdPrefix(InstanceIds.prefix(node))
            : namespace.servicesWithId(InstanceIds.of(node, serviceId));
    return services.flatMap(service -> registeredOn(service, node, serviceId));
  }

  /** Like {@link #registeredOn(NamespaceView, String, String)}, within one service. */
  public static Stream<ServiceEntry> registeredOn(
      ServiceView service, String node, @Nullable String serviceId) {
    Stream<InstanceView> candidates =
        serviceId == null
            ? service.withIdPrefix(InstanceIds.prefix(node))
            : service.instance(InstanceIds.of(node, serviceId)).stream();
    return candidates
        .filter(view -> !view.isCopy())
        .map(view -> new ServiceEntry(service, view))
        .filter(entry -> entry.extras.has(Extras.Key.NODE));
  }

  public static Optional<ServiceEntry> find(ServiceView service, String instanceId) {
    return service.instance(instanceId).map(view -> new ServiceEntry(service, view));
  }

  public boolean isRecord() {
    return name().equals(AgentOptions.NODES_SERVICE);
  }

  /** Returns whether this is the record of a node or of a node check. */
  public boolean belongsToNode() {
    return isRecord() && !extras.has(Extras.Key.OWNER);
  }

  /** Returns whether this is a standalone check of a service. */
  public boolean belongsTo(ServiceEntry owner) {
    return isRecord() && extras.text(Extras.Key.OWNER, "").equals(NodeRecords.owner(owner.key()));
  }

  /** Returns the address whose permissions apply to writes. */
  public Address accessAddress() {
    return NodeRecords.address(key(), instance);
  }

  private Stream<ServiceEntry> records() {
    if (records == null) {
      records =
          extras.has(Extras.Key.NODE)
              ? registeredOn(service.nodeRecords(), node, null).toList()
              : List.of();
    }
    return records.stream();
  }

  /**
   * Derives a value from this entry, or returns the earlier one if the entry and its records have
   * not changed. See {@link InstanceParts#get}.
   */
  public <T> T derived(String format, Supplier<T> build, ToIntFunction<T> bytes) {
    List<Long> revisions = records().map(record -> record.stat().modifiedRevision()).toList();
    return InstanceParts.get(view, revisions + format, build, bytes);
  }

  /** Returns the Consul node's fields from its record, or else from this instance's copy. */
  public Extras nodeExtras() {
    return records()
        .filter(record -> record.id.equals(NodeRecords.NODE_ID))
        .findFirst()
        .orElse(this)
        .extras;
  }

  public InstanceKey key() {
    return new InstanceKey(service.namespace(), service.name(), view.id());
  }

  public InstanceStatus status() {
    return view.status();
  }

  public String nodeAddress() {
    return nodeExtras().text(Extras.Key.NODE_ADDRESS, node);
  }

  public Map<String, String> nodeMeta() {
    Map<String, String> meta = new TreeMap<>();
    nodeExtras()
        .json(Extras.Key.NODE_META)
        .forEachEntry((name, value) -> meta.put(name, value.asText()));
    return meta;
  }

  public Stat stat() {
    return view.stat();
  }

  public List<HealthCheck> nodeChecks() {
    List<HealthCheck> checks = new ArrayList<>();
    String maintenance = view.isDrained() ? status().maintenance() : null;
    if (maintenance != null) {
      checks.add(HealthCheck.nodeMaintenance(maintenance));
    }
    if (hasAgent()) {
      checks.add(HealthCheck.SERF);
    }
    checksOf(ServiceEntry::belongsToNode).forEach(checks::add);
    checks.sort(Comparator.comparing(HealthCheck::id));
    return checks;
  }

  public List<HealthCheck> serviceChecks() {
    return isRecord()
        ? List.of()
        : Stream.concat(ownChecks().stream(), checksOf(record -> record.belongsTo(this)))
            .sorted(Comparator.comparing(HealthCheck::id))
            .toList();
  }

  /** Returns the checks that apply to this instance but are stored in records. */
  Stream<HealthCheck> standaloneChecks() {
    return checksOf(record -> record.belongsToNode() || record.belongsTo(this));
  }

  private Stream<HealthCheck> checksOf(Predicate<ServiceEntry> test) {
    return records().filter(test).flatMap(record -> record.ownChecks().stream());
  }

  /** Returns the checks that this instance or record stores itself. */
  public List<HealthCheck> ownChecks() {
    InstanceStatus status = status();
    Map<String, String> types = view.checkTypes();
    boolean reportsHealth =
        view.session() != null || status.health(InstanceStatus.HEARTBEAT) != Health.PASSING;
    List<HealthCheck> checks = new ArrayList<>();
    for (CheckLabel label :
        CheckLabel.read(extras, CheckLabel.defaults(name(), id, reportsHealth, types.keySet()))) {
      checks.add(HealthCheck.of(label, status, types));
    }
    if (status.drainingSinceMillis() != null) {
      checks.add(
          HealthCheck.serviceMaintenance(
              id, extras.text(Extras.Key.MAINTENANCE, "The instance is draining.")));
    }
    if (view.traffic().has(TrafficStatus.Reason.WEIGHT)) {
      checks.add(HealthCheck.zeroWeight(id));
    }
    return checks;
  }

  public boolean storesCheck(String checkId) {
    return ownChecks().stream().anyMatch(check -> check.id().equals(checkId));
  }

  /** Returns a check of the service, or the check in a record. */
  public Optional<HealthCheck> check(String checkId) {
    return (isRecord() ? ownChecks() : serviceChecks())
        .stream().filter(check -> check.id().equals(checkId)).findFirst();
  }

  /** Returns the worst status of the node's and the service's checks. */
  public Health health() {
    return Stream.concat(nodeChecks().stream(), serviceChecks().stream())
        .map(HealthCheck::status)
        .reduce(Health.PASSING, Health::worse);
  }

  public boolean isInMaintenance() {
    return view.isDrained();
  }
}

package dev.muster.protocol.consul.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.core.Stat;
import dev.muster.discovery.Health;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Selection;
import dev.muster.selector.Selector;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An instance in Consul's terms. One from another protocol is on a node named after its address.
 */
public final class ServiceEntry {
  private static final Selection ALL =
      new Selection(null, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "");

  private final ServiceView service;
  private final InstanceView view;
  private final Instance instance;
  private final Extras extras;
  private final String node;
  private final String id;

  public ServiceEntry(ServiceView service, InstanceView view) {
    this.service = service;
    this.view = view;
    this.instance = view.instance();
    this.extras = new Extras(instance.metadata());
    this.node = extras.text(Extras.Key.NODE, instance.address());
    this.id =
        extras.has(Extras.Key.NODE)
            ? extras.text(Extras.Key.ID, view.id().substring(view.id().indexOf(':') + 1))
            : view.id();
  }

  /** Returns a service's instances by node and ID, with weight rules applied. */
  public static Stream<ServiceEntry> all(ServiceView service) {
    return service
        .select(ALL)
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
    String prefix = InstanceIds.prefix(node);
    String wanted = serviceId == null ? null : InstanceIds.of(node, serviceId);
    Function<ServiceView, Stream<InstanceView>> candidates =
        service ->
            service.withIdPrefix(prefix).filter(view -> wanted == null || view.id().equals(wanted));
    return namespace
        .services(service -> candidates.apply(service).findAny().isPresent())
        .flatMap(service -> candidates.apply(service).map(view -> new ServiceEntry(service, view)))
        .filter(entry -> entry.extras.has(Extras.Key.NODE));
  }

  public InstanceKey key() {
    return new InstanceKey(service.namespace(), service.name(), view.id());
  }

  public String name() {
    return service.name();
  }

  public String id() {
    return id;
  }

  public String node() {
    return node;
  }

  public InstanceStatus status() {
    return view.status();
  }

  String nodeAddress() {
    return extras.text(Extras.Key.NODE_ADDRESS, node);
  }

  Map<String, String> nodeMeta() {
    Map<String, String> meta = new TreeMap<>();
    extras.json(Extras.Key.NODE_META).forEachEntry((name, value) -> meta.put(name, value.asText()));
    return meta;
  }

  boolean hasAgent() {
    return !extras.has(Extras.Key.NODE_ADDRESS);
  }

  String address() {
    return extras.has(Extras.Key.NO_ADDRESS) ? "" : instance.address();
  }

  int port() {
    return extras.has(Extras.Key.NO_PORT) ? 0 : instance.port();
  }

  int weight() {
    return instance.weight();
  }

  Extras extras() {
    return extras;
  }

  Stat stat() {
    return view.stat();
  }

  public List<String> tags() {
    JsonNode stored = extras.json(Extras.Key.TAGS);
    return stored.isEmpty()
        ? List.copyOf(instance.tags())
        : stored.valueStream().map(JsonNode::asText).toList();
  }

  /** Returns the user's metadata, and the fields that Consul clients conventionally find there. */
  Map<String, String> meta() {
    Map<String, String> meta = new TreeMap<>(instance.metadata());
    meta.keySet().removeIf(name -> name.startsWith(Extras.PREFIX));
    meta.computeIfAbsent("zone", name -> instance.zone());
    meta.computeIfAbsent("region", name -> instance.region());
    meta.computeIfAbsent("version", name -> instance.version());
    if (instance.ports().stream()
        .anyMatch(
            port ->
                port.number() == instance.port()
                    && (port.name().equals("https") || "https".equals(port.protocol())))) {
      meta.putIfAbsent("secure", "true");
    }
    return meta;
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
    return checks;
  }

  public List<HealthCheck> serviceChecks() {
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
    if (weight() == 0) {
      checks.add(HealthCheck.zeroWeight(id));
    }
    checks.sort(Comparator.comparing(HealthCheck::id));
    return checks;
  }

  public Optional<HealthCheck> check(String checkId) {
    return serviceChecks().stream().filter(check -> check.id().equals(checkId)).findFirst();
  }

  /** Returns the worst status of the node's and the service's checks. */
  public Health health() {
    return Stream.concat(nodeChecks().stream(), serviceChecks().stream())
        .map(HealthCheck::status)
        .reduce(Health.PASSING, Health::or);
  }

  public boolean isInMaintenance() {
    return view.isDrained();
  }
}

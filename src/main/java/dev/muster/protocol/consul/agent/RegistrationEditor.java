package dev.muster.protocol.consul.agent;

import static dev.muster.compat.consul.GoFields.or;

import dev.muster.compat.consul.agent.CheckDefinition;
import dev.muster.compat.consul.agent.CheckLabel;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.NodeRecords;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.MusterException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Edits a registration in Consul's terms. A TTL check is the instance's lease, and an instance
 * without one is persistent.
 */
final class RegistrationEditor {
  private final String service;
  private final String serviceId;
  private final Set<String> storedTtlChecks;
  private final SortedMap<String, CheckLabel> labels = new TreeMap<>();

  // Both are keyed by the check's component name in InstanceStatus.
  private final SortedMap<String, CheckSpec> specs = new TreeMap<>();
  private final Map<String, Long> removeAfterMillis = new HashMap<>();

  private Instance instance;
  private Extras extras;
  private String host;
  private Presence presence;
  private String nodeStamp = "";
  private Health initialTtlStatus = Health.CRITICAL;

  /** Creates an editor for an existing registration. */
  RegistrationEditor(String service, String serviceId, Registration current) {
    this.service = ForeignNames.unescape(service);
    this.serviceId = serviceId;
    this.instance = current.instance();
    this.extras = new Extras(instance.metadata());
    this.presence = current.presence();
    AgentOptions agent = current.agent();
    this.host = agent == null ? instance.address() : agent.host();
    if (agent != null) {
      removeAfterMillis.putAll(agent.removeAfterMillis());
    }
    current.checks().forEach(spec -> specs.put(InstanceStatus.CHECK + spec.id(), spec));
    CheckLabel.read(extras, defaultLabels()).forEach(label -> labels.put(label.id(), label));
    storedTtlChecks =
        labels.values().stream()
            .filter(CheckLabel::hasTtl)
            .map(CheckLabel::id)
            .collect(Collectors.toSet());
  }

  Extras extras() {
    return extras;
  }

  /** Replaces the service's definition, and keeps its checks and maintenance mode. */
  void replaceDefinition(Instance definition, String nodeAddress) {
    String maintenance = extras.text(Extras.Key.MAINTENANCE, "");
    instance = definition;
    host = nodeAddress;
    extras = new Extras(definition.metadata());
    extras.put(Extras.Key.MAINTENANCE, maintenance);
  }

  void setNodeStamp(String stamp) {
    nodeStamp = stamp;
  }

  void setNodeAddress(String address) {
    host = address;
    extras.put(Extras.Key.NODE_ADDRESS, address);
  }

  /**
   * Returns whether the instance can store a check. An instance has a single reported status, which
   * belongs either to one TTL check or to its catalog checks. One check must not inherit that
   * status from another.
   */
  boolean canStoreCheck(String id, CheckDefinition check, boolean catalog) {
    Stream<CheckLabel> others = labels.values().stream().filter(label -> !label.id().equals(id));
    if (catalog) {
      return others.noneMatch(CheckLabel::hasTtl);
    }
    return check.ttlMillis() == 0
        || (storedTtlChecks.stream().allMatch(id::equals)
            && others.noneMatch(label -> label.hasTtl() || label.component().isEmpty()));
  }

  /**
   * Prepares for a check that is stored in its own record, but can still deregister this instance.
   */
  void prepareStandaloneCheck(String id, CheckDefinition check, boolean catalog) {
    removeCheck(id);
    if (!catalog) {
      check.requireSupported();
      if (check.deregisterMillis() > 0) {
        removeAfterMillis.put(NodeRecords.component(id), check.deregisterMillis());
      }
    }
  }

  /** Adds or replaces a check that Muster runs. It must {@linkplain #canStoreCheck fit}. */
  void putCheck(String id, CheckDefinition check) {
    check.requireSupported();
    removeCheck(id);
    String component;
    if (check.ttlMillis() > 0) {
      component = InstanceStatus.HEARTBEAT;
      setLease(check);
    } else {
      CheckSpec spec = check.toSpec("consul-" + InstanceIds.hash(id), instance.address());
      component = InstanceStatus.CHECK + spec.id();
      specs.put(component, spec);
    }
    if (check.deregisterMillis() > 0 && !service.equals(AgentOptions.NODES_SERVICE)) {
      removeAfterMillis.put(component, check.deregisterMillis());
    }
    labels.put(
        id,
        new CheckLabel(
            id,
            or(check.name(), CheckLabel.defaultName(ownerName())),
            check.notesWithWarnings(),
            component,
            "",
            ""));
  }

  private void setLease(CheckDefinition check) {
    long graceMillis =
        check.deregisterMillis() == 0
            ? DiscoveryLimits.GRACE_MILLIS_MAX
            : Math.min(check.deregisterMillis(), DiscoveryLimits.GRACE_MILLIS_MAX);
    presence =
        new Presence.Lease(
            Math.max(check.ttlMillis(), DiscoveryLimits.TTL_MILLIS_MIN), graceMillis);
    initialTtlStatus = check.initialStatus();
  }

  /** Adds or replaces a check whose status changes only when it is registered again. */
  void putCatalogCheck(String id, CheckDefinition check) {
    removeCheck(id);
    labels.put(
        id,
        new CheckLabel(
            id,
            or(check.name(), ""),
            or(check.notes(), ""),
            "",
            check.initialStatus().text(),
            or(check.output(), "")));
  }

  void removeCheck(String id) {
    removeAfterMillis.remove(NodeRecords.component(id));
    removeChecks(label -> label.id().equals(id));
  }

  void removeChecks(Predicate<CheckLabel> filter) {
    for (CheckLabel label : labels.values().stream().filter(filter).toList()) {
      labels.remove(label.id());
      specs.remove(label.component());
      removeAfterMillis.remove(label.component());
      if (label.hasTtl()) {
        presence = new Presence.Persistent();
      }
    }
  }

  Registration build() {
    if (isLeased() && labels.values().stream().anyMatch(label -> label.component().isEmpty())) {
      throw MusterException.invalidField(
          "TTL", "cannot be combined with checks registered through the catalog");
    }
    Health reported =
        isLeased()
            ? initialTtlStatus
            : labels.values().stream()
                .map(CheckLabel::catalogHealth)
                .reduce(Health.PASSING, Health::worse);
    extras.putJson(Extras.Key.CHECKS, List.copyOf(labels.values()), defaultLabels());
    return new Registration(
        new Instance(
            extras.has(Extras.Key.NO_ADDRESS) ? host : instance.address(),
            extras.has(Extras.Key.NO_PORT) ? 0 : instance.port(),
            instance.ports(),
            instance.weight(),
            instance.zone(),
            instance.region(),
            instance.version(),
            instance.tags(),
            extras.metadata()),
        List.copyOf(specs.values()),
        presence,
        new AgentOptions(host, reported, removeAfterMillis, nodeStamp));
  }

  private String ownerName() {
    return extras.has(Extras.Key.OWNER)
        ? ForeignNames.unescape(extras.text(Extras.Key.OWNER, "").split("/", 2)[0])
        : service;
  }

  private boolean isLeased() {
    return presence instanceof Presence.Lease;
  }

  private List<CheckLabel> defaultLabels() {
    return CheckLabel.defaults(
        service, serviceId, isLeased(), specs.values().stream().map(CheckSpec::id).toList());
  }
}

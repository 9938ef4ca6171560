package dev.muster.protocol.consul.agent;

import static dev.muster.protocol.consul.agent.Fields.or;

import dev.muster.discovery.AgentOptions;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Health;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Presence;
import dev.muster.discovery.Registration;
import dev.muster.discovery.check.CheckSpec;
import dev.muster.protocol.consul.catalog.CheckLabel;
import dev.muster.protocol.consul.catalog.Extras;
import dev.muster.protocol.consul.catalog.InstanceIds;
import dev.muster.service.ServiceException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Edits a registration in Consul's terms. A TTL check is the instance's lease, and an instance
 * without one is persistent.
 */
final class RegistrationEditor {
  private final String service;
  private final String serviceId;
  private final SortedMap<String, CheckLabel> labels = new TreeMap<>();

  // By status component
  private final SortedMap<String, CheckSpec> specs = new TreeMap<>();
  private final Map<String, Long> removeAfterMillis = new HashMap<>();

  private Instance instance;
  private Extras extras;
  private String host;
  private Presence presence;
  private Health initialTtlStatus = Health.CRITICAL;

  RegistrationEditor(String service, String serviceId, Registration current) {
    this.service = service;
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
  }

  Extras extras() {
    return extras;
  }

  /** Replaces the service's definition. Its checks and its maintenance stay. */
  void define(Instance definition, String nodeAddress) {
    String maintenance = extras.text(Extras.Key.MAINTENANCE, "");
    instance = definition;
    host = nodeAddress;
    extras = new Extras(definition.metadata());
    extras.put(Extras.Key.MAINTENANCE, maintenance);
  }

  /** Adds or replaces a check that Muster runs. */
  void putCheck(String id, CheckDefinition check) {
    check.requireSupported();
    removeCheck(id);
    String component;
    if (check.ttlMillis() > 0) {
      component = InstanceStatus.HEARTBEAT;
      lease(check);
    } else {
      CheckSpec spec = check.toSpec("consul-" + InstanceIds.hash(id), instance.address());
      component = InstanceStatus.CHECK + spec.id();
      specs.put(component, spec);
    }
    if (check.deregisterMillis() > 0) {
      removeAfterMillis.put(component, check.deregisterMillis());
    }
    labels.put(
        id,
        new CheckLabel(
            id,
            or(check.name(), CheckLabel.defaultName(service)),
            or(check.notes(), ""),
            component,
            "",
            ""));
  }

  private void lease(CheckDefinition check) {
    if (isLeased()) {
      throw ServiceException.invalidField("TTL", "is supported in only one check of a service");
    }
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
  void putCatalogCheck(CheckDefinition check) {
    String id = Fields.required("CheckID", check.idOr(or(check.name(), "")));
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
    removeChecks(label -> label.id().equals(id));
  }

  void removeChecks(Predicate<CheckLabel> test) {
    for (CheckLabel label : labels.values().stream().filter(test).toList()) {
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
      throw ServiceException.invalidField(
          "TTL", "cannot be combined with checks registered through the catalog");
    }
    Health reported =
        isLeased()
            ? initialTtlStatus
            : labels.values().stream()
                .map(CheckLabel::catalogHealth)
                .reduce(Health.PASSING, Health::or);
    extras.putJson(Extras.Key.CHECKS, List.copyOf(labels.values()), defaultLabels());
    return new Registration(
        new Instance(
            instance.address(),
            instance.port(),
            instance.ports(),
            instance.weight(),
            instance.zone(),
            instance.region(),
            instance.version(),
            instance.tags(),
            extras.metadata()),
        List.copyOf(specs.values()),
        presence,
        new AgentOptions(host, reported, removeAfterMillis));
  }

  private boolean isLeased() {
    return presence instanceof Presence.Lease;
  }

  private List<CheckLabel> defaultLabels() {
    return CheckLabel.defaults(
        service, serviceId, isLeased(), specs.values().stream().map(CheckSpec::id).toList());
  }
}

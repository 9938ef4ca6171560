package dev.muster.compat.consul.agent;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import java.util.Map;

/** The current state of a check, as Consul reports it. */
public record HealthCheck(
    String id, String name, String type, Health status, String notes, String output) {

  public static final String SERVICE_MAINTENANCE = "_service_maintenance:";
  public static final String MAINTENANCE_TYPE = "maintenance";

  /** There is no gossip between hosts, but clients expect every agent to have this check. */
  public static final HealthCheck SERF =
      new HealthCheck(
          "serfHealth", "Serf Health Status", "", Health.PASSING, "", "Agent alive and reachable");

  /** Returns whether the check is passing both before and after a report. */
  public boolean staysPassing(Health reported) {
    return status == Health.PASSING && reported == Health.PASSING;
  }

  public static HealthCheck nodeMaintenance(String reason) {
    return new HealthCheck(
        "_node_maintenance",
        "Node Maintenance Mode",
        MAINTENANCE_TYPE,
        Health.CRITICAL,
        reason,
        "");
  }

  static HealthCheck serviceMaintenance(String serviceId, String reason) {
    return new HealthCheck(
        SERVICE_MAINTENANCE + serviceId,
        "Service Maintenance Mode",
        MAINTENANCE_TYPE,
        Health.CRITICAL,
        reason,
        "");
  }

  /** Most clients ignore weights, so only a failing check keeps their traffic away. */
  static HealthCheck zeroWeight(String serviceId) {
    return new HealthCheck(
        "_service_weight:" + serviceId,
        "Service Weight",
        "",
        Health.CRITICAL,
        "",
        "The instance has weight 0");
  }

  static HealthCheck of(CheckLabel label, InstanceStatus status, Map<String, String> activeTypes) {
    String component = label.component();
    if (component.isEmpty()) {
      return of(label, "", label.catalogHealth(), label.output());
    }
    String type =
        label.hasTtl()
            ? "ttl"
            : activeTypes.getOrDefault(component.replace(InstanceStatus.CHECK, ""), "");
    if (label.hasTtl() && status.isLeaseExpired()) {
      return status.protectedBy() == null
          ? of(label, type, Health.CRITICAL, "TTL expired")
          : of(
              label,
              type,
              status.health(component),
              "TTL expired, but mass-failure protection is active");
    }
    InstanceStatus.Component result = status.components().get(component);
    return of(
        label,
        type,
        status.health(component),
        result == null || result.output().equals(InstanceStatus.NOT_CHECKED)
            ? ""
            : result.output());
  }

  private static HealthCheck of(CheckLabel label, String type, Health status, String output) {
    return new HealthCheck(label.id(), label.name(), type, status, label.notes(), output);
  }
}

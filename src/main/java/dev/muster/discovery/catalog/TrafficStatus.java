package dev.muster.discovery.catalog;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.NacosMetadata;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Says whether an instance gets traffic, and if not, why. This is the only place that decides it.
 * Lists, adapters, counts, problems, webhooks and mass-failure protection all read the result.
 *
 * <p>A protocol that shows some reason in a field of its own, as Nacos shows the weight, asks for
 * the result {@linkplain #ignoring without that reason}.
 *
 * @param reasons every reason why the instance is out, the most important first
 * @param otherwise the result if there is no such reason
 */
public record TrafficStatus(Set<Reason> reasons, Result otherwise) {
  @Schema(name = "TrafficResult")
  public enum Result {
    SERVING,
    /** The instance gets traffic from the readers that accept a warning. */
    WARNING,
    /** The instance has fallen silent, and gets traffic because of mass-failure protection. */
    KEPT,
    OUT;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Schema(name = "TrafficReason")
  public enum Reason {
    MAINTENANCE,
    DRAINED,
    /** It is disabled through Nacos's API. */
    OFFLINE,
    CRITICAL,
    /** It is marked as unhealthy through Nacos's API. */
    UNHEALTHY,
    /** Its weight after the service's rules is 0, which is always so with a flag of Nacos. */
    WEIGHT;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the status of an instance of the service that has these settings. */
  public static TrafficStatus of(ServiceSettings settings, String id, Node node) {
    Health health = InstanceStatus.health(node);
    boolean isProtected = InstanceStatus.isProtected(node);
    Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    addIf(reasons, Reason.MAINTENANCE, InstanceStatus.isInMaintenance(node));
    addIf(reasons, Reason.DRAINED, InstanceStatus.isDraining(node));
    addIf(reasons, Reason.CRITICAL, health == Health.CRITICAL && !isProtected);
    // Scans of the whole catalog would take seconds to decode every instance.
    if (!settings.weights().isEmpty() || StoredInstance.mayLimitItsTraffic(node)) {
      Instance instance = StoredInstance.of(node).instance();
      addIf(reasons, Reason.OFFLINE, !NacosMetadata.isEnabled(instance));
      addIf(reasons, Reason.UNHEALTHY, !NacosMetadata.isHealthy(instance));
      addIf(reasons, Reason.WEIGHT, settings.weight(id, instance) == 0);
    }
    return new TrafficStatus(
        Collections.unmodifiableSet(reasons),
        isProtected ? Result.KEPT : health == Health.PASSING ? Result.SERVING : Result.WARNING);
  }

  /** Returns the status of an instance, or null if it is not registered. */
  public static @Nullable TrafficStatus find(State state, InstanceKey key) {
    Node service = state.tree().find(key.servicePath());
    Node node = service == null ? null : service.child(key.id());
    return node == null ? null : of(ServiceSettings.of(service), key.id(), node);
  }

  private static void addIf(Set<Reason> reasons, Reason reason, boolean applies) {
    if (applies) {
      reasons.add(reason);
    }
  }

  public Result result() {
    return isOut() ? Result.OUT : otherwise;
  }

  /** Returns the most important reason why the instance is out, or null if it is not. */
  public @Nullable Reason reason() {
    return isOut() ? reasons.iterator().next() : null;
  }

  /** Returns whether the instance gets no traffic. It then never counts as capacity. */
  public boolean isOut() {
    return !reasons.isEmpty();
  }

  public boolean isServing() {
    return result() == Result.SERVING;
  }

  public boolean has(Reason reason) {
    return reasons.contains(reason);
  }

  /** Returns whether the instance is draining, or its host is in maintenance. */
  public boolean isDrained() {
    return has(Reason.DRAINED) || has(Reason.MAINTENANCE);
  }

  /** Returns whether somebody has taken the instance out, so that its health does not matter. */
  public boolean isWithdrawn() {
    return isDrained() || has(Reason.OFFLINE);
  }

  /** Returns whether the instance's health keeps it from serving, or would if it had a weight. */
  public boolean isUnhealthy() {
    return !isWithdrawn() && !ignoring(Reason.WEIGHT).isServing();
  }

  /** Returns the status that the instance would have without one reason. */
  public TrafficStatus ignoring(Reason ignored) {
    if (!has(ignored)) {
      return this;
    }
    Set<Reason> others = EnumSet.copyOf(reasons);
    others.remove(ignored);
    return new TrafficStatus(Collections.unmodifiableSet(others), otherwise);
  }
}

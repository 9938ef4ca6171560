package dev.muster.service.discovery;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.discovery.catalog.ServiceSettings.SettingsSummary;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceHealth;
import dev.muster.discovery.history.ServiceHealth.ServiceStatus;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.protection.Protection;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A service with its instance counts. All but {@code remote} count only this region. */
public record ServiceSummary(
    String name,
    @Nullable String owner,
    @Nullable String description,
    ServiceStatus status,
    long instances,
    long serving,
    long passing,
    @Schema(
            description =
                "The number of instances that pass only because of mass-failure protection")
        @Nullable Long kept,
    @Schema(description = "The number of instances that are drained or in maintenance")
        @Nullable Long drained,
    @Schema(description = "The number of instances in maintenance, which `drained` includes")
        @Nullable Long maintenance,
    @Schema(
            description =
                "The number of instances that warn, fail or are kept, and that nobody has taken out")
        @Nullable Long unhealthy,
    @Schema(description = "The number of instances in other regions, which no other count includes")
        @Nullable Long remote,
    @Nullable Long missing,
    @JsonProperty("protected") @Nullable Protection protection,
    @Nullable Boolean degraded,
    @Nullable Long lostMillis,
    long revision) {
  /** Describes the service at a path, which has no node if it is listed only because it is lost. */
  public static ServiceSummary of(State state, Path path) {
    Node service = state.tree().find(path);
    var settings = service == null ? new SettingsSummary("", "") : SettingsSummary.of(service);
    var health = ServiceHealth.of(state, path);
    TrafficCounts counts = health.counts();
    return new ServiceSummary(
        path.name(),
        settings.owner().isEmpty() ? null : settings.owner(),
        settings.description().isEmpty() ? null : settings.description(),
        health.status(),
        counts.instances(),
        counts.serving(),
        counts.passing(),
        unlessZero(counts.kept()),
        unlessZero(counts.drained()),
        unlessZero(counts.maintenance()),
        unlessZero(counts.unhealthy()),
        service == null ? null : unlessZero(InstanceKey.count(service) - counts.instances()),
        unlessZero(health.missing()),
        service == null ? null : Protection.of(service),
        health.isDegraded() ? true : null,
        health.lostMillis(),
        service == null ? 0 : service.stat().subtreeRevision());
  }

  /** Instances that were taken out on purpose count as failures only if the service is down. */
  static boolean isFailing(State state, Path path) {
    Node service = state.tree().find(path);
    var health = ServiceHealth.of(state, path);
    return (health.status() != ServiceStatus.UP && health.status() != ServiceStatus.EMPTY)
        || health.counts().unhealthy() > 0
        || (service != null && Protection.stored(service) != null);
  }

  private static @Nullable Long unlessZero(long count) {
    return count == 0 ? null : count;
  }
}

package dev.muster.service.discovery;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.discovery.catalog.ServiceSettings.SettingsSummary;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceRecord;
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
    long instances,
    long serving,
    long passing,
    @Schema(
            description =
                "The number of instances that pass only because of mass-failure protection")
        @Nullable Long kept,
    @Schema(description = "The number of instances that are drained or in maintenance")
        @Nullable Long drained,
    @Schema(
            description =
                "The number of instances that warn, fail or are kept, and that nobody has taken out")
        @Nullable Long unhealthy,
    @Schema(description = "The number of instances in other regions, which no other count includes")
        @Nullable Long remote,
    @JsonProperty("protected") @Nullable Protection protection,
    @Nullable Boolean degraded,
    @Nullable Long lostMillis,
    long revision) {
  /** Describes the service at a path, which has no node if it is listed only because it is lost. */
  public static ServiceSummary of(State state, Path path) {
    Node service = state.tree().find(path);
    var settings = service == null ? new SettingsSummary("", "") : SettingsSummary.of(service);
    TrafficCounts counts = TrafficCounts.of(service);
    var condition = ServiceRecord.conditionOf(state, path);
    return new ServiceSummary(
        path.name(),
        settings.owner().isEmpty() ? null : settings.owner(),
        settings.description().isEmpty() ? null : settings.description(),
        counts.instances(),
        counts.serving(),
        counts.passing(),
        unlessZero(counts.kept()),
        unlessZero(counts.drained()),
        unlessZero(counts.unhealthy()),
        service == null ? null : unlessZero(InstanceKey.count(service) - counts.instances()),
        service == null ? null : Protection.of(service),
        condition.degraded() == null ? null : true,
        counts.instances() == 0 ? condition.lostMillis() : null,
        service == null ? 0 : service.stat().subtreeRevision());
  }

  /** Instances that were taken out on purpose count as failures only if the service is down. */
  static boolean isFailing(State state, Path path) {
    Node service = state.tree().find(path);
    TrafficCounts counts = TrafficCounts.of(service);
    var condition = ServiceRecord.conditionOf(state, path);
    return counts.unhealthy() > 0
        || (counts.isDown() && (counts.instances() > 0 || condition.lostMillis() != null))
        || condition.degraded() != null
        || (service != null && Protection.stored(service) != null);
  }

  private static @Nullable Long unlessZero(long count) {
    return count == 0 ? null : count;
  }
}

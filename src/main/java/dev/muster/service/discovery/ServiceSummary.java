package dev.muster.service.discovery;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.Protection;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.Node;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A service with its instance counts. All but {@code remote} count only this region. */
public record ServiceSummary(
    String name,
    @Nullable String owner,
    @Nullable String description,
    long instances,
    long passing,
    @Schema(
            description =
                "The number of instances that pass only because of mass-failure protection")
        @Nullable Long kept,
    @Schema(description = "The number of instances that are drained or in maintenance")
        @Nullable Long drained,
    @Schema(description = "The number of instances in other regions, which no other count includes")
        @Nullable Long remote,
    @JsonProperty("protected") @Nullable Protection protection,
    long revision) {
  /** Keyed by node identity, so that only changed services are counted again. */
  private static final Cache<Node, HealthCounts> COUNTS =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(RequestLimits.COUNTED_SERVICES_MAX)
          .build();

  private record HealthCounts(long own, long passing, long kept, long drained) {}

  public static ServiceSummary of(String name, Node service) {
    var settings = ServiceSettings.SettingsSummary.of(service);
    HealthCounts counts = COUNTS.get(service, ServiceSummary::count);
    long remote = InstanceKey.count(service) - counts.own;
    return new ServiceSummary(
        name,
        settings.owner().isEmpty() ? null : settings.owner(),
        settings.description().isEmpty() ? null : settings.description(),
        counts.own,
        counts.passing,
        counts.kept == 0 ? null : counts.kept,
        counts.drained == 0 ? null : counts.drained,
        remote == 0 ? null : remote,
        Protection.of(service),
        service.stat().subtreeRevision());
  }

  /** Drained instances count as failures only if no instance is left in traffic. */
  static boolean isFailing(Node service) {
    HealthCounts counts = COUNTS.get(service, ServiceSummary::count);
    return counts.passing - counts.kept + counts.drained < counts.own
        || (counts.passing == 0 && counts.drained > 0)
        || Protection.stored(service) != null;
  }

  private static HealthCounts count(Node service) {
    int passing = 0;
    int kept = 0;
    int drained = 0;
    var own = Failover.OWN.instances(service).values();
    for (Node instance : own) {
      if (InstanceStatus.isDrained(instance)) {
        drained++;
      } else if (InstanceStatus.receivesTraffic(instance, Health.PASSING)) {
        passing++;
        kept += InstanceStatus.isProtected(instance) ? 1 : 0;
      }
    }
    return new HealthCounts(own.size(), passing, kept, drained);
  }
}

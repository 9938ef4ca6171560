package dev.muster.service.discovery;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.Health;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Protection;
import dev.muster.discovery.ServiceSettings;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.Node;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A service with its instance counts. */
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
    @JsonProperty("protected") @Nullable Protection protection,
    long revision) {
  /** By node identity, so only services that have changed are counted again. */
  private static final Cache<Node, Tally> TALLIES =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(RequestLimits.COUNTED_SERVICES_MAX)
          .build();

  private record Tally(long passing, long kept, long drained) {}

  static ServiceSummary of(String name, Node service) {
    var settings = ServiceSettings.Summary.of(service);
    Tally tally = TALLIES.get(service, ServiceSummary::count);
    return new ServiceSummary(
        name,
        settings.owner().isEmpty() ? null : settings.owner(),
        settings.description().isEmpty() ? null : settings.description(),
        InstanceKey.count(service),
        tally.passing,
        tally.kept == 0 ? null : tally.kept,
        tally.drained == 0 ? null : tally.drained,
        Protection.of(service),
        service.stat().subtreeRevision());
  }

  /** Drained instances count as failures only if no instance is left in traffic. */
  static boolean isFailing(Node service) {
    Tally tally = TALLIES.get(service, ServiceSummary::count);
    return tally.passing - tally.kept + tally.drained < InstanceKey.count(service)
        || (tally.passing == 0 && tally.drained > 0)
        || Protection.stored(service) != null;
  }

  private static Tally count(Node service) {
    int passing = 0;
    int kept = 0;
    int drained = 0;
    for (Node instance : InstanceKey.instances(service).values()) {
      if (InstanceStatus.isOut(instance)) {
        drained++;
      } else if (InstanceStatus.isServed(instance, Health.PASSING)) {
        passing++;
        kept += InstanceStatus.isKept(instance) ? 1 : 0;
      }
    }
    return new Tally(passing, kept, drained);
  }
}

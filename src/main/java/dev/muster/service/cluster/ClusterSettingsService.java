package dev.muster.service.cluster;

import dev.muster.access.AccessLimits;
import dev.muster.access.ratelimit.ClusterSettings;
import dev.muster.access.ratelimit.RequestRate;
import dev.muster.audit.AuditedOperation;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Reads and changes the storage quota and the rate limits. */
@Singleton
public class ClusterSettingsService {
  private static final String RATE_MAX = "" + AccessLimits.REQUESTS_PER_SECOND_MAX;

  private final ClusterSettings settings;
  private final ReplicatedStore store;
  private final BlockingQueries queries;

  ClusterSettingsService(ClusterSettings settings, ReplicatedStore store, BlockingQueries queries) {
    this.settings = settings;
    this.store = store;
    this.queries = queries;
  }

  /** Each node's rate limits. An update keeps the ones that are null. */
  public record RequestsPerSecond(
      @Schema(minimum = "1", maximum = RATE_MAX) @Nullable Long identityReads,
      @Schema(minimum = "1", maximum = RATE_MAX) @Nullable Long identityWrites,
      @Schema(minimum = "1", maximum = RATE_MAX) @Nullable Long namespaceReads,
      @Schema(minimum = "1", maximum = RATE_MAX) @Nullable Long namespaceWrites) {
    public Map<RequestRate, Long> toMap() {
      Map<RequestRate, Long> limits = new EnumMap<>(RequestRate.class);
      limits.put(RequestRate.IDENTITY_READS, identityReads);
      limits.put(RequestRate.IDENTITY_WRITES, identityWrites);
      limits.put(RequestRate.NAMESPACE_READS, namespaceReads);
      limits.put(RequestRate.NAMESPACE_WRITES, namespaceWrites);
      limits.values().removeIf(Objects::isNull);
      return limits;
    }
  }

  public record ClusterSettingsInfo(
      long dataBudgetBytes,
      RequestsPerSecond requestsPerSecond,
      List<String> features,
      @Schema(description = "The revision that last changed the settings, or 0") long revision) {}

  public Uni<Versioned<ClusterSettingsInfo>> get(Call call, ReadOptions options) {
    return call.perform(Action.READ, ClusterService.CLUSTER)
        .run(() -> queries.state(call, options).map(ClusterSettingsService::describe));
  }

  public Uni<Versioned<ClusterSettingsInfo>> update(
      Call call, ClusterSettings.Update update, Precondition precondition) {
    return call.perform(Action.SETTINGS_PUT, ClusterService.CLUSTER)
        .submit(
            () -> settings.put(update, precondition, recordAuditDetails(call, update)),
            revision -> describe(store.local()));
  }

  private static AuditedOperation recordAuditDetails(Call call, ClusterSettings.Update update) {
    Map<String, String> details = new TreeMap<>();
    if (update.dataBudgetBytes() != null) {
      details.put("dataBudgetBytes", update.dataBudgetBytes().toString());
    }
    update.perSecond().forEach((rate, limit) -> details.put(rate.text(), limit.toString()));
    return call.recordAuditDetails(Action.SETTINGS_PUT, "cluster/settings", details);
  }

  private static Versioned<ClusterSettingsInfo> describe(State state) {
    var info =
        new ClusterSettingsInfo(
            state.settings().dataBudgetBytes(),
            new RequestsPerSecond(
                ClusterSettings.perSecond(state, RequestRate.IDENTITY_READS),
                ClusterSettings.perSecond(state, RequestRate.IDENTITY_WRITES),
                ClusterSettings.perSecond(state, RequestRate.NAMESPACE_READS),
                ClusterSettings.perSecond(state, RequestRate.NAMESPACE_WRITES)),
            state.settings().features().stream()
                .map(feature -> feature.name().toLowerCase(Locale.ROOT))
                .toList(),
            ClusterSettings.revision(state));
    return Versioned.at(state.revision(), info).withVersion(info.revision());
  }
}

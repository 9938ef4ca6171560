package dev.muster.service.cluster;

import dev.muster.access.AccessLimits;
import dev.muster.access.ClusterSettings;
import dev.muster.access.Rate;
import dev.muster.audit.Act;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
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
    public Map<Rate, Long> toMap() {
      Map<Rate, Long> limits = new EnumMap<>(Rate.class);
      limits.put(Rate.IDENTITY_READS, identityReads);
      limits.put(Rate.IDENTITY_WRITES, identityWrites);
      limits.put(Rate.NAMESPACE_READS, namespaceReads);
      limits.put(Rate.NAMESPACE_WRITES, namespaceWrites);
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
      Call call, ClusterSettings.Wish update, Precondition precondition) {
    return call.perform(Action.SETTINGS_PUT, ClusterService.CLUSTER)
        .submit(
            () -> settings.put(update, precondition, act(call, update)),
            revision -> describe(store.local()));
  }

  private static Act act(Call call, ClusterSettings.Wish update) {
    Map<String, String> facts = new TreeMap<>();
    if (update.dataBudgetBytes() != null) {
      facts.put("dataBudgetBytes", update.dataBudgetBytes().toString());
    }
    update.perSecond().forEach((rate, limit) -> facts.put(rate.text(), limit.toString()));
    return call.act(Action.SETTINGS_PUT, "cluster/settings", facts);
  }

  private static Versioned<ClusterSettingsInfo> describe(State state) {
    var info =
        new ClusterSettingsInfo(
            state.settings().dataBudgetBytes(),
            new RequestsPerSecond(
                ClusterSettings.perSecond(state, Rate.IDENTITY_READS),
                ClusterSettings.perSecond(state, Rate.IDENTITY_WRITES),
                ClusterSettings.perSecond(state, Rate.NAMESPACE_READS),
                ClusterSettings.perSecond(state, Rate.NAMESPACE_WRITES)),
            state.settings().features().stream()
                .map(feature -> feature.name().toLowerCase(Locale.ROOT))
                .toList(),
            ClusterSettings.revision(state));
    return Versioned.at(state.revision(), info).withVersion(info.revision());
  }
}

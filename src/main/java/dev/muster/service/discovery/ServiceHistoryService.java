package dev.muster.service.discovery;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.history.HistoryEntry;
import dev.muster.discovery.history.HistoryWording;
import dev.muster.discovery.history.Outages;
import dev.muster.discovery.history.ServiceHealth;
import dev.muster.discovery.history.ServiceHealth.ServiceStatus;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads what has happened to a service, and dismisses its outage. */
@Singleton
public class ServiceHistoryService {
  private final ReplicatedStore store;
  private final BlockingQueries queries;

  ServiceHistoryService(ReplicatedStore store, BlockingQueries queries) {
    this.store = store;
    this.queries = queries;
  }

  public record ServiceHistory(
      String service,
      ServiceStatus status,
      int serving,
      int expected,
      boolean degraded,
      @Nullable Long lostMillis,
      boolean missing,
      List<ServiceRecord.ServiceSample> samples,
      List<ServiceEvent> events) {}

  public record ServiceEvent(
      long atMillis,
      long untilMillis,
      String type,
      @Nullable String cause,
      String summary,
      @Nullable String actor,
      int count,
      Map<String, String> instances,
      boolean complete) {
    static ServiceEvent of(HistoryEntry entry) {
      return new ServiceEvent(
          entry.atMillis(),
          entry.untilMillis(),
          entry.type(),
          entry.cause().isEmpty() ? null : entry.cause(),
          HistoryWording.summary(entry),
          entry.actor().isEmpty() ? null : entry.actor(),
          entry.count(),
          entry.instances(),
          entry.isComplete());
    }
  }

  public record OutageDismissed(String service, long revision) {}

  /**
   * Reads a service's history, which is empty for an unknown service.
   *
   * @param instance narrows the events to those that name this id or may include it; null for all
   */
  public Uni<Versioned<ServiceHistory>> get(
      Call call, ServiceKey key, @Nullable String instance, ReadOptions options) {
    if (instance != null) {
      DiscoveryLimits.checkName("instance", instance);
    }
    return call.perform(Action.READ, key.address())
        .run(() ->
            queries
                .state(call, options)
                .flatMap(state -> Workers.offload(() -> read(state, key, instance))));
  }

  public Uni<Versioned<OutageDismissed>> dismiss(Call call, ServiceKey key) {
    return call.perform(Action.OUTAGE_DELETE, key.address())
        .submit(
            () -> {
              NamespaceChecks.requireExists(store.local(), key.namespace());
              return Outages.dismiss(store, key.path(), call.actor());
            },
            revision -> Versioned.at(revision, new OutageDismissed(key.name(), revision)));
  }

  private Versioned<ServiceHistory> read(State state, ServiceKey key, @Nullable String instance) {
    NamespaceChecks.requireExists(state, key.namespace());
    var health = ServiceHealth.of(state, key.path());
    ServiceRecord record = ServiceRecord.of(state, key.path());
    var condition = ServiceRecord.conditionOf(state, key.path());
    List<ServiceEvent> events = new ArrayList<>();
    for (HistoryEntry entry : record.entries()) {
      if (instance == null || !entry.isComplete() || entry.instances().containsKey(instance)) {
        events.add(ServiceEvent.of(entry));
      }
    }
    Collections.reverse(events);
    return Versioned.at(
        state.revision(),
        new ServiceHistory(
            key.name(),
            health.status(),
            health.counts().serving(),
            health.expected(),
            health.isDegraded(),
            health.lostMillis(),
            condition.hasMissing(),
            record.samples(),
            events));
  }
}

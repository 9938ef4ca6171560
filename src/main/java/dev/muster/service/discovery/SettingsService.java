package dev.muster.service.discovery;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.instance.Actor;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the settings of services. An expected version of 0 requires that none exist.
 */
@Singleton
public class SettingsService {
  private final ServiceSettingsStore settingsStore;
  private final BlockingQueries queries;
  private final ReplicatedStore store;

  SettingsService(
      ServiceSettingsStore settingsStore, BlockingQueries queries, ReplicatedStore store) {
    this.store = store;
    this.settingsStore = settingsStore;
    this.queries = queries;
  }

  /** The settings after a write, with a warning if its weight rules leave no instance serving. */
  public record SettingsChanged(ServiceSettings settings, @Nullable List<String> warnings) {}

  public record ServiceReset(String name, long revision) {}

  /** Returns the settings, or the defaults at version 0 if the service only has instances. */
  public Uni<Versioned<ServiceSettings>> get(Call call, ServiceKey key, ReadOptions options) {
    Path path = key.path();
    StateQuery<ServiceSettings> query =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          Node service = state.tree().find(path);
          if (service == null) {
            return Observation.absent(() -> unknown(key));
          }
          Node stored = ServiceSettings.node(service);
          return Observation.of(
              stored == null ? Versioned.ABSENT : stored.stat().modifiedRevision(),
              () -> ServiceSettings.of(service));
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.poll(call, options, WatchPoint.subtree(path), query));
  }

  /**
   * Changes the settings.
   *
   * @param change receives the current settings or the defaults; may run several times
   */
  public Uni<Versioned<SettingsChanged>> put(
      Call call,
      ServiceKey key,
      UnaryOperator<ServiceSettings> change,
      @Nullable Long expectedVersion) {
    return call.perform(Action.SERVICE_PUT, key.address())
        .submit(
            () -> update(call, Action.SERVICE_PUT, key, expectedVersion, change),
            result -> changed(key, result).createdIf(result.created()));
  }

  /** Replaces the weight rules and keeps the other settings. */
  public Uni<Versioned<SettingsChanged>> putWeights(
      Call call, ServiceKey key, List<WeightRule> rules, @Nullable Long expectedVersion) {
    return call.perform(Action.WEIGHTS_PUT, key.address())
        .submit(
            () ->
                update(
                    call, Action.WEIGHTS_PUT, key, expectedVersion, old -> old.withWeights(rules)),
            result -> changed(key, result));
  }

  public Uni<Versioned<ServiceReset>> reset(
      Call call, ServiceKey key, @Nullable Long expectedVersion) {
    return call.perform(Action.SERVICE_DELETE, key.address())
        .submit(
            () -> {
              var before = ServiceSettings.of(store.local().tree().find(key.path()));
              auditWeights(call, Action.SERVICE_DELETE, key, before, ServiceSettings.DEFAULT);
              return fenced(call).reset(key.namespace(), key.name(), expectedVersion);
            },
            revision -> Versioned.at(revision, new ServiceReset(key.name(), revision)));
  }

  private CompletionStage<ServiceSettingsStore.SettingsWritten> update(
      Call call,
      Action action,
      ServiceKey key,
      @Nullable Long expectedVersion,
      UnaryOperator<ServiceSettings> change) {
    UnaryOperator<ServiceSettings> audited =
        before -> {
          ServiceSettings after = change.apply(before);
          auditWeights(call, action, key, before, after);
          return after;
        };
    return fenced(call).update(key.namespace(), key.name(), expectedVersion, audited);
  }

  /** Adds the old and the new weight rules to the audit record, if they differ. */
  private static void auditWeights(
      Call call, Action action, ServiceKey key, ServiceSettings before, ServiceSettings after) {
    call.recordAuditDetails(
        action,
        String.join("/", key.address().segments()),
        before.weights().equals(after.weights())
            ? Map.of()
            : Map.of(
                "weightsBefore", before.describeWeights(), "weights", after.describeWeights()));
  }

  private ServiceSettingsStore fenced(Call call) {
    return settingsStore.withStore(
        Actor.attributing(call.fenced(store, fenced -> fenced), call.actor()));
  }

  private Versioned<SettingsChanged> changed(
      ServiceKey key, ServiceSettingsStore.SettingsWritten result) {
    State state = store.local();
    boolean appliesRules =
        !result.settings().weights().isEmpty()
            && ServiceView.at(state, key.namespace(), key.name()).size() > 0;
    List<String> warnings = appliesRules ? DownWarning.of(state, key.path()) : null;
    return Versioned.at(result.revision(), new SettingsChanged(result.settings(), warnings))
        .withVersion(result.modifiedRevision());
  }

  private static MusterException unknown(ServiceKey key) {
    return new MusterException(
        ErrorCode.UNKNOWN_SERVICE,
        "Service '%s' of namespace '%s' has no instances or settings."
            .formatted(key.name(), key.namespace()));
  }
}

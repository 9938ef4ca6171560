package dev.muster.discovery.catalog;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes the settings of services. A service exists while it has settings or instances. Thread-safe
 * and non-blocking. Futures fail like those of {@link ReplicatedStore}, or with a {@link
 * MusterException}.
 */
public final class ServiceSettingsStore {
  private final ReplicatedStore store;

  public ServiceSettingsStore(ReplicatedStore store) {
    this.store = store;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public ServiceSettingsStore withStore(ReplicatedStore other) {
    return new ServiceSettingsStore(other);
  }

  /** The result of a write. It is {@code created} if the service had no settings before. */
  public record SettingsWritten(
      ServiceSettings settings, boolean created, long modifiedRevision, long revision) {}

  /**
   * Updates a service's settings.
   *
   * @param expectedRevision the expected modification revision; 0 requires that no settings exist,
   *     and null accepts any
   * @param change receives the current settings or the defaults; may run several times
   */
  public CompletableFuture<SettingsWritten> update(
      String namespace,
      String service,
      @Nullable Long expectedRevision,
      UnaryOperator<ServiceSettings> change) {
    Path path = InstanceKey.servicePath(namespace, service);
    return DiscoveryErrors.retryLoop(service)
        .run(() -> tryUpdate(namespace, path, expectedRevision, change));
  }

  /** Deletes a service's settings, and yields the resulting revision. */
  public CompletableFuture<Long> reset(
      String namespace, String service, @Nullable Long expectedRevision) {
    Path path = InstanceKey.servicePath(namespace, service);
    return DiscoveryErrors.retryLoop(service)
        .run(
            () -> tryReset(namespace, service, path.child(ServiceSettings.NODE), expectedRevision));
  }

  private CompletableFuture<Attempt<SettingsWritten>> tryUpdate(
      String namespace,
      Path service,
      @Nullable Long expectedRevision,
      UnaryOperator<ServiceSettings> change) {
    State state = store.local();
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    if (services == null || !NamespaceNodes.exists(state, namespace)) {
      return RetryLoop.retryIfFound(
          store,
          latest -> NamespaceNodes.exists(latest, namespace),
          DiscoveryErrors.unknownNamespace(namespace));
    }
    Node node = state.tree().find(service);
    Node before = ServiceSettings.node(node);
    Path path = service.child(ServiceSettings.NODE);
    if (hasOtherRevision(before, expectedRevision)) {
      return failIfStillConflicting(path, service.name(), expectedRevision);
    }
    if (node == null) {

      DiscoveryLimits.checkServiceLimit(services);
    }
    ServiceSettings updated = change.apply(ServiceSettings.of(node));
    Bytes data = updated.encode();
    boolean unchanged = before != null && before.data().equals(data);
    List<Change> changes =
        before == null
            ? List.of(
                new Change.Ensure(service, NodeLifetime.container()),
                Change.Create.persistent(path, data))
            : unchanged ? List.of() : List.of(new Change.SetData(path, data));
    List<Guard> guards =
        List.of(new Guard.Exists(NamespaceNodes.path(namespace)), Guard.asRead(path, before));
    return RetryLoop.commit(store, DiscoveryErrors.CONFLICTS, guards, changes)
        .thenApply(attempt ->
            attempt.map(revision ->
                new SettingsWritten(
                    updated, before == null, unchanged ? revision(before) : revision, revision)));
  }

  private CompletableFuture<Attempt<Long>> tryReset(
      String namespace, String service, Path path, @Nullable Long expectedRevision) {
    Node before = store.local().tree().find(path);
    if (before == null) {
      return RetryLoop.retryIfFound(
          store,
          latest -> latest.tree().find(path) != null,
          DiscoveryErrors.unknownService(namespace, service));
    }
    if (hasOtherRevision(before, expectedRevision)) {
      return failIfStillConflicting(path, service, expectedRevision);
    }
    return RetryLoop.commit(
        store,
        DiscoveryErrors.CONFLICTS,
        List.of(Guard.asRead(path, before)),
        List.of(new Change.Delete(path)));
  }

  private static boolean hasOtherRevision(@Nullable Node before, @Nullable Long expectedRevision) {
    return expectedRevision != null && expectedRevision != revision(before);
  }

  private static long revision(@Nullable Node node) {
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  private <T> CompletableFuture<Attempt<T>> failIfStillConflicting(
      Path path, String service, @Nullable Long expectedRevision) {
    return store
        .linearizable()
        .thenApply(latest -> {
          Node current = latest.tree().find(path);
          if (expectedRevision != null && hasOtherRevision(current, expectedRevision)) {
            throw DiscoveryErrors.conflict(
                "the configuration of service '" + service + "'",
                expectedRevision,
                revision(current));
          }
          return Attempt.retry();
        });
  }
}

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
        .runOnLatest(store, state -> tryUpdate(state, namespace, path, expectedRevision, change));
  }

  /** Deletes a service's settings, and yields the resulting revision. */
  public CompletableFuture<Long> reset(
      String namespace, String service, @Nullable Long expectedRevision) {
    Path path = InstanceKey.servicePath(namespace, service).child(ServiceSettings.NODE);
    return DiscoveryErrors.retryLoop(service)
        .runOnLatest(
            store,
            state -> {
              Node before = state.tree().find(path);
              if (before == null) {
                throw DiscoveryErrors.unknownService(namespace, service);
              }
              requireRevision(service, before, expectedRevision);
              List<Guard> guards = List.of(Guard.asRead(path, before));
              return RetryLoop.commit(
                  store, DiscoveryErrors.CONFLICTS, guards, List.of(new Change.Delete(path)));
            });
  }

  private CompletableFuture<Attempt<SettingsWritten>> tryUpdate(
      State state,
      String namespace,
      Path service,
      @Nullable Long expectedRevision,
      UnaryOperator<ServiceSettings> change) {

    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    if (services == null || !NamespaceNodes.exists(state, namespace)) {
      throw DiscoveryErrors.unknownNamespace(namespace);
    }
    Node node = state.tree().find(service);
    Node before = ServiceSettings.node(node);
    Path path = service.child(ServiceSettings.NODE);
    requireRevision(service.name(), before, expectedRevision);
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

  private static void requireRevision(
      String service, @Nullable Node settings, @Nullable Long expected) {
    if (expected != null && expected != revision(settings)) {
      throw DiscoveryErrors.conflict(
          "the configuration of service '" + service + "'", expected, revision(settings));
    }
  }

  private static long revision(@Nullable Node node) {
    return node == null ? 0 : node.stat().modifiedRevision();
  }
}

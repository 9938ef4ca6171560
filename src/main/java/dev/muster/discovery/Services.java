package dev.muster.discovery;

import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes the settings of services. A service exists while it has settings or instances. Thread-safe
 * and non-blocking. Futures fail like those of {@link ReplicatedStore}, or with a {@link
 * MusterException}.
 */
public final class Services {
  private final ReplicatedStore store;

  public Services(ReplicatedStore store) {
    this.store = store;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Services over(ReplicatedStore other) {
    return new Services(other);
  }

  /**
   * The result of a write.
   *
   * @param created whether the service had no settings before
   * @param modifiedRevision the revision that last changed the settings
   * @param revision the store's revision after the write
   */
  public record Written(
      ServiceSettings settings, boolean created, long modifiedRevision, long revision) {}

  /**
   * Updates a service's settings.
   *
   * @param demanded the expected modification revision; 0 requires that no settings exist, and null
   *     accepts any
   * @param change receives the current settings or the defaults; may run several times
   */
  public CompletableFuture<Written> change(
      String namespace,
      String service,
      @Nullable Long demanded,
      UnaryOperator<ServiceSettings> change) {
    Path path = InstanceKey.servicePath(namespace, service);
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryErrors.contention(service),
        () -> changeOnce(namespace, path, demanded, change));
  }

  /** Deletes a service's settings, and yields the resulting revision. */
  public CompletableFuture<Long> reset(String namespace, String service, @Nullable Long demanded) {
    Path path = InstanceKey.servicePath(namespace, service);
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryErrors.contention(service),
        () -> resetOnce(namespace, service, path.child(ServiceSettings.NODE), demanded));
  }

  private CompletableFuture<@Nullable Written> changeOnce(
      String namespace,
      Path service,
      @Nullable Long demanded,
      UnaryOperator<ServiceSettings> change) {
    State state = store.local();
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    if (services == null || !NamespaceNodes.exists(state, namespace)) {
      return RetryLoop.retryIfFound(
          store,
          fresh -> NamespaceNodes.exists(fresh, namespace),
          DiscoveryErrors.unknownNamespace(namespace));
    }
    Node node = state.tree().find(service);
    Node before = ServiceSettings.node(node);
    Path path = service.child(ServiceSettings.NODE);
    if (isOther(before, demanded)) {
      return conflictIfFresh(path, service.name(), demanded);
    }
    if (node == null) {
      InstanceLimits.requireReadable(service.name(), state);
      DiscoveryLimits.demandRoomForService(services);
    }
    ServiceSettings wanted = change.apply(ServiceSettings.of(node));
    Bytes data = wanted.encode();
    boolean unchanged = before != null && before.data().equals(data);
    List<Change> changes =
        before == null
            ? List.of(
                new Change.Ensure(service, Life.container()), Change.Create.persistent(path, data))
            : unchanged ? List.of() : List.of(new Change.SetData(path, data));
    List<Guard> guards =
        List.of(
            new Guard.Exists(NamespaceNodes.path(namespace)),
            GuardedWrites.unchanged(path, before));
    return GuardedWrites.commit(store, guards, changes)
        .thenApply(
            revision ->
                revision == null
                    ? null
                    : new Written(
                        wanted, before == null, unchanged ? revision(before) : revision, revision));
  }

  private CompletableFuture<@Nullable Long> resetOnce(
      String namespace, String service, Path path, @Nullable Long demanded) {
    Node before = store.local().tree().find(path);
    if (before == null) {
      return RetryLoop.retryIfFound(
          store,
          fresh -> fresh.tree().find(path) != null,
          DiscoveryErrors.unknownService(namespace, service));
    }
    if (isOther(before, demanded)) {
      return conflictIfFresh(path, service, demanded);
    }
    return GuardedWrites.commit(
        store, List.of(GuardedWrites.unchanged(path, before)), List.of(new Change.Delete(path)));
  }

  private static boolean isOther(@Nullable Node before, @Nullable Long demanded) {
    return demanded != null && demanded != revision(before);
  }

  private static long revision(@Nullable Node node) {
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  private <T> CompletableFuture<@Nullable T> conflictIfFresh(
      Path path, String service, @Nullable Long demanded) {
    return store
        .linearizable()
        .thenApply(
            fresh -> {
              Node now = fresh.tree().find(path);
              if (demanded != null && isOther(now, demanded)) {
                throw DiscoveryErrors.conflict(
                    "the configuration of service '" + service + "'", demanded, revision(now));
              }
              return null;
            });
  }
}

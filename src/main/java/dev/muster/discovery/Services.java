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
 * Sets what holds for services as a whole. A service exists as long as something is set for it or
 * it has instances. Methods return at once, from any thread; futures end as {@link
 * ReplicatedStore}'s do, and with {@link MusterException} or {@link
 * dev.muster.store.replicated.RefusedException} where the answer is no.
 */
public final class Services {
  private final ReplicatedStore store;

  public Services(ReplicatedStore store) {
    this.store = store;
  }

  /** The same by way of another ledger, one with fences for example. */
  public Services over(ReplicatedStore other) {
    return new Services(other);
  }

  /**
   * What is set for a service now.
   *
   * @param created whether nothing was before
   * @param modifiedRevision the newest revision that changed it
   * @param revision the state's, after the change
   */
  public record Written(
      ServiceSettings settings, boolean created, long modifiedRevision, long revision) {}

  /**
   * Changes what is set for a service.
   *
   * @param demanded the revision that must have been the last to change it; 0 if nothing must be
   *     set; absent for whatever there is
   * @param change of what is set, or of the defaults; may be called several times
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

  /**
   * Sets a service back to the defaults.
   *
   * @return the revision after it
   */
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

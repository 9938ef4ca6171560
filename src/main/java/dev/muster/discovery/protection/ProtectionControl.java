package dev.muster.discovery.protection;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets operators end a mass-failure protection, which starts the grace period of the expired
 * instances. Thread-safe and non-blocking. Futures fail like those of {@link ReplicatedStore}, or
 * with a {@link MusterException}.
 */
public final class ProtectionControl {
  private final ReplicatedStore store;

  public ProtectionControl(ReplicatedStore store) {
    this.store = store;
  }

  /** Ends a service's protection, if it has one, and yields the resulting revision. */
  public CompletableFuture<Long> endForService(
      String namespace, String service, @Nullable Long sinceMillis) {
    Path path = Protection.pathOf(InstanceKey.servicePath(namespace, service));
    return store
        .linearizable()
        .thenCompose(state ->
            NamespaceNodes.exists(state, namespace)
                ? end(state, path, sinceMillis)
                : CompletableFuture.failedFuture(DiscoveryErrors.unknownNamespace(namespace)));
  }

  /**
   * Ends a zone's protection, if it has one, and yields the resulting revision.
   *
   * @throws InvalidInstanceException if the zone name is invalid
   */
  public CompletableFuture<Long> endForZone(String zone, @Nullable Long sinceMillis) {
    Path path = new FailureDomain.ZoneDomain(Instance.checkLocality("zone", zone)).protectionPath();
    return store.linearizable().thenCompose(state -> end(state, path, sinceMillis));
  }

  /** Fails if a start is given, and the protection has another one. */
  private CompletableFuture<Long> end(State state, Path path, @Nullable Long sinceMillis) {
    Node node = state.tree().find(path);
    if (node == null) {
      return CompletableFuture.completedFuture(state.revision());
    }
    if (sinceMillis != null && sinceMillis != Protection.decode(node.data()).sinceMillis()) {
      throw new MusterException(
          ErrorCode.REVISION_CONFLICT,
          "That protection has ended, and another failure has begun a new one. Check it first.");
    }
    // A conflict means that the protection has just ended.
    return RetryLoop.commit(
            store,
            DiscoveryErrors.CONFLICTS,
            List.of(new Guard.Created(path, node.stat().createdRevision())),
            List.of(new Change.Delete(path)))
        .thenApply(attempt -> attempt.orElseGet(() -> store.local().revision()));
  }
}

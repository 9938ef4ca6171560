package dev.muster.discovery;

import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Ends what the guard of mass failures protects, for operators who know better: those that are
 * silent have their grace from then on. Methods return at once, from any thread; futures end as
 * {@link ReplicatedStore}'s do, and with {@link MusterException} or {@link RejectedException} where
 * the answer is no.
 */
public final class Protections {
  private final ReplicatedStore store;

  public Protections(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * Ends the protection of a service.
   *
   * @return the revision; also where there was none
   */
  public CompletableFuture<Long> endOfService(String namespace, String service) {
    Path path = Protection.pathOf(InstanceKey.servicePath(namespace, service));
    return store
        .linearizable()
        .thenCompose(
            state ->
                NamespaceNodes.exists(state, namespace)
                    ? end(state, path)
                    : CompletableFuture.failedFuture(DiscoveryErrors.unknownNamespace(namespace)));
  }

  /**
   * Ends the protection of a zone.
   *
   * @return the revision; also where there was none
   * @throws InvalidInstanceException if that can be no zone's name
   */
  public CompletableFuture<Long> endOfZone(String zone) {
    Path path = new FailureDomain.Zone(Instance.checkPlace("zone", zone)).guard();
    return store.linearizable().thenCompose(state -> end(state, path));
  }

  private CompletableFuture<Long> end(State state, Path path) {
    Node node = state.tree().find(path);
    if (node == null) {
      return CompletableFuture.completedFuture(state.revision());
    }
    // A conflict means that the protection has just ended.
    return GuardedWrites.commit(
            store,
            List.of(new Guard.Created(path, node.stat().createdRevision())),
            List.of(new Change.Delete(path)))
        .thenApply(revision -> revision == null ? store.local().revision() : revision);
  }
}

package dev.muster.discovery.registration;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Narrow writes to a registered instance. An edit keeps its health, checks and drain. */
public final class InstanceEdits {
  private InstanceEdits() {}

  /** Changes the weight or labels, but not the address. Returns the revision of the change. */
  public static CompletableFuture<Long> edit(
      ReplicatedStore store, InstanceKey key, UnaryOperator<Instance> change) {
    return DiscoveryErrors.retryLoop(key).run(() -> tryEdit(store, key, change));
  }

  /** Moves an instance to a session if it belongs to another session with the same owner. */
  public static CompletableFuture<Long> takeOver(
      ReplicatedStore store, InstanceKey key, long session, String owner) {
    return DiscoveryErrors.retryLoop(key).run(() -> tryTakeOver(store, key, session, owner));
  }

  /** Removes an instance unless another session has taken it over. The session stays open. */
  public static CompletableFuture<Void> removeIfOwned(
      ReplicatedStore store, InstanceKey key, long session) {
    Node node = store.local().tree().find(key.path());
    if (node == null || !node.stat().lifetime().equals(new NodeLifetime.Ephemeral(session))) {
      return CompletableFuture.completedFuture(null);
    }
    // If the guard fails, the instance has been removed or taken over, and nothing is left to do.
    return store
        .submit(
            new Command.Transact(
                List.of(new Guard.Created(key.path(), node.stat().createdRevision())),
                List.of(new Change.Delete(key.path()))))
        .thenAccept(reply -> {});
  }

  private static CompletableFuture<Attempt<Long>> tryEdit(
      ReplicatedStore store, InstanceKey key, UnaryOperator<Instance> change) {
    Node node = Copies.findOriginal(store.local(), key);
    if (node == null) {
      return RetryLoop.retryIfFound(
          store,
          latest -> Copies.findOriginal(latest, key) != null,
          Copies.unknownOriginal(store.local(), key));
    }
    StoredInstance stored = StoredInstance.of(node);
    Instance changed = change.apply(stored.instance());
    return submit(
        store,
        key,
        node,
        new Change.SetData(key.path(), Registration.replaceInstance(stored, changed)));
  }

  private static CompletableFuture<Attempt<Long>> tryTakeOver(
      ReplicatedStore store, InstanceKey key, long session, String owner) {
    State state = store.local();
    Node node = state.tree().find(key.path());
    if (node != null
        && node.stat().lifetime() instanceof NodeLifetime.Ephemeral life
        && life.session() != session) {
      Session previous = state.sessions().get(life.session());
      if (previous != null && previous.owner().equals(owner)) {
        return submit(
            store,
            key,
            node,
            new Change.Delete(key.path()),
            new Change.Create(
                key.path(),
                node.data(),
                node.attributes(),
                new NodeLifetime.Ephemeral(session),
                false));
      }
    }
    return CompletableFuture.completedFuture(Attempt.done(state.revision()));
  }

  /** Applies changes if the instance is still as it was read. */
  private static CompletableFuture<Attempt<Long>> submit(
      ReplicatedStore store, InstanceKey key, Node node, Change... changes) {
    List<Guard> unchanged =
        List.of(
            new Guard.Modified(key.path(), node.stat().modifiedRevision()),
            new Guard.AttributesVersion(key.path(), node.stat().attributesVersion()));
    return RetryLoop.commit(store, DiscoveryErrors.CONFLICTS, unchanged, List.of(changes));
  }
}

package dev.muster.service.kv;

import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Change;
import dev.muster.core.Guard;
import dev.muster.core.Life;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.Reply;
import dev.muster.core.State;
import dev.muster.ledger.Step;
import dev.muster.ledger.Steps;
import dev.muster.namespace.Segments;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Ends a session: releases or deletes its keys, starts their lock delays and removes it. */
final class SessionInvalidation {
  /** A session with more keys ends in several transactions, which stay below the size limit. */
  private static final int KEYS_AT_ONCE_MAX = 64;

  private SessionInvalidation() {}

  /**
   * Invalidates a session if it exists, and returns a revision at which it is gone.
   *
   * @param fence additional guards for every transaction
   */
  static CompletableFuture<Long> run(Steps steps, String namespace, String id, List<Guard> fence) {
    return steps
        .run(KvNodes.SESSIONS.path(namespace, id), state -> next(state, namespace, id, fence))
        .thenCompose(
            revision ->
                KvNodes.SESSIONS.find(steps.ledger().local(), namespace, id) == null
                    ? CompletableFuture.completedFuture(revision)
                    : run(steps, namespace, id, fence));
  }

  private static Step<Long> next(State state, String namespace, String id, List<Guard> fence) {
    Node stored = KvNodes.SESSIONS.find(state, namespace, id);
    if (stored == null) {
      return new Step.Tell<>(state.revision());
    }
    KvSession.Spec spec = KvSession.of(namespace, id, stored).spec();
    Path path = KvNodes.SESSIONS.path(namespace, id);
    KeyWrites writes = new KeyWrites(state, namespace);
    writes.require(fence);
    writes.require(List.of(new Guard.Unchanged(path, stored.stat().subtreeRevision())));
    List<String> delayed = new ArrayList<>();
    // Descending order puts children before their parent.
    for (String child :
        stored.children().descendingKeySet().stream().limit(KEYS_AT_ONCE_MAX).toList()) {
      StoredKey key = StoredKey.ofItem(state, namespace, Segments.name(child));
      KvEntry entry = key.entry();
      writes.require(key.unchanged());
      if (entry == null || !entry.session().equals(id)) {
        writes.add(new Change.Delete(path.child(child))); // Another protocol deleted the item.
        continue;
      }
      if (spec.deletesKeys() && mayDelete(state, key)) {
        writes.delete(key, new Publication("", "Consul session " + id + " ended"));
      } else {
        writes.setLock(key, "", entry.lockIndex());
      }
      delayed.add(key.id().name());
    }
    if (stored.children().size() <= KEYS_AT_ONCE_MAX) {
      writes.add(new Change.Delete(path));
    }
    long delayMillis = Math.min(spec.lockDelay().toMillis(), KvLimits.LOCK_DELAY_MILLIS_MAX);
    if (delayMillis > 0) {
      for (String item : delayed) {
        writes.add(KvNodes.LOCK_DELAYS.ensure(namespace));
        writes.add(
            new Change.Ensure(
                KvNodes.LOCK_DELAYS.path(namespace, item), new Life.Ttl(delayMillis)));
      }
    }
    return new Step.Submit<>(writes.build(), Reply.Done::revision);
  }

  /** A lock must not outlive its session, so a key that cannot be deleted now is released. */
  private static boolean mayDelete(State state, StoredKey key) {
    String namespace = key.id().namespace();
    return ChangeRule.refusal(state, namespace) == null
        && Rollouts.inTheWay(state, namespace, key.id().name()) == null;
  }
}

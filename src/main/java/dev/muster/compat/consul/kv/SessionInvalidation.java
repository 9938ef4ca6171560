package dev.muster.compat.consul.kv;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.change.Planner;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Ends a session: releases or deletes its keys, starts their lock delays and removes it. Each key
 * gets an audit event in the same transaction.
 */
final class SessionInvalidation {
  /** A session with more keys ends in several transactions, which stay below the size limit. */
  private static final int KEYS_PER_TRANSACTION_MAX = 64;

  private SessionInvalidation() {}

  /**
   * The reason that a session ends. The author and the address are empty unless a caller ends it.
   */
  record Cause(String name, String author, String from) {
    static Cause by(Call call, String name) {
      return new Cause(name, call.publication().author(), call.caller().address());
    }

    /** Returns why a session that is no longer live has ended. */
    static Cause of(State state, Node stored) {
      if (stored.stat().createdRevision() < state.restoredRevision()) {
        return new Cause("restored", "", "");
      }
      long lease = KvSession.lease(stored);
      return new Cause(
          lease == 0 || state.sessions().containsKey(lease) ? "check-failed" : "expired", "", "");
    }
  }

  /**
   * Invalidates a session if it exists, and returns a revision at which it is gone.
   *
   * @param fence additional guards for every transaction
   */
  static CompletableFuture<Long> run(
      OptimisticWriter writer, String namespace, String id, Cause cause, List<Guard> fence) {
    return writer
        .run(
            KvNodes.SESSIONS.path(namespace, id),
            state -> planNextBatch(state, namespace, id, cause, fence))
        .thenCompose(revision ->
            KvNodes.SESSIONS.find(writer.store().local(), namespace, id) == null
                ? CompletableFuture.completedFuture(revision)
                : run(writer, namespace, id, cause, fence));
  }

  private static WriteDecision<Long> planNextBatch(
      State state, String namespace, String id, Cause cause, List<Guard> fence) {
    Node stored = KvNodes.SESSIONS.find(state, namespace, id);
    if (stored == null) {
      return new WriteDecision.Return<>(state.revision());
    }
    KvSession.Spec spec = KvSession.of(namespace, id, stored).spec();
    Path path = KvNodes.SESSIONS.path(namespace, id);
    KeyWrites writes = new KeyWrites(state, namespace);
    writes.require(fence);
    writes.require(List.of(new Guard.Unchanged(path, stored.stat().subtreeRevision())));
    List<String> delayed = new ArrayList<>();
    // Descending order deletes children in an earlier transaction than their parent.
    for (String child :
        stored.children().descendingKeySet().stream().limit(KEYS_PER_TRANSACTION_MAX).toList()) {
      StoredKey key = StoredKey.ofItem(state, namespace, Segments.decode(child));
      KvEntry entry = key.entry();
      writes.require(key.unchanged());
      if (entry == null || !entry.session().equals(id)) {
        writes.add(new Change.Delete(path.child(child))); // Another protocol deleted the item.
        continue;
      }
      boolean deletes = spec.deletesKeys() && mayDelete(state, key);
      if (deletes) {
        writes.delete(key);
      } else {
        writes.setLock(key, "", entry.lockIndex());
      }
      AuditOutbox.recordSuccess(auditEvent(key, deletes, id, cause)).forEach(writes::add);
      delayed.add(key.id().name());
    }
    if (stored.children().size() <= KEYS_PER_TRANSACTION_MAX) {
      writes.add(new Change.Delete(path));
    }
    long delayMillis = Math.min(spec.lockDelay().toMillis(), KvLimits.LOCK_DELAY_MILLIS_MAX);
    if (delayMillis > 0) {
      for (String item : delayed) {
        writes.add(KvNodes.LOCK_DELAYS.ensure(namespace));
        writes.add(
            new Change.Ensure(
                KvNodes.LOCK_DELAYS.path(namespace, item), new NodeLifetime.Ttl(delayMillis)));
      }
    }
    Planner planner = new Planner(new Secrets(MasterKeys.NONE)); // Deletions need no key.
    Publication publication = new Publication("", "Consul session " + id + " ended");
    return writes.build(planner, publication, Reply.Done::revision);
  }

  private static AuditedOperation auditEvent(
      StoredKey key, boolean deletes, String session, Cause cause) {
    return new AuditedOperation(
        deletes ? Action.CONFIG_DELETE.auditName() : "config.unlock",
        String.join("/", key.id().address().segments()),
        cause.author(),
        "",
        cause.from(),
        Map.of("session", session, "cause", cause.name()));
  }

  /** Returns false if deletion is blocked. The key is then unlocked, as its session is gone. */
  private static boolean mayDelete(State state, StoredKey key) {
    String namespace = key.id().namespace();
    // The end of a session has no caller who could be allowed to abort the rollout of other items.
    ChangeRollout rollout = ChangeRollout.find(state, namespace, key.id().name());
    return ChangeRule.rejection(state, namespace) == null
        && !ChangeRule.enforcesCanary(state, namespace)
        && (rollout == null || rollout.items().size() == 1)
        && Rollouts.findBlocker(state, namespace, key.id().name()) == null;
  }
}

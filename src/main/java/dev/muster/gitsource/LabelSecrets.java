package dev.muster.gitsource;

import dev.muster.config.change.SecretCopies;
import dev.muster.config.history.Releases;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/**
 * Encrypts the labels' copies of their owners' secrets. It needs no sync, so it also covers a label
 * whose branch is unchanged, broken or unreachable. An instance serves one leader term.
 */
final class LabelSecrets {
  private static final Logger LOG = Logger.getLogger(LabelSecrets.class);

  private final ReplicatedStore store;
  private final SecretCopies copies;
  private final Executor threads;

  private volatile boolean running;
  private volatile long checkedRevision;
  private volatile long retryAtMillis;

  LabelSecrets(ReplicatedStore store, LeaderTerm term, Secrets secrets, Executor threads) {
    this.store = new GuardedStore(store, term.fence());
    this.copies = new SecretCopies(this.store, secrets);
    this.threads = threads;
  }

  /**
   * Starts a check of the labels whose items, or whose owner's items, have changed since the last
   * one.
   *
   * @param owners the owner of each label's namespace
   */
  void tick(State state, Map<String, String> owners, long termMillis) {
    if (running || termMillis < retryAtMillis) {
      return;
    }
    Map<String, String> due = new HashMap<>(owners);
    due.entrySet().removeIf(at -> isChecked(state, at.getKey()) && isChecked(state, at.getValue()));
    if (!due.isEmpty()) {
      running = true;
      threads.execute(() -> check(state, due, termMillis));
    }
  }

  private boolean isChecked(State state, String namespace) {
    return state.tree().subtreeRevision(NamespaceNodes.configs(namespace)) <= checkedRevision;
  }

  private void check(State state, Map<String, String> owners, long termMillis) {
    try {
      Map<String, List<String>> secretsByOwner = new HashMap<>();
      boolean isComplete = true;
      for (var label : owners.entrySet()) {
        for (String item :
            secretsByOwner.computeIfAbsent(
                label.getValue(), owner -> Releases.secretsSince(state, owner, 0))) {
          isComplete &= tryEncrypt(state, label.getKey(), item);
        }
      }
      if (isComplete) {
        checkedRevision = state.revision();
      } else {
        retryAtMillis = termMillis + SourceScheduler.RETRY_MILLIS;
      }
    } finally {
      running = false;
    }
  }

  /** Returns false if the label still has a plain copy of the item. */
  private boolean tryEncrypt(State state, String label, String item) {
    try {
      if (SecretCopies.isReadable(state, label, item)) {
        copies.encrypt(state, label, item, CommitPlan.EDITOR);
        LinkSecrets.triggerIfNeeded(store, label);
      }
      return true;
    } catch (RuntimeException failure) {
      Logger.Level level =
          GuardedStore.isInterruption(failure) ? Logger.Level.DEBUG : Logger.Level.WARN;
      LOG.logf(
          level, "Cannot encrypt '%s' in namespace '%s': %s", item, label, failure.getMessage());
      return false;
    }
  }
}

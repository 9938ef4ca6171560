package dev.muster.audit;

import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Checkpoints the head of this node's audit log in the replicated tree. */
final class AuditCheckpointer {
  private static final Logger LOG = Logger.getLogger(AuditCheckpointer.class);

  private final ReplicatedStore store;
  private final String node;
  private final AuditLog log;

  /** Runs the steps that read files. */
  private final Executor executor;

  /** The last checkpoint stored, or null if there was none since the node started. */
  private volatile @Nullable ChainHead lastCheckpoint;

  AuditCheckpointer(ReplicatedStore store, String node, AuditLog log, Executor executor) {
    this.store = store;
    this.node = node;
    this.log = log;
    this.executor = executor;
  }

  /**
   * Stores a checkpoint if the head has changed. The first call after a start verifies the previous
   * checkpoint.
   */
  void checkpoint() {
    ChainHead head = log.head();
    if (head.number() == 0 || head.equals(lastCheckpoint)) {
      return;
    }
    if (lastCheckpoint != null) {
      storeCheckpoint(head);
      return;
    }
    var _ =
        store
            .linearizable()
            .thenAcceptAsync(
                state -> verifyAndStore(ChainHead.readCheckpoint(state, node)), executor);
  }

  /**
   * Verifies the previous checkpoint, then stores a new one that covers any record of a mismatch.
   */
  private void verifyAndStore(@Nullable ChainHead previous) {
    try {
      if (previous != null) {
        log.verifyCheckpoint(previous);
      }
      storeCheckpoint(log.head());
    } catch (IOException e) { // The next run tries again.
      LOG.warn("Cannot compare the audit log with the cluster's checkpoint", e);
    }
  }

  private void storeCheckpoint(ChainHead head) {
    var _ =
        store
            .submit(head.toCheckpointCommand(node))
            .whenComplete((reply, failure) -> {
              if (reply instanceof Reply.Done) {
                lastCheckpoint = head;
                log.markCheckpointed(head);
              } else {
                LOG.debugf(failure, "Cannot checkpoint the audit log: %s", reply);
              }
            });
  }
}

package dev.muster.audit;

import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Checkpoints the head of this node's audit log in the replicated tree. */
final class HeadKeeper {
  private static final Logger LOG = Logger.getLogger(HeadKeeper.class);

  private final ReplicatedStore store;
  private final String node;
  private final Journal journal;

  /** Runs the steps that read files. */
  private final Executor executor;

  /** The last checkpoint stored, or null if there was none since the node started. */
  private volatile @Nullable Head told;

  HeadKeeper(ReplicatedStore store, String node, Journal journal, Executor executor) {
    this.store = store;
    this.node = node;
    this.journal = journal;
    this.executor = executor;
  }

  /**
   * Stores a checkpoint if the head has changed. The first call after a start verifies the previous
   * checkpoint.
   */
  void keep() {
    Head head = journal.head();
    if (head.number() == 0 || head.equals(told)) {
      return;
    }
    if (told != null) {
      tell(head);
      return;
    }
    var unused =
        store.linearizable().thenAcceptAsync(state -> compare(Head.of(state, node)), executor);
  }

  /**
   * Verifies the previous checkpoint, then stores a new one that covers any record of a mismatch.
   */
  private void compare(@Nullable Head before) {
    try {
      if (before != null) {
        journal.demand(before);
      }
      tell(journal.head());
    } catch (IOException unreadable) { // The next run tries again.
      LOG.warn("Cannot compare the audit log with the cluster's checkpoint", unreadable);
    }
  }

  private void tell(Head head) {
    var unused =
        store
            .submit(head.remembered(node))
            .whenComplete(
                (reply, failure) -> {
                  if (reply instanceof Reply.Done) {
                    told = head;
                    journal.remembered(head);
                  } else {
                    LOG.debugf(failure, "Cannot checkpoint the audit log: %s", reply);
                  }
                });
  }
}

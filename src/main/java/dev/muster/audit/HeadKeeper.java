package dev.muster.audit;

import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Has the cluster remember where the journal of this node ends. */
final class HeadKeeper {
  private static final Logger LOG = Logger.getLogger(HeadKeeper.class);

  private final ReplicatedStore store;
  private final String node;
  private final Journal journal;

  /** Reads files. */
  private final Executor executor;

  /** What the cluster was told last; null if nothing since the start. */
  private volatile @Nullable Head told;

  HeadKeeper(ReplicatedStore store, String node, Journal journal, Executor executor) {
    this.store = store;
    this.node = node;
    this.journal = journal;
    this.executor = executor;
  }

  /** The first time after a start, what was remembered before has to be there still. */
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

  /** If something is missing, the record that tells so is remembered in its place. */
  private void compare(@Nullable Head before) {
    try {
      if (before != null) {
        journal.demand(before);
      }
      tell(journal.head());
    } catch (IOException unreadable) { // tried again the next time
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

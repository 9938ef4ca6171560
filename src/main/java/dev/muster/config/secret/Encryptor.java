package dev.muster.config.secret;

import dev.muster.config.secret.PendingEncryption.Rewrite;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rewrites of each {@link PendingEncryption}. They are guarded and can be repeated, so
 * any node may run them at any time.
 */
public final class Encryptor {
  private static final int BATCH_TRANSACTIONS = 16;

  /** A further pass repeats the rewrites that have lost against another write. */
  private static final int PASSES_MAX = 4;

  private static final Logger LOG = Logger.getLogger(Encryptor.class);

  private final ReplicatedStore store;
  private final MasterKeys masterKeys;
  private final List<PendingEncryption> kinds;

  /** The revision of the last state in which nothing was pending. */
  private long cleanRevision;

  public Encryptor(ReplicatedStore store, MasterKeys masterKeys, List<PendingEncryption> kinds) {
    this.store = store;
    this.masterKeys = masterKeys;
    this.kinds = List.copyOf(kinds);
  }

  /**
   * Blocks until nothing is pending. Does nothing on a node without a master key.
   *
   * @return whether nothing is pending. Otherwise the cause has been logged
   */
  public synchronized boolean catchUp() {
    String failure = encryptAll();
    if (failure != null) {
      LOG.warnf("Secrets: some plain text is not encrypted yet: %s", failure);
    }
    return failure == null;
  }

  /** Returns why some plain text remains, or null if none does. */
  private @Nullable String encryptAll() {
    try {
      String failure = null;
      for (int pass = 0; pass < PASSES_MAX && masterKeys.currentId() != null; pass++) {
        List<Rewrite> pending = findPending(store.local());
        if (pending.isEmpty()) {
          return null;
        }
        for (int from = 0; from < pending.size(); from += BATCH_TRANSACTIONS) {
          int to = Math.min(pending.size(), from + BATCH_TRANSACTIONS);
          String last = apply(pending.subList(from, to));
          failure = last == null ? failure : last;
        }
      }
      return failure;
    } catch (SecretException | CompletionException unavailable) {
      return unavailable.getMessage();
    }
  }

  private List<Rewrite> findPending(State state) {
    List<Rewrite> pending =
        kinds.stream().flatMap(kind -> kind.find(state, cleanRevision)).toList();
    if (pending.isEmpty()) {
      cleanRevision = state.revision();
    }
    return pending;
  }

  /** Returns the last failure, or null. One namespace's missing key does not stop the others. */
  private @Nullable String apply(List<Rewrite> batch) {
    String failure = null;
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (Rewrite rewrite : batch) {
      List<Guard> guards = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      try {
        rewrite.addTo(guards, changes);
        // Ciphertext is a little longer, and a full cluster must protect its secrets too.
        replies.add(
            store.submit(
                new Command.UseReserve(new Command.Transact(guards, changes), Long.MAX_VALUE)));
      } catch (SecretException unavailable) {
        failure = unavailable.getMessage();
      }
    }
    for (CompletableFuture<Reply> reply : replies) {
      if (reply.join() instanceof Reply.Rejected rejected) {
        failure = rejected.detail();
      }
    }
    return failure;
  }
}

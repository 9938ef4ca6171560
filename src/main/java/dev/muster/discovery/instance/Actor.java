package dev.muster.discovery.instance;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Names the caller behind a drain, a deregistration or another change of traffic, for the history
 * of services. The transaction also writes the name to one shared node, so the leader finds it
 * among the events of the same revision. Nothing grows, and a deleted instance needs no tombstone.
 */
public final class Actor {
  /** The leader creates this node when it begins to record the history. */
  public static final Path PATH = Path.of("/muster/service-actor");

  private static final int NAME_BYTES_MAX = 200;

  private Actor() {}

  /** Returns a store whose transactions name the actor. Returns the same store for null. */
  public static ReplicatedStore attributing(ReplicatedStore store, @Nullable String actor) {
    if (actor == null) {
      return store;
    }
    Bytes name = Bytes.utf8(TextRules.sanitize(actor, NAME_BYTES_MAX, "..."));
    return new ForwardingStore(store) {
      @Override
      public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
        if (!(command instanceof Command.Transact transaction)
            || local().tree().find(PATH) == null) {
          return super.propose(command, whenFull);
        }
        List<Change> changes = new ArrayList<>(transaction.changes());
        changes.add(new Change.SetData(PATH, name));
        return super.propose(new Command.Transact(transaction.guards(), changes), whenFull);
      }
    };
  }
}

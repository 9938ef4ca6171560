package dev.muster.coordination.sync;

import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.KeyIndex;
import dev.muster.store.watch.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A store that adds fence guards to every command. It fences all writes of the service that uses
 * it, including retries. A command with a stale token fails with {@link
 * dev.muster.error.MusterException}.
 */
public final class FencedStore implements ReplicatedStore {
  private final ReplicatedStore store;
  private final List<Fence> fences;

  public FencedStore(ReplicatedStore store, List<Fence> fences) {
    this.store = store;
    this.fences = List.copyOf(fences);
  }

  /** Proposes a command with the fence guards. Throws if the command cannot have guards. */
  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    List<Guard> guards;
    try {
      guards = fenceGuards(store.local());
    } catch (RuntimeException stale) {
      // The token may have been granted at a revision that this node has not applied yet.
      return store
          .linearizable()
          .thenCompose(latest -> proposeGuarded(command, fenceGuards(latest), whenFull));
    }
    return proposeGuarded(command, guards, whenFull);
  }

  private List<Guard> fenceGuards(State state) {
    return fences.stream().map(fence -> fence.guard(state)).toList();
  }

  private CompletableFuture<Applied> proposeGuarded(
      Command command, List<Guard> guards, WhenFull whenFull) {
    return store
        .propose(withGuards(guards, command), whenFull)
        .thenApply(applied -> new Applied(checkReply(applied.reply()), applied.state()));
  }

  private static Command withGuards(List<Guard> fences, Command command) {
    List<Guard> guards = new ArrayList<>(fences);
    if (command instanceof Command.Transact transact) {
      guards.addAll(transact.guards());
      return new Command.Transact(guards, transact.changes());
    }
    if (command instanceof Command.CloseSessions close) {
      guards.addAll(close.guards());
      return new Command.CloseSessions(guards, close.ids());
    }
    throw new IllegalArgumentException(
        "Fencing is not supported for " + command.getClass().getSimpleName());
  }

  /**
   * Throws if a fence guard failed. Otherwise adjusts a rejection's index to the original command.
   */
  private Reply checkReply(Reply reply) {
    if (!(reply instanceof Reply.Rejected rejection)) {
      return reply;
    }
    if (rejection.index() < fences.size()) {
      throw fences.get(rejection.index()).staleError();
    }
    return new Reply.Rejected(
        rejection.reason(),
        rejection.index() - fences.size(),
        rejection.detail(),
        rejection.actual(),
        rejection.revision());
  }

  @Override
  public State local() {
    return store.local();
  }

  /**
   * Also checks the fences, so that a stale holder's write fails even if it would change nothing.
   */
  @Override
  public CompletableFuture<State> linearizable() {
    return store
        .linearizable()
        .thenApply(latest -> {
          var _ = fenceGuards(latest); // Throws if a token is stale.
          return latest;
        });
  }

  @Override
  public CompletableFuture<State> at(long revision) {
    return store.at(revision);
  }

  @Override
  public CompletableFuture<Changes> changes(Scope scope, Path path, long afterRevision) {
    return store.changes(scope, path, afterRevision);
  }

  @Override
  public void maintain(KeyIndex index) {
    store.maintain(index);
  }

  @Override
  public List<Event> events(long revision) {
    return store.events(revision);
  }

  @Override
  public int waitingWatches() {
    return store.waitingWatches();
  }

  @Override
  public ClusterStatus status() {
    return store.status();
  }

  @Override
  public @Nullable DiskUsage disk() {
    return store.disk();
  }
}

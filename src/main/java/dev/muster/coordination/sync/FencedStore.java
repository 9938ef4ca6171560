package dev.muster.coordination.sync;

import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.Disk;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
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

  /**
   * Proposes a command with the fence guards.
   *
   * @throws IllegalArgumentException if the command cannot have guards
   */
  @Override
  public CompletableFuture<Applied> propose(Command command) {
    List<Guard> guards;
    try {
      guards = fenceGuards(store.local());
    } catch (RuntimeException stale) {
      // The token may have been granted at a revision that this node has not applied yet.
      return store.linearizable().thenCompose(fresh -> carryOut(command, fenceGuards(fresh)));
    }
    return carryOut(command, guards);
  }

  private List<Guard> fenceGuards(State state) {
    return fences.stream().map(fence -> fence.guard(state)).toList();
  }

  private CompletableFuture<Applied> carryOut(Command command, List<Guard> guards) {
    return store
        .propose(behind(guards, command))
        .thenApply(outcome -> new Applied(unfenced(outcome.reply()), outcome.state()));
  }

  private static Command behind(List<Guard> fences, Command command) {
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
  private Reply unfenced(Reply reply) {
    if (!(reply instanceof Reply.Refused refused)) {
      return reply;
    }
    if (refused.index() < fences.size()) {
      throw fences.get(refused.index()).stale();
    }
    return new Reply.Refused(
        refused.why(),
        refused.index() - fences.size(),
        refused.detail(),
        refused.actual(),
        refused.revision());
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
        .thenApply(
            fresh -> {
              var unused = fenceGuards(fresh); // Throws if a token is stale.
              return fresh;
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
  public List<Event> events(long revision) {
    return store.events(revision);
  }

  @Override
  public int parked() {
    return store.parked();
  }

  @Override
  public ClusterStatus status() {
    return store.status();
  }

  @Override
  public @Nullable Disk disk() {
    return store.disk();
  }
}

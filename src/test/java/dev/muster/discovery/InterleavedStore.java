package dev.muster.discovery;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a queued action before each submitted command, to put other writes between a read and its
 * write. It can also simulate a lagging node, and records the submitted commands.
 */
public final class InterleavedStore extends ForwardingStore {
  private final Deque<Runnable> actions = new ArrayDeque<>();
  private final List<Command> submitted = new ArrayList<>();
  private State stale;

  public InterleavedStore(ReplicatedStore store) {
    super(store);
  }

  /** Queues an action for the next command that has none yet. */
  public void beforeNextCommand(Runnable action) {
    actions.add(action);
  }

  /** Freezes the local state until the next write, linearizable read or {@link #catchUp}. */
  public void lag() {
    stale = super.local();
  }

  public void catchUp() {
    stale = null;
  }

  public List<Command> submitted() {
    return List.copyOf(submitted);
  }

  @Override
  public CompletableFuture<Reply> submit(Command command, WhenFull whenFull) {
    Runnable action = actions.poll();
    if (action != null) {
      action.run();
    }
    submitted.add(command);
    stale = null;
    return super.submit(command, whenFull);
  }

  @Override
  public State local() {
    return stale == null ? super.local() : stale;
  }

  @Override
  public CompletableFuture<State> linearizable() {
    stale = null;
    return super.linearizable();
  }
}

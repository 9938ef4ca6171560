package dev.muster.store.replicated;

import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.KeyIndex;
import dev.muster.store.watch.Scope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The base of decorators. It forwards every call, and {@link #submit} through {@link #propose}. */
public abstract class ForwardingStore implements ReplicatedStore {
  private final ReplicatedStore delegate;

  protected ForwardingStore(ReplicatedStore delegate) {
    this.delegate = delegate;
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    return delegate.propose(command, whenFull);
  }

  @Override
  public State local() {
    return delegate.local();
  }

  @Override
  public boolean hasState() {
    return delegate.hasState();
  }

  @Override
  public CompletableFuture<State> linearizable() {
    return delegate.linearizable();
  }

  @Override
  public CompletableFuture<State> barrier() {
    return delegate.barrier();
  }

  @Override
  public CompletableFuture<State> at(long revision) {
    return delegate.at(revision);
  }

  @Override
  public CompletableFuture<Changes> changes(Scope scope, Path path, long afterRevision) {
    return delegate.changes(scope, path, afterRevision);
  }

  @Override
  public void maintain(KeyIndex index) {
    delegate.maintain(index);
  }

  @Override
  public List<Event> events(long revision) {
    return delegate.events(revision);
  }

  @Override
  public int waitingWatches() {
    return delegate.waitingWatches();
  }

  @Override
  public ClusterStatus status() {
    return delegate.status();
  }

  @Override
  public ClusterClock clock() {
    return delegate.clock();
  }

  @Override
  public long capacityBytes() {
    return delegate.capacityBytes();
  }

  @Override
  public @Nullable DiskUsage disk() {
    return delegate.disk();
  }
}

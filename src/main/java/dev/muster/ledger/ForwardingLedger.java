package dev.muster.ledger;

import dev.muster.core.Command;
import dev.muster.core.Event;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.watch.Changes;
import dev.muster.watch.Scope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The base of decorators. It forwards every call, and {@link #submit} through {@link #carryOut}.
 */
public abstract class ForwardingLedger implements Ledger {
  private final Ledger delegate;

  protected ForwardingLedger(Ledger delegate) {
    this.delegate = delegate;
  }

  @Override
  public CompletableFuture<Applied> carryOut(Command command) {
    return delegate.carryOut(command);
  }

  @Override
  public State local() {
    return delegate.local();
  }

  @Override
  public CompletableFuture<State> fresh() {
    return delegate.fresh();
  }

  @Override
  public CompletableFuture<State> confirmed() {
    return delegate.confirmed();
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
  public List<Event> events(long revision) {
    return delegate.events(revision);
  }

  @Override
  public int parked() {
    return delegate.parked();
  }

  @Override
  public ClusterStatus status() {
    return delegate.status();
  }

  @Override
  public long capacityBytes() {
    return delegate.capacityBytes();
  }

  @Override
  public @Nullable Disk disk() {
    return delegate.disk();
  }
}

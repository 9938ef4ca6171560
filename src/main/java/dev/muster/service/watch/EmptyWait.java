package dev.muster.service.watch;

import dev.muster.service.Call;
import dev.muster.store.watch.Changes;

/** Watches nothing, and yields a given result when it ends. */
final class EmptyWait<T> extends Wait<T> {
  private final T result;

  EmptyWait(BlockingQueries queries, Call call, T result) {
    super(queries, call);
    this.result = result;
  }

  @Override
  protected void await() {}

  @Override
  protected void changed(WatchPoint point, Changes changes) {}

  @Override
  protected T timedOut() {
    return result;
  }
}

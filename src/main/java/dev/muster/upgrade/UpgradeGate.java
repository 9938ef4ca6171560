package dev.muster.upgrade;

import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WhenFull;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The store as the rest of the server sees it. While the data is older than the previous release's,
 * it has no state, is not ready and refuses writes. A new cluster is in the same position until its
 * first leader has enabled the features.
 */
public final class UpgradeGate extends ForwardingStore {
  private final Duration timeout;

  /** Features are never disabled, so the gate stays open. */
  private volatile boolean isOpen;

  /** Creates a gate whose linearizable reads wait for the upgrade, for up to the timeout. */
  public UpgradeGate(ReplicatedStore store, Duration timeout) {
    super(store);
    this.timeout = timeout;
  }

  private boolean isOpen() {
    if (!isOpen && isServable(local())) {
      isOpen = true;
    }
    return isOpen;
  }

  private static boolean isServable(State state) {
    return state.settings().features().containsAll(Feature.RELEASED);
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    return isOpen() ? super.propose(command, whenFull) : refuse();
  }

  @Override
  public boolean hasState() {
    return isOpen() && super.hasState();
  }

  @Override
  public ClusterStatus status() {
    return isOpen() ? super.status() : super.status().notReady();
  }

  @Override
  public CompletableFuture<State> linearizable() {
    if (isOpen()) {
      return super.linearizable();
    }
    long deadlineMillis = clock().monotonicMillis() + timeout.toMillis();
    return super.linearizable().thenCompose(state -> awaitServable(state, deadlineMillis));
  }

  private CompletableFuture<State> awaitServable(State state, long deadlineMillis) {
    if (isServable(state)) {
      return CompletableFuture.completedFuture(state);
    }
    long leftMillis = deadlineMillis - clock().monotonicMillis();
    return leftMillis <= 0
        ? refuse()
        : at(state.revision() + 1)
            .completeOnTimeout(state, leftMillis, TimeUnit.MILLISECONDS)
            .thenCompose(next -> awaitServable(next, deadlineMillis));
  }

  private static <T> CompletableFuture<T> refuse() {
    return CompletableFuture.failedFuture(
        new UnavailableException(
            UnavailableException.Outcome.NOT_DONE,
            "The cluster is starting, or upgrading its data. Try again."));
  }
}

package dev.muster.discovery;

import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Takes running instances out of traffic and puts them back. Thread-safe and non-blocking. Futures
 * fail like those of {@link Discovery}.
 */
public final class Draining {
  private final ReplicatedStore store;
  private final Verdicts verdicts;
  private final LongSupplier clockMillis;

  public Draining(ReplicatedStore store, Verdicts verdicts, LongSupplier clockMillis) {
    this.store = store;
    this.verdicts = verdicts;
    this.clockMillis = clockMillis;
  }

  /**
   * An instance's drain status.
   *
   * @param sinceMillis when the drain began, or null if the instance is not draining
   * @param createdRevision identifies the registration
   * @param revision a revision at which lists show this status
   */
  public record Drain(
      InstanceKey key, @Nullable Long sinceMillis, long createdRevision, long revision) {
    /**
     * Returns whether the same drain of the same registration is still in effect in a later state.
     */
    public boolean stands(State state) {
      Drain now = find(state, key);
      return now != null
          && now.createdRevision == createdRevision
          && sinceMillis != null
          && sinceMillis.equals(now.sinceMillis);
    }
  }

  /** Starts a drain. A drain that is in progress keeps its start time. */
  public CompletableFuture<Drain> begin(InstanceKey key) {
    long now = clockMillis.getAsLong();
    return update(
        key, status -> status.drainingSinceMillis() == null ? status.withDraining(now) : status);
  }

  /** Cancels a drain. */
  public CompletableFuture<Drain> end(InstanceKey key) {
    return update(key, status -> status.withDraining(null));
  }

  /** Returns an instance's drain status, or null if it is not registered. */
  public static @Nullable Drain find(State state, InstanceKey key) {
    Node node = state.tree().find(key.path());
    return node == null
        ? null
        : new Drain(
            key,
            InstanceStatus.of(node).drainingSinceMillis(),
            node.stat().createdRevision(),
            node.stat().modifiedRevision());
  }

  private CompletableFuture<Drain> update(InstanceKey key, UnaryOperator<InstanceStatus> change) {
    return GuardedWrites.retry(
        key,
        () -> {
          Drain known = find(store.local(), key);
          // The instance may have just registered on another node.
          return known != null
              ? attempt(key, known, change)
              : store
                  .linearizable()
                  .thenCompose(fresh -> attempt(key, registered(fresh, key), change));
        });
  }

  private CompletableFuture<@Nullable Drain> attempt(
      InstanceKey key, Drain known, UnaryOperator<InstanceStatus> change) {
    return verdicts
        .update(key, known.createdRevision(), change)
        .thenCompose(
            outcome -> {
              if (outcome == Verdicts.Outcome.WRITTEN) {
                return CompletableFuture.completedFuture(registered(store.local(), key));
              }
              // Nothing was written, possibly because the local state was stale.
              return store
                  .linearizable()
                  .thenApply(fresh -> registered(fresh, key).equals(known) ? known : null);
            });
  }

  private static Drain registered(State state, InstanceKey key) {
    Drain found = find(state, key);
    if (found == null) {
      throw DiscoveryErrors.unknownInstance(key);
    }
    return found;
  }
}

package dev.muster.discovery.registration;

import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Takes running instances out of traffic and puts them back. Thread-safe and non-blocking. Futures
 * fail like those of {@link InstanceRegistry}.
 */
public final class InstanceDrains {
  private final ReplicatedStore store;
  private final InstanceStatusWriter statusWriter;
  private final LongSupplier clockMillis;

  public InstanceDrains(
      ReplicatedStore store, InstanceStatusWriter statusWriter, LongSupplier clockMillis) {
    this.store = store;
    this.statusWriter = statusWriter;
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
    public boolean isInEffect(State state) {
      Drain current = find(state, key);
      return current != null
          && current.createdRevision == createdRevision
          && sinceMillis != null
          && sinceMillis.equals(current.sinceMillis);
    }
  }

  /**
   * Starts a drain, unless the requester may not change the instance. A drain that is in progress
   * keeps its start time.
   */
  public CompletableFuture<Drain> begin(InstanceKey key, Requester requester) {
    long now = clockMillis.getAsLong();
    return update(
        key,
        requester,
        status -> status.drainingSinceMillis() == null ? status.withDraining(now) : status);
  }

  public CompletableFuture<Drain> end(InstanceKey key, Requester requester) {
    return update(key, requester, status -> status.withDraining(null));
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

  private CompletableFuture<Drain> update(
      InstanceKey key, Requester requester, UnaryOperator<InstanceStatus> change) {
    return DiscoveryErrors.retryLoop(key)
        .run(() ->
            requester
                .read(store, key)
                .thenCompose(state -> attempt(key, requester, state, change)));
  }

  private CompletableFuture<Attempt<Drain>> attempt(
      InstanceKey key, Requester requester, State state, UnaryOperator<InstanceStatus> change) {
    Drain current = require(state, key);
    requester.requireMayChange(key, Objects.requireNonNull(state.tree().find(key.path())));
    return statusWriter
        .by(requester.actor())
        .update(key, current.createdRevision(), requester.guards(key), change)
        .thenCompose(outcome -> {
          if (outcome == InstanceStatusWriter.UpdateOutcome.WRITTEN) {
            return CompletableFuture.completedFuture(Attempt.done(require(store.local(), key)));
          }
          // Nothing was written, possibly because the local state was stale.
          return store
              .linearizable()
              .thenApply(latest ->
                  require(latest, key).equals(current) ? Attempt.done(current) : Attempt.retry());
        });
  }

  private static Drain require(State state, InstanceKey key) {
    Drain found = find(state, key);
    if (found == null) {
      throw DiscoveryErrors.unknownInstance(key);
    }
    return found;
  }
}

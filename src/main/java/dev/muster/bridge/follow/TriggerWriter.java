package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the leader to sync a bridge's configuration. The request is stored as a trigger in the
 * {@link FollowRecord}, so any node can make it, and it survives a change of leader.
 */
@Singleton
public class TriggerWriter {
  private final OptimisticWriter writer;

  TriggerWriter(ReplicatedStore store) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
  }

  /**
   * Stores a trigger and returns its revision, without waiting for the sync. Fails if the bridge
   * does not exist or follows no configuration.
   *
   * @param force whether the sync overwrites the edits made on Muster so far, and confirms a mass
   *     deletion
   */
  public CompletableFuture<Long> put(BridgeKey key, boolean force) {
    return writer.run(
        key.path(), Infrastructure.getDefaultWorkerPool(), state -> put(state, key, force));
  }

  private static WriteDecision<Long> put(State state, BridgeKey key, boolean force) {
    Bridge bridge = key.require(state);
    if (!FollowedServers.follows(bridge)) {
      throw new MusterException(
          ErrorCode.INAPPLICABLE_CHANGE,
          "Bridge '" + key.name() + "' does not follow any configuration.");
    }
    FollowRecord record = FollowRecord.find(state, FollowedServers.recordId(bridge));
    return new WriteDecision.Submit<>(
        new Command.Transact(List.of(bridge.definitionUnchanged()), record.putTrigger(force)),
        Reply.Done::revision);
  }
}

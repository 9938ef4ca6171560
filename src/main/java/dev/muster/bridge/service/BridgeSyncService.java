package dev.muster.bridge.service;

import dev.muster.access.permission.Verb;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.follow.FollowRecord;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;

/** Asks the leader to sync a bridge's configuration. The request outlives the current leader. */
@Singleton
public class BridgeSyncService {
  private final OptimisticWriter writer;

  BridgeSyncService(ReplicatedStore store) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
  }

  public record BridgeSyncStarted(String name, long revision) {}

  /**
   * Triggers a sync without waiting for it.
   *
   * @param force whether to overwrite the edits made on Muster so far, and confirm a mass deletion
   */
  public Uni<Versioned<BridgeSyncStarted>> sync(Call call, BridgeKey key, boolean force) {
    return BridgeService.administer(call, Action.BRIDGE_SYNC, key)
        .requiring(Verb.PUBLISH, Addresses.configs(key.namespace()))
        .submit(
            () -> {
              call.recordAuditDetails(
                  Action.BRIDGE_SYNC,
                  String.join("/", BridgeService.address(key).segments()),
                  Map.of("force", Boolean.toString(force)));
              return writer.run(
                  key.path(),
                  Infrastructure.getDefaultWorkerPool(),
                  state -> trigger(state, key, force));
            },
            at -> Versioned.at(at, new BridgeSyncStarted(key.name(), at)).acceptedIf(true));
  }

  private static WriteDecision<Long> trigger(State state, BridgeKey key, boolean force) {
    Bridge bridge = key.require(state);
    if (!FollowedServers.follows(bridge)) {
      throw new MusterException(
          ErrorCode.INAPPLICABLE_CHANGE,
          "Bridge '" + key.name() + "' does not follow any configuration.");
    }
    FollowRecord record = FollowRecord.find(state, FollowedServers.target(bridge).recordId());
    return new WriteDecision.Submit<>(
        new Command.Transact(List.of(bridge.definitionUnchanged()), record.putTrigger(force)),
        Reply.Done::revision);
  }
}

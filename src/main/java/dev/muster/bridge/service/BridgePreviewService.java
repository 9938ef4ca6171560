package dev.muster.bridge.service;

import dev.muster.bridge.BridgeConnector;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeStatus;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.follow.FollowPlan;
import dev.muster.bridge.follow.FollowStatus;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.bridge.service.BridgeView.BridgeProblem;
import dev.muster.concurrent.Threads;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Shows what a bridge would do. A preview reads the other server, and changes nothing on either
 * side.
 */
@Singleton
public class BridgePreviewService {
  /**
   * A worker thread has the server's Vert.x context, which the outbound client must not inherit.
   */
  private static final Executor PREVIEW_THREADS = Threads.perTask("muster-bridge-preview");

  /** The most changes that a preview lists. Its status counts all of them. */
  public static final int CHANGES_MAX = 1_000;

  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(2, ErrorCode.TOO_MANY_TRANSFERS, "bridge previews");
  private final ReplicatedStore store;
  private final ChangePipeline pipeline;
  private final BridgeWriter writer;
  private final BridgeConnector connector;
  private final OutboundPolicy outbound;

  BridgePreviewService(
      ReplicatedStore store,
      ChangePipeline pipeline,
      BridgeWriter writer,
      BridgeConnector connector,
      OutboundPolicy outbound) {
    this.store = store;
    this.pipeline = pipeline;
    this.writer = writer;
    this.connector = connector;
    this.outbound = outbound;
  }

  public record BridgePreview(
      long instances,
      List<BridgeProblem> problems,
      List<KeyChange> changes,
      @Nullable FollowStatus config) {}

  public record KeyChange(String item, String action) {}

  /**
   * Returns the number of originals in the selected services, and the changes that a sync would
   * make to the configuration. The namespace need not exist yet. Fails if a setting is invalid, the
   * other server cannot be read, or too many previews are running.
   *
   * @param credential null to use the stored credential, or empty for none
   * @param force whether to plan a forced sync
   */
  public Uni<Versioned<BridgePreview>> preview(
      Call call,
      BridgeKey key,
      BridgeSettings settings,
      @Nullable String credential,
      boolean force) {
    var operation = BridgeService.authorize(call, Action.BRIDGE_PREVIEW, key, settings);
    return operation.run(() ->
        limit.run(() ->
            Workers.resumeOnEventLoop(
                Uni.createFrom()
                    .completionStage(
                        store
                            .linearizable()
                            .thenApplyAsync(
                                state ->
                                    Heap.FETCHES.call(
                                        () -> read(state, key, settings, credential, force)),
                                PREVIEW_THREADS)))));
  }

  private Versioned<BridgePreview> read(
      State state, BridgeKey key, BridgeSettings requested, @Nullable String given, boolean force) {
    BridgeSettings settings = requested.inNamespace(key.namespace());
    BridgeRules.check(settings, given, outbound);
    Bridge stored = key.findActive(state);
    String credential = writer.previewCredential(state, key, settings, given);
    try {
      RemoteRegistry.Listing listing = connector.registry(settings, credential).list();
      List<BridgeProblem> problems =
          listing.problems().stream()
              .filter(problem -> settings.imports() && settings.selects(problem.service()))
              .limit(BridgeStatus.PROBLEMS_MAX)
              .map(problem -> new BridgeProblem(problem.service(), problem.id(), problem.detail()))
              .toList();
      long instances =
          listing.instances().stream()
              .filter(each -> settings.selects(each.service()))
              .filter(each -> OriginMark.of(each.instance()) == null)
              .count();
      if (settings.config() == null) {
        return Versioned.at(
            state.revision(), new BridgePreview(instances, problems, List.of(), null));
      }
      String recordId =
          stored != null && stored.settings().hasSameRemote(settings)
              ? FollowedServers.recordId(stored)
              : "none";
      var target =
          new FollowPlan.Target(key.namespace(), key.name(), recordId, 0, false, settings.config());
      RemoteKeys keys = connector.keys(settings, credential);
      var plan = FollowPlan.read(pipeline, state, target, keys, force ? Long.MAX_VALUE : 0);
      List<KeyChange> changes =
          plan.steps().stream()
              .limit(CHANGES_MAX)
              .map(
                  step -> new KeyChange(step.item(), step.action().name().toLowerCase(Locale.ROOT)))
              .toList();
      return Versioned.at(
          state.revision(), new BridgePreview(instances, problems, changes, plan.preview()));
    } catch (RemoteException failure) {
      throw MusterException.field(
          "url", "Muster cannot read " + settings.url() + ": " + failure.getMessage() + ".");
    }
  }
}

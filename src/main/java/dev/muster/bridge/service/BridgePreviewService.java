package dev.muster.bridge.service;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.follow.FollowPlan;
import dev.muster.bridge.follow.FollowStatus;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.concurrent.Threads;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.secret.Credentials;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Reads the other server with a bridge's settings, without storing or changing anything. */
@Singleton
public class BridgePreviewService {
  /**
   * A worker thread has the server's Vert.x context, which the outbound client must not inherit.
   */
  private static final Executor PREVIEW_THREADS = Threads.perTask("muster-bridge-preview");

  public static final int CHANGES_MAX = 1_000;

  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(2, ErrorCode.TOO_MANY_TRANSFERS, "bridge previews");
  private final ReplicatedStore store;
  private final ChangePipeline pipeline;
  private final Credentials credentials;
  private final BridgeConnector connector;
  private final OutboundPolicy outbound;
  private final OutboundHttp http;

  BridgePreviewService(
      ReplicatedStore store,
      ChangePipeline pipeline,
      Credentials credentials,
      BridgeConnector connector,
      OutboundPolicy outbound,
      OutboundHttp http) {
    this.store = store;
    this.pipeline = pipeline;
    this.credentials = credentials;
    this.connector = connector;
    this.outbound = outbound;
    this.http = http;
  }

  public record BridgePreview(
      long instances, List<KeyChange> changes, @Nullable FollowStatus config) {}

  public record KeyChange(String item, String action) {}

  /**
   * Returns what storing the settings would lead to. The namespace need not exist yet.
   *
   * @param credential null for the stored one
   * @param force whether to plan a forced sync
   */
  public Uni<Versioned<BridgePreview>> preview(
      Call call,
      BridgeKey key,
      BridgeSettings settings,
      @Nullable String credential,
      boolean force) {
    var operation = BridgeService.authorize(call, Action.BRIDGE_PREVIEW, key, settings);
    return operation.run(
        () ->
            limit.run(
                () ->
                    Workers.resumeOnEventLoop(
                        Uni.createFrom()
                            .completionStage(
                                store
                                    .linearizable()
                                    .thenApplyAsync(
                                        state -> read(state, key, settings, credential, force),
                                        PREVIEW_THREADS)))));
  }

  private Versioned<BridgePreview> read(
      State state, BridgeKey key, BridgeSettings settings, @Nullable String given, boolean force) {
    BridgeRules.check(settings, given, outbound);
    Bridge found = key.find(state);
    Bridge stored = found == null || found.definition().deleted() ? null : found;
    String credential = credential(state, key, settings, stored, given);
    try {
      long instances =
          connector.open(settings, credential).list().instances().stream()
              .filter(each -> settings.selects(each.service()))
              .filter(each -> OriginMark.of(each.instance()) == null)
              .count();
      if (settings.config() == null) {
        return Versioned.at(state.revision(), new BridgePreview(instances, List.of(), null));
      }
      FollowPlan.Target target =
          stored != null && stored.settings().hasSameRemote(settings)
              ? FollowedServers.target(stored)
              : new FollowPlan.Target(key.namespace(), key.name(), "none", 0);
      RemoteKeys keys = FollowedServers.keys(http, settings, credential);
      var plan =
          new FollowPlan(
              pipeline,
              state,
              target,
              keys,
              keys.list(state, key.namespace()),
              force ? Long.MAX_VALUE : 0);
      List<KeyChange> changes =
          plan.steps().stream()
              .limit(CHANGES_MAX)
              .map(
                  step -> new KeyChange(step.item(), step.action().name().toLowerCase(Locale.ROOT)))
              .toList();
      return Versioned.at(state.revision(), new BridgePreview(instances, changes, plan.preview()));
    } catch (RemoteException failure) {
      throw MusterException.field(
          "url", "Muster cannot read " + settings.url() + ": " + failure.getMessage() + ".");
    }
  }

  /** Fails as storing the bridge would, for example without a master key. */
  private String credential(
      State state,
      BridgeKey key,
      BridgeSettings settings,
      @Nullable Bridge stored,
      @Nullable String given) {
    String owner = Bridge.credentialOwner(key.name());
    if (given == null) {
      String kept = BridgeWriter.keptCredential(stored, settings);
      return credentials.decryptIfSet(state, key.namespace(), owner, kept);
    }
    if (!given.isEmpty()) {
      credentials.encrypt(
          state, key.namespace(), owner, given, new ArrayList<>(), new ArrayList<>());
    }
    return given;
  }
}

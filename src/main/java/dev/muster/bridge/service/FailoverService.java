package dev.muster.bridge.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.ResourceAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.follow.FailoverGap;
import dev.muster.bridge.follow.FailoverGaps;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.RegionLag;
import dev.muster.bridge.follow.RoleChanges;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks whether a standby is ready for its promotion, and tells an old primary of one. */
@Singleton
public class FailoverService {
  /** Who administers this may let a bridge follow roles and tokens. */
  static final Address ACCESS = Address.of("access");

  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final RoleChanges roles;
  private final SourceTransfer sources;
  private final OutboundPolicy outbound;
  private final RegionLag lag;

  FailoverService(
      ReplicatedStore store,
      BlockingQueries queries,
      RoleChanges roles,
      SourceTransfer sources,
      OutboundPolicy outbound,
      RegionLag lag) {
    this.store = store;
    this.queries = queries;
    this.roles = roles;
    this.sources = sources;
    this.outbound = outbound;
    this.lag = lag;
  }

  /**
   * What a promotion would lose.
   *
   * @param standbys the bridges that follow the same cluster, as far as the caller may read them
   * @param hiddenStandbys the number of the others
   */
  public record FailoverCheck(
      boolean ready,
      @Nullable Long lagMillis,
      List<FailoverGap> gaps,
      List<StandbyBridge> standbys,
      int hiddenStandbys) {}

  public record StandbyBridge(String namespace, String bridge) {}

  /** Whether a namespace refuses changes, because its standby has been promoted. */
  public record RegionStatus(boolean superseded) {}

  /** Fails if the bridge follows no region. */
  public Uni<Versioned<FailoverCheck>> check(Call call, BridgeKey key, ReadOptions options) {
    return call.perform(Action.READ, Addresses.services(key.namespace()))
        .requiring(Verb.READ, Addresses.configs(key.namespace()))
        .run(() -> queries.readOnWorker(call, options, state -> check(call, state, key)));
  }

  private FailoverCheck check(Call call, State state, BridgeKey key) {
    Bridge bridge = key.require(state);
    if (!FollowedServers.followsRegion(bridge)) {
      throw new MusterException(
          ErrorCode.INAPPLICABLE_CHANGE,
          "Bridge '" + key.name() + "' does not follow the configuration of another region.");
    }
    var found = new FailoverGaps(state, bridge);
    List<FailoverGap> gaps = found.list(sources, outbound, store.clock().millis());
    List<Bridge> all = found.standbys();
    List<StandbyBridge> visible =
        all.stream()
            .filter(other -> call.isAllowed(Verb.READ, Addresses.services(other.namespace())))
            .map(other -> new StandbyBridge(other.namespace(), other.name()))
            .toList();
    return new FailoverCheck(
        gaps.isEmpty(),
        lag.millis(state, bridge),
        gaps.stream().map(gap -> redact(call, key.namespace(), gap)).distinct().toList(),
        visible,
        all.size() - visible.size());
  }

  /** Removes the name of something that the caller could not list in this cluster either. */
  private static FailoverGap redact(Call call, String namespace, FailoverGap gap) {
    boolean mayKnow =
        switch (gap.kind()) {
          case FailoverGap.ACCESS -> call.isAllowed(Verb.ADMIN, ACCESS);
          case FailoverGap.NAMESPACE -> call.isAllowed(Verb.READ, Addresses.NAMESPACES);
          case FailoverGap.WEBHOOK -> call.isAllowed(Verb.ADMIN, Addresses.namespace(namespace));
          case FailoverGap.PROMETHEUS -> call.isAllowed(Verb.READ, Addresses.namespace(namespace));
          default -> true;
        };
    return mayKnow || gap.name().isEmpty()
        ? gap
        : new FailoverGap(gap.kind(), "", "Some are missing. An administrator can list them.");
  }

  public Uni<Versioned<RegionStatus>> status(Call call, String namespace, ReadOptions options) {
    return call.perform(Action.READ, Addresses.services(NamespaceChecks.requireName(namespace)))
        .run(() ->
            queries.read(
                call,
                options,
                state -> {
                  NamespaceChecks.requireExists(state, namespace);
                  return new RegionStatus(StandbyNodes.isSuperseded(state, namespace));
                }));
  }

  /**
   * Makes a namespace refuse changes. The caller must administer it, and so could freeze it too, or
   * be trusted as its standby.
   */
  public Uni<Versioned<RegionStatus>> supersede(
      Call call, String namespace, @Nullable String promotion) {
    Address address = Addresses.namespace(NamespaceChecks.requireName(namespace));
    boolean isStandby = call.isAllowed(Verb.ADMIN, ResourceAddresses.STANDBY);
    return call.withAuditSubject(address)
        .perform(Action.REGION_SUPERSEDE, isStandby ? ResourceAddresses.STANDBY : address)
        .requiring(Verb.READ, Addresses.configs(namespace))
        .submit(
            () -> {
              if (promotion == null || !NamespaceNodes.isName(promotion)) {
                throw MusterException.invalidField(
                    "promotion", "must be " + NamespaceNodes.NAME_RULE);
              }
              return roles.supersede(namespace, promotion);
            },
            revision -> statusAt(revision, namespace));
  }

  public Uni<Versioned<RegionStatus>> resume(Call call, String namespace) {
    return call.perform(
            Action.REGION_RESUME, Addresses.namespace(NamespaceChecks.requireName(namespace)))
        .submit(() -> roles.resume(namespace), revision -> statusAt(revision, namespace));
  }

  private Versioned<RegionStatus> statusAt(long revision, String namespace) {
    return Versioned.at(
        revision, new RegionStatus(StandbyNodes.isSuperseded(store.local(), namespace)));
  }
}

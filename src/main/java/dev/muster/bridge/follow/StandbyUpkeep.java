package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.follow.NamespaceSetup.Succession;
import dev.muster.bridge.follow.OldPrimary.OldPrimaryState;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's work on a namespace that has stopped following a region. If it was promoted, the
 * leader tells the old primary and reports the differences. Otherwise it removes what the following
 * has left. Polls block, and must not overlap.
 */
final class StandbyUpkeep {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final FollowJob.Connector connector;
  private final String namespace;

  private @Nullable RegionKeys remote;
  private long remoteRevision;

  /** The revisions of this region's items and of its record at the last successful read. */
  private List<Long> comparedRevisions = List.of();

  StandbyUpkeep(
      ReplicatedStore store, Secrets secrets, FollowJob.Connector connector, String namespace) {
    this.store = store;
    this.secrets = secrets;
    this.connector = connector;
    this.namespace = namespace;
  }

  void poll() {
    cleanUp();
    State state = store.local();
    var record = new StandbyRecord(state, namespace);
    StandbyRecord.Promoted promoted = record.promoted();
    Bridge bridge = promoted == null ? null : bridgeToOldPrimary(state, namespace, promoted);
    if (promoted == null || bridge == null) {
      return;
    }
    OldPrimary found;
    try {
      found = Heap.FETCHES.call(() -> watch(record, bridge, promoted));
    } catch (RemoteException | SecretException unreachable) {
      comparedRevisions = List.of();
      found = OldPrimary.UNREACHABLE;
    }
    Follower.writeIfAny(
        new GuardedStore(store, record.unchanged()), record.put(StandbyRecord.OLD_PRIMARY, found));
  }

  /**
   * Returns the bridge that was promoted, unless it has been deleted, redirected or follows again.
   */
  static @Nullable Bridge bridgeToOldPrimary(
      State state, String namespace, StandbyRecord.Promoted promoted) {
    return Bridge.list(state, namespace).stream()
        .filter(bridge -> !bridge.definition().deleted() && bridge.settings().config() == null)
        .filter(bridge -> FollowedServers.recordId(bridge).equals(promoted.recordId()))
        .findFirst()
        .orElse(null);
  }

  private void cleanUp() {
    var record = new StandbyRecord(store.local(), namespace);
    FollowPlan.Target follower = record.isOrphan() ? null : record.follower();
    if (record.has(StandbyRecord.ACCESS)
        && (follower == null || !follower.config().followsAccess())) {
      new FollowedAccess(record.state(), namespace).withdraw(unlessChanged(record));
      return;
    }
    List<Change> changes = new ArrayList<>();
    if (record.isOrphan()) {
      changes.add(new Change.DeleteSubtree(StandbyNodes.path(namespace)));
    } else if (follower == null) {
      changes.addAll(record.deleteFollowed());
      changes.addAll(RoleChanges.undoDemotion(record));
      changes.addAll(new FollowedWebhooks(record).createNext());
    }
    Follower.writeIfAny(unlessChanged(record), changes);
  }

  /** Returns a store that rejects a write once the namespace has another role or other bridges. */
  private ReplicatedStore unlessChanged(StandbyRecord record) {
    State state = record.state();
    Path bridges = NamespaceNodes.bridges(namespace);
    return new GuardedStore(
        store,
        record.unchanged(),
        ChangeRule.unchanged(state, namespace),
        state.tree().find(bridges) == null
            ? new Guard.Absent(bridges)
            : new Guard.Unchanged(bridges, state.revision()));
  }

  private OldPrimary watch(StandbyRecord record, Bridge bridge, StandbyRecord.Promoted promoted) {
    State state = record.state();
    if (remote == null || remoteRevision != bridge.revision()) {
      remote = (RegionKeys) connector.keys(state, bridge);
      remoteRevision = bridge.revision();
      comparedRevisions = List.of();
    }
    RegionKeys keys = remote;
    OldPrimary last = record.oldPrimary();
    List<Long> revisions =
        List.of(
            state.tree().subtreeRevision(NamespaceNodes.configs(namespace)),
            state.tree().subtreeRevision(StandbyNodes.path(namespace)));
    if (last != null && revisions.equals(comparedRevisions) && !keys.hasChanged()) {
      return last;
    }
    ConfigSnapshot snapshot = keys.snapshot();
    OldPrimaryState found = announce(keys, snapshot, bridge.isRestored(state), promoted);
    comparedRevisions = revisions;
    long followed = snapshot.epoch().equals(promoted.epoch()) ? promoted.revision() : 0;
    List<String> differences =
        snapshot.items().stream()
            .filter(item -> found != OldPrimaryState.FOLLOWING && item.revision() > followed)
            .filter(item -> !item.isStoredIn(state, namespace, secrets))
            .map(item -> new KeyProblem(item.name(), "").forDisplay().item())
            .toList();
    return new OldPrimary(
        found, differences.size(), differences.stream().limit(FollowStatus.PROBLEMS_MAX).toList());
  }

  /**
   * Tells the old primary of the promotion, unless it knows, and returns its state.
   *
   * @param isRestored whether the promotion is from a backup, and so may have been reversed since
   */
  private static OldPrimaryState announce(
      RegionKeys keys,
      ConfigSnapshot snapshot,
      boolean isRestored,
      StandbyRecord.Promoted promoted) {
    NamespaceSetup setup = snapshot.setup();
    Succession succession = setup == null ? null : setup.succession();
    if (succession == null) {
      return snapshot.upstream().isEmpty() ? OldPrimaryState.WRITABLE : OldPrimaryState.FOLLOWING;
    }
    if (succession.following()) {
      return OldPrimaryState.FOLLOWING;
    }
    if (succession.knownPromotion().equals(promoted.id())) {
      return succession.superseded() ? OldPrimaryState.SUPERSEDED : OldPrimaryState.RESUMED;
    }
    if (succession.maySupersede() && !isRestored) {
      keys.announcePromotion(promoted.id());
      return OldPrimaryState.SUPERSEDED;
    }
    return succession.superseded() ? OldPrimaryState.SUPERSEDED : OldPrimaryState.WRITABLE;
  }
}

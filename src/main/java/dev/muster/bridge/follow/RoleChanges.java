package dev.muster.bridge.follow;

import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.config.JsonRecords;
import dev.muster.config.WriteResult;
import dev.muster.config.change.RolloutEnd;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.error.SuggestedCommand;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Moves a namespace between its roles among regions. A standby is promoted to the primary. The old
 * primary is then superseded, and refuses changes. It is demoted to a standby once it follows.
 */
@Singleton
public class RoleChanges {

  private final OptimisticWriter writer;
  private final BridgeWriter bridges;
  private final SourceTransfer sources;

  public RoleChanges(ReplicatedStore store, BridgeWriter bridges, SourceTransfer sources) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
    this.bridges = bridges;
    this.sources = sources;
  }

  /**
   * Stores a bridge. If that only ends its following of a region, the same transaction promotes the
   * namespace.
   *
   * @param authorize gets the settings that are replaced, and throws to keep them
   */
  public CompletableFuture<BridgeWriter.Written> putBridge(
      BridgeKey key,
      BridgeSettings settings,
      @Nullable String credential,
      Consumer<BridgeSettings> authorize) {
    return bridges
        .put(
            key,
            settings,
            credential,
            (state, before) -> {
              authorize.accept(before.settings());
              FollowPlan.Target follower = new StandbyRecord(state, key.namespace()).follower();
              boolean promotes =
                  follower != null
                      && follower.bridge().equals(key.name())
                      && settings.config() == null
                      && before.settings().hasSameRemote(settings.inNamespace(key.namespace()));
              return promotes ? promote(state, Objects.requireNonNull(follower)) : List.of();
            })
        .thenCompose(written -> createWebhooks(key.namespace()).handle((done, failure) -> written));
  }

  /** Creates the webhooks of a promotion at once. If that fails, the leader does it later. */
  private CompletableFuture<Long> createWebhooks(String namespace) {
    State state = writer.store().local();
    return new StandbyRecord(state, namespace).has(StandbyRecord.WAITING_WEBHOOKS)
        ? update(namespace, record -> new FollowedWebhooks(record).createNext())
            .thenCompose(revision -> createWebhooks(namespace))
        : CompletableFuture.completedFuture(state.revision());
  }

  private List<Change> promote(State state, FollowPlan.Target target) {
    String namespace = target.namespace();
    var record = new StandbyRecord(state, namespace);
    FollowRecord follow = FollowRecord.find(state, target.recordId());
    if (follow.progress().epoch().isEmpty() && record.demotion() == null) {
      return List.of(); // The bridge has never read the other region.
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Require(record.unchanged()));
    changes.add(new Change.Require(ChangeRule.unchanged(state, namespace)));
    Map<String, String> own =
        Objects.requireNonNull(NamespaceNodes.find(state, namespace)).attributes();
    StandbyRecord.Dormant dormant = record.dormantOf(target);
    if (dormant != null) {
      var settings = FollowedSettings.of(state, namespace, dormant.settings());
      long nowMillis = state.plausibleMillis(System.currentTimeMillis());
      changes.addAll(
          settings.put(
              state, namespace, settings.promoted(nowMillis).minus(StandbyNodes.SUPERSEDED)));
      Set<String> behind = target.backlogUpdate(state).applyTo(follow.backlog()).items();
      changes.addAll(activateSource(record, target, dormant, behind));
      changes.addAll(new FollowedWebhooks(record).promote(dormant));
    } else if (record.demotion() != null) {
      throw new MusterException(
          ErrorCode.INAPPLICABLE_CHANGE,
          "The bridge has not read the other region's setup, and this region's own is out of date."
              + " To use that anyway, delete the bridge and run "
              + SuggestedCommand.in(namespace, "bridge resume-writes")
              + ".");
    }
    changes.addAll(
        record.put(
            StandbyRecord.PROMOTED,
            new StandbyRecord.Promoted(
                UUID.randomUUID().toString(),
                target.recordId(),
                follow.progress().epoch(),
                follow.progress().completeRevision(),
                own)));
    if (target.config().followsAccess()) {
      changes.addAll(record.putTexts(StandbyRecord.INHERITED, record.accessMarks().tokens()));
      changes.addAll(record.putTexts(StandbyRecord.INHERITED_ROLES, record.accessMarks().roles()));
      changes.addAll(record.delete(StandbyRecord.ACCESS));
    }
    // The processes may run newer content than this region has received.
    changes.addAll(new Restarts(state, namespace).pause(Restarts.Pause.FAILOVER));
    changes.addAll(record.deleteFollowed());
    changes.addAll(
        record.delete(
            StandbyNodes.demotion(namespace).name(),
            StandbyNodes.served(namespace).name(),
            StandbyRecord.OLD_PRIMARY,
            StandbyRecord.EPOCHS));
    return Collections.unmodifiableList(changes);
  }

  /** A source that an operator has given the standby stays, whereas a former primary's is stale. */
  private List<Change> activateSource(
      StandbyRecord record,
      FollowPlan.Target target,
      StandbyRecord.Dormant dormant,
      Set<String> behind) {
    State state = record.state();
    Path path = NamespaceNodes.source(record.namespace());
    boolean exists = state.tree().find(path) != null;
    if (exists && record.demotion() == null) {
      return List.of();
    }
    SourceCopy copy = record.source();
    List<Change> activation =
        copy == null
            ? List.of()
            : sources.activate(
                state,
                record.namespace(),
                copy,
                dormant.credentials(),
                target.config().followsLabels(),
                behind);
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.Require(
            exists ? new Guard.Unchanged(path, state.revision()) : new Guard.Absent(path)));
    changes.addAll(
        activation.isEmpty() && exists ? List.of(new Change.DeleteSubtree(path)) : activation);
    return Collections.unmodifiableList(changes);
  }

  /**
   * Makes a namespace refuse changes, because its standby has been promoted. Does nothing if it
   * knows of that promotion, or is a standby itself by now. Returns the revision.
   */
  public CompletableFuture<Long> supersede(String namespace, String promotion) {
    return update(
        namespace,
        record -> {
          if (record.knownPromotion().equals(promotion) || record.follower() != null) {
            return List.of();
          }
          List<Change> changes =
              new ArrayList<>(record.put(StandbyRecord.KNOWN_PROMOTION, promotion));
          changes.add(setAttributes(record, own -> own.plus(StandbyNodes.SUPERSEDED, "true")));
          return changes;
        });
  }

  /** Lets a superseded namespace accept changes again. Returns the revision. */
  public CompletableFuture<Long> resume(String namespace) {
    return update(
        namespace,
        record ->
            StandbyNodes.isSuperseded(record.state(), namespace)
                ? List.of(setAttributes(record, own -> own.minus(StandbyNodes.SUPERSEDED)))
                : List.of());
  }

  private CompletableFuture<Long> update(
      String namespace, Function<StandbyRecord, List<Change>> plan) {
    return writer.run(
        StandbyNodes.path(namespace),
        state -> {
          if (!NamespaceNodes.exists(state, namespace)) {
            throw WriteResult.Rejected.unknownNamespace(namespace).toException();
          }
          var record = new StandbyRecord(state, namespace);
          List<Change> changes = plan.apply(record);
          return changes.isEmpty()
              ? new WriteDecision.Return<>(state.revision())
              : new WriteDecision.Submit<>(
                  new Command.Transact(
                      List.of(record.unchanged(), ChangeRule.unchanged(state, namespace)), changes),
                  Reply.Done::revision);
        });
  }

  private static Change setAttributes(
      StandbyRecord record, UnaryOperator<PSortedMap<String, String>> update) {
    Node node = Objects.requireNonNull(NamespaceNodes.find(record.state(), record.namespace()));
    return new Change.SetAttributes(
        NamespaceNodes.path(record.namespace()), update.apply(node.attributes()));
  }

  /**
   * Turns a former primary that has begun to follow into a standby. Its source, and the webhooks
   * that the new primary has too, become dormant. Its gates become those that it last had as a
   * standby, or none. Its own rollouts are aborted. Blocks.
   */
  static void demoteIfReplaced(
      ReplicatedStore store, FollowPlan.Target target, NamespaceSetup setup) {
    String namespace = target.namespace();
    State state = store.local();
    var record = new StandbyRecord(state, namespace);
    StandbyRecord.Promoted promoted = record.promoted();
    String epoch = new SnapshotReader(state, namespace, List.of("")).versionOnly().epoch();
    boolean wasPrimary =
        promoted != null
            || StandbyNodes.isSuperseded(state, namespace)
            || setup.succession().promotedFrom().equals(ConfigSnapshot.lineage(epoch));
    if (!wasPrimary || record.demotion() != null) {
      return;
    }
    abortOwnRollouts(store, target);
    var settings =
        FollowedSettings.of(state, namespace, promoted == null ? Map.of() : promoted.ownSettings());
    List<Change> changes =
        new ArrayList<>(
            settings.put(
                state, namespace, settings.withOtherGates().minus(StandbyNodes.SUPERSEDED)));
    String webhooks =
        setup.webhooks().stream()
            .map(SetupWebhook::name)
            .filter(NamespaceNodes::isName)
            .limit(FollowedWebhooks.WEBHOOKS_MAX)
            .collect(Collectors.joining("\n"));
    changes.addAll(
        record.put(
            StandbyNodes.demotion(namespace).name(),
            JsonRecords.encode(new StandbyRecord.Texts(settings.local().attributes())),
            Map.of(StandbyNodes.WEBHOOKS, webhooks)));
    changes.addAll(record.put(StandbyRecord.KNOWN_PROMOTION, setup.succession().promotion()));
    changes.addAll(
        record.delete(
            StandbyRecord.PROMOTED,
            StandbyRecord.OLD_PRIMARY,
            StandbyRecord.INHERITED,
            StandbyRecord.INHERITED_ROLES,
            StandbyRecord.WAITING_WEBHOOKS));
    // The labels keep their files, and get sources again after the next promotion.
    SharedLabel.list(state, namespace).stream()
        .map(label -> NamespaceNodes.source(label.namespace()))
        .filter(path -> state.tree().find(path) != null)
        .forEach(path -> changes.add(new Change.DeleteSubtree(path)));
    Follower.write(
        new GuardedStore(store, record.unchanged(), ChangeRule.unchanged(state, namespace)),
        changes);
  }

  /** They would hold up the new primary's changes, or publish a change that it does not have. */
  private static void abortOwnRollouts(ReplicatedStore store, FollowPlan.Target target) {
    var reason = new Publication(target.author(), "This region has become a standby");
    for (ChangeRollout rollout : ChangeRollout.list(store.local(), target.namespace())) {
      if (!rollout.first().publication().author().equals(target.author())) {
        State state = store.local();
        PlannedWrite abort = RolloutEnd.abort(state, rollout, ChangeRecord.End.ABORTED, reason);
        Attempt<WriteResult> attempt = PlanWriter.submit(store, state, abort).join();
        if (!(attempt instanceof Attempt.Done<WriteResult> done)) {
          // The rollout has changed, and the next sync tries again.
          throw new GuardedStore.ObsoleteSyncException();
        }
        done.result().orThrow();
      }
    }
  }

  /**
   * Returns the changes for a former primary that stops following without a promotion. It gets its
   * gates back, and refuses changes again.
   */
  static List<Change> undoDemotion(StandbyRecord record) {
    StandbyRecord.Texts before = record.demotion();
    if (before == null) {
      return List.of();
    }
    String namespace = record.namespace();
    var settings = FollowedSettings.of(record.state(), namespace, before.byName());
    List<Change> changes = new ArrayList<>(record.delete(StandbyNodes.demotion(namespace).name()));
    changes.addAll(
        settings.put(
            record.state(),
            namespace,
            settings.withOtherGates().plus(StandbyNodes.SUPERSEDED, "true")));
    return Collections.unmodifiableList(changes);
  }
}

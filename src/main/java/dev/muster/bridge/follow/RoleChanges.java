package dev.muster.bridge.follow;

import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.config.JsonRecords;
import dev.muster.config.WriteResult;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.review.ChangeRule;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.RemoteException;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashSet;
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
  private static final int WEBHOOKS_MAX = 10;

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
    return bridges.put(
        key,
        settings,
        credential,
        (state, before) -> {
          authorize.accept(before.settings());
          FollowPlan.Target follower = new StandbyRecord(state, key.namespace()).follower();
          boolean promotes =
              state.settings().has(Feature.STANDBY)
                  && follower != null
                  && follower.bridge().equals(key.name())
                  && settings.config() == null
                  && before.settings().hasSameRemote(settings.inNamespace(key.namespace()));
          return promotes ? promote(state, Objects.requireNonNull(follower)) : List.of();
        });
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
          settings.put(namespace, settings.promoted(nowMillis).minus(StandbyNodes.SUPERSEDED)));
      Set<String> behind =
          target.backlogUpdate(state).applyTo(follow.backlog(state, namespace)).items();
      changes.addAll(activateSource(record, target, dormant, behind));
      changes.addAll(activateWebhooks(record, dormant));
    } else if (record.demotion() != null) {
      throw new MusterException(
          ErrorCode.INAPPLICABLE_CHANGE,
          "The bridge has not read the other region's setup, and this region's own is out of date."
              + " To use that anyway, delete the bridge and run 'muster bridge resume-writes'.");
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
    if (target.followsAccess()) {
      changes.addAll(record.putTexts(StandbyRecord.INHERITED, record.accessMarks().tokens()));
      changes.addAll(record.delete(StandbyRecord.ACCESS));
    }
    changes.addAll(record.deleteFollowed());
    changes.addAll(
        record.delete(
            StandbyNodes.demotion(namespace).name(),
            StandbyNodes.served(namespace).name(),
            StandbyRecord.OLD_PRIMARY,
            StandbyRecord.EPOCHS));
    return changes;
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
                target.followsLabels(),
                behind);
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.Require(
            exists ? new Guard.Unchanged(path, state.revision()) : new Guard.Absent(path)));
    changes.addAll(
        activation.isEmpty() && exists ? List.of(new Change.DeleteSubtree(path)) : activation);
    return changes;
  }

  private static List<Change> activateWebhooks(
      StandbyRecord record, StandbyRecord.Dormant dormant) {
    State state = record.state();
    String namespace = record.namespace();
    List<Change> changes = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (Webhook webhook : Webhook.list(state, namespace)) {
      if (StandbyNodes.dormantWebhooks(state, namespace).contains(webhook.name())) {
        changes.add(new Change.Delete(Webhook.path(namespace, webhook.name())));
      } else {
        names.add(webhook.name());
      }
    }
    for (SetupWebhook webhook : dormant.webhooks()) {
      if (names.size() < WEBHOOKS_MAX && names.add(webhook.name())) {
        Path path = Webhook.path(namespace, webhook.name());
        changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
        changes.add(
            new Change.Put(
                path, Bytes.EMPTY, settings(webhook, dormant.credentials()).attributes()));
      }
    }
    return changes;
  }

  private static Webhook.Settings settings(SetupWebhook webhook, Map<String, String> encrypted) {
    return new Webhook.Settings(
        webhook.url(),
        Webhook.Format.valueOf(webhook.format()),
        webhook.events(),
        encrypted.getOrDefault(Webhook.credentialOwner(webhook.name(), "url"), ""),
        encrypted.getOrDefault(Webhook.credentialOwner(webhook.name(), "secret"), ""));
  }

  /** Fails unless a promotion could store the webhooks. */
  static void checkWebhooks(List<SetupWebhook> webhooks) {
    Limits.requireAtMost("namespace.webhooks", webhooks.size(), WEBHOOKS_MAX, "webhooks");
    for (SetupWebhook webhook : webhooks) {
      if (!NamespaceNodes.isName(webhook.name())) {
        throw new RemoteException("The other region has sent an invalid name of a webhook.");
      }
      HttpUrl.parse(webhook.url(), "secret");
      settings(webhook, Map.of()).attributes();
    }
  }

  /** Returns the followed webhooks that the standby's own ones would keep out. */
  static List<String> displacedWebhooks(StandbyRecord record, StandbyRecord.Dormant dormant) {
    Set<String> names = new HashSet<>();
    Webhook.list(record.state(), record.namespace()).forEach(own -> names.add(own.name()));
    StandbyNodes.dormantWebhooks(record.state(), record.namespace()).forEach(names::remove);
    List<String> displaced = new ArrayList<>();
    for (SetupWebhook webhook : dormant.webhooks()) {
      if (names.size() >= WEBHOOKS_MAX || !names.add(webhook.name())) {
        displaced.add(webhook.name());
      }
    }
    return displaced;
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
          if (!state.settings().has(Feature.STANDBY)) {
            throw new MusterException(
                ErrorCode.INAPPLICABLE_CHANGE,
                "Regions need all members of the cluster to be upgraded.");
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
   * standby, or none. Blocks.
   */
  static void demoteIfReplaced(ReplicatedStore store, String namespace, NamespaceSetup setup) {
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
    var settings =
        FollowedSettings.of(state, namespace, promoted == null ? Map.of() : promoted.ownSettings());
    List<Change> changes =
        new ArrayList<>(
            settings.put(namespace, settings.withOtherGates().minus(StandbyNodes.SUPERSEDED)));
    String webhooks =
        setup.webhooks().stream()
            .map(SetupWebhook::name)
            .filter(NamespaceNodes::isName)
            .limit(WEBHOOKS_MAX)
            .collect(Collectors.joining("\n"));
    changes.addAll(
        record.put(
            StandbyNodes.demotion(namespace).name(),
            JsonRecords.encode(new StandbyRecord.Texts(settings.local().attributes())),
            Map.of(StandbyNodes.WEBHOOKS, webhooks)));
    changes.addAll(record.put(StandbyRecord.KNOWN_PROMOTION, setup.succession().promotion()));
    changes.addAll(
        record.delete(StandbyRecord.PROMOTED, StandbyRecord.OLD_PRIMARY, StandbyRecord.INHERITED));
    // The labels keep their files, and get sources again after the next promotion.
    SharedLabel.list(state, namespace).stream()
        .map(label -> NamespaceNodes.source(label.namespace()))
        .filter(path -> state.tree().find(path) != null)
        .forEach(path -> changes.add(new Change.DeleteSubtree(path)));
    Follower.write(
        new GuardedStore(store, record.unchanged(), ChangeRule.unchanged(state, namespace)),
        changes);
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
        settings.put(namespace, settings.withOtherGates().plus(StandbyNodes.SUPERSEDED, "true")));
    return changes;
  }
}

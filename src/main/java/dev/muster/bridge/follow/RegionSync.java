package dev.muster.bridge.follow;

import dev.muster.bridge.engine.SyncContext;
import dev.muster.bridge.follow.ConfigSnapshot.SnapshotItem;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.SecretCopies;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.BacklogUpdate;
import dev.muster.config.change.source.ChangeSource;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.change.source.Reconciler;
import dev.muster.config.effective.Preview;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the changes in another region's snapshot to the {@link Backlog}, and lets the {@link
 * Reconciler} deliver them. All methods block, and syncs must not overlap.
 */
final class RegionSync {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final FollowPlan.Target target;
  private final RegionLag lag;
  private final String namespace;

  /** The requests that hold all differences that a read found, with their versions. */
  private Map<Long, Long> proposed = Map.of();

  private long proposedReadMillis;

  RegionSync(ReplicatedStore store, Secrets secrets, FollowPlan.Target target, RegionLag lag) {
    this.store = store;
    this.secrets = secrets;
    this.target = target;
    this.lag = lag;
    this.namespace = target.namespace();
  }

  /**
   * Reads the other region, writes the schemas and then the items, and returns the status to store.
   * Fails if the region cannot be read, may have lost data, or follows this one.
   */
  FollowStatus run(RegionKeys keys, long forcedRevision) {
    confirmPublishedRequests();
    long readMillis = lag.nowMillis();
    ConfigSnapshot snapshot = keys.snapshot();
    FollowRecord record = FollowRecord.find(store.local(), target.recordId());
    // The namespace remembers the epoch too, because another URL gives the bridge a new record.
    var standby = new StandbyRecord(store.local(), namespace);
    Map<String, String> epochs = new HashMap<>(standby.texts(StandbyRecord.EPOCHS));
    String epoch =
        record.progress().epoch().isEmpty()
            ? epochs.getOrDefault(target.bridge(), "")
            : record.progress().epoch();
    if (standby.isOrphan()) {
      throw new GuardedStore.ObsoleteSyncException(); // The leader is about to remove it.
    }
    if (!epoch.isEmpty() && !epoch.equals(snapshot.epoch()) && forcedRevision == 0) {
      throw new RemoteException(
          "The other region was rebuilt or restored from a backup, and may lack changes that this"
              + " one has. Cut over, or force a sync to follow it anyway.");
    }
    // This precedes the refusal, so that every region in a cycle learns of the cycle.
    save(record.progress().afterReading(snapshot), record.backlog());
    if (snapshot.upstream().contains(target.recordId())) {
      throw new RemoteException(
          "The regions follow each other's configuration. Cut over in the one where it is edited.");
    }
    epochs.put(target.bridge(), snapshot.epoch());
    Follower.writeIfAny(store, standby.putTexts(StandbyRecord.EPOCHS, epochs));
    var setup = new FollowedSetup(store, secrets, target, snapshot);
    setup.beforeItems();
    List<KeyProblem> readable = encryptCopies(snapshot);
    var schemas = new FollowedSchemas(store, secrets, target);
    boolean isForced = forcedRevision != 0;
    List<KeyProblem> waiting = schemas.sync(snapshot, isForced);
    Supplier<List<KeyProblem>> problems =
        () ->
            Stream.concat(
                    readable.stream(),
                    (waiting.isEmpty() ? waiting : schemas.sync(snapshot, isForced)).stream())
                .toList();
    FollowStatus status = new Pass(snapshot, forcedRevision).run(problems, readMillis);
    setup.afterItems(keys, status.state() == FollowState.SYNCED);
    return status;
  }

  /**
   * Encrypts the plain copies of the region's secrets, whether or not their new values can be
   * followed. Returns the copies that stay plain.
   */
  private List<KeyProblem> encryptCopies(ConfigSnapshot snapshot) {
    State state = store.local();
    var edits = LocalEdits.ofRegion(state, target);
    List<KeyProblem> problems = new ArrayList<>();
    for (var item : snapshot.items()) {
      String name = item.name();
      if (item.secret()
          && edits.marks().containsKey(name)
          && SecretCopies.isReadable(state, namespace, name)) {
        // With the bridge as the author, an edit in this region would no longer count as one.
        String author = edits.isEdited(name) ? "" : target.author();
        try {
          new SecretCopies(store, secrets).encrypt(state, namespace, name, author);
        } catch (RuntimeException failure) {
          if (GuardedStore.isInterruption(failure)) {
            throw failure;
          }
          String reason =
              SyncContext.describe(
                  GuardedStore.unwrap(failure) instanceof RuntimeException cause ? cause : failure);
          problems.add(
              new KeyProblem(name, "Its copy is still readable without 'reveal'. " + reason));
        }
      }
    }
    return problems;
  }

  /** Lets the lag shrink even if the region changes again during every review or canary. */
  private void confirmPublishedRequests() {
    boolean arePublished =
        proposed.entrySet().stream()
            .allMatch(each -> {
              ChangeRequest request = ChangeRequest.find(store.local(), namespace, each.getKey());
              return request != null
                  && request.version() == each.getValue()
                  && request.publishedRevision() != 0;
            });
    if (arePublished && !proposed.isEmpty()) {
      lag.confirm(target, proposedReadMillis);
    }
  }

  private void save(RegionProgress progress, Backlog backlog) {
    FollowRecord record = FollowRecord.find(store.local(), target.recordId());
    if (!progress.equals(record.progress()) || !backlog.equals(record.backlog())) {
      Follower.write(store, record.putProgress(progress, backlog));
    }
  }

  /** The items of one snapshot, as the source of changes. */
  private final class Pass implements ChangeSource {
    private final State state = store.local();
    private final FollowRecord record = FollowRecord.find(state, target.recordId());
    private final Backlog before = update(state).applyTo(record.backlog());
    private final ConfigSnapshot snapshot;
    private final boolean isForced;
    private final RegionPlan plan;
    private final Set<String> unavailable;

    /** The edits of the items that differ, which fail if an item is written in the meantime. */
    private final Map<String, ItemChange> changes = new HashMap<>();

    Pass(ConfigSnapshot snapshot, long forcedRevision) {
      this.snapshot = snapshot;
      this.isForced = forcedRevision != 0;
      // A rollout would block its items, and so hide whether they still differ.
      List<Change> rollouts =
          ChangeRollout.list(state, namespace).stream()
              .flatMap(rollout -> rollout.delete().stream())
              .toList();
      State planned = rollouts.isEmpty() ? state : Preview.apply(state, rollouts).state();
      var pipeline = new ChangePipeline(new ChangeRequests(store, secrets));
      this.plan = new RegionPlan(pipeline, planned, target, snapshot, forcedRevision);
      this.unavailable = Set.copyOf(plan.problemItems());
      plan.whole().pinnedChanges().steps().forEach(step -> changes.put(step.item(), step.change()));
    }

    /**
     * Delivers the items. The other problems are asked for afterwards, since some wait for them.
     */
    FollowStatus run(Supplier<List<KeyProblem>> problems, long readMillis) {
      Follower.writeMarks(store, record, plan);
      Backlog backlog = new Reconciler(store, secrets, this, withNewChanges()).run().backlog();
      save(progress(backlog), backlog);

      problems.get().forEach(plan::reportInstead);
      for (PendingChange change : backlog.changes()) {
        report(change, backlog);
      }
      List<PendingChange> underWay = backlog.at(Stage.IN_REVIEW, Stage.ROLLING_OUT);
      if (plan.problemItems().isEmpty()
          && !underWay.isEmpty()
          && underWay.equals(backlog.changes())) {
        proposed =
            underWay.stream()
                .flatMap(change ->
                    Stream.ofNullable(
                        ChangeRequest.find(store.local(), namespace, change.request())))
                .collect(Collectors.toMap(ChangeRequest::number, ChangeRequest::version));
        proposedReadMillis = readMillis;
      }
      return status(backlog, underWay);
    }

    /** Returns the backlog with the region's new changes, and whatever else has come to differ. */
    private Backlog withNewChanges() {
      Backlog backlog = isForced ? before.retrying(state.revision()) : before;
      Set<String> pending = backlog.items();
      Set<String> differing = new HashSet<>(changes.keySet());
      differing.addAll(unavailable);
      List<PendingChange> added = new ArrayList<>();
      for (PendingChange change : snapshot.changesAfter(record.progress().submittedRevision())) {
        List<String> items =
            change.items().stream()
                .filter(item -> differing.contains(item) || pending.contains(item))
                .toList();
        added.add(PendingChange.of(items, List.of()));
      }
      // An item without a history in the region may have been part of any of these changes.
      Set<String> traced =
          snapshot.items().stream().map(SnapshotItem::name).collect(Collectors.toSet());
      differing.removeAll(pending);
      if (!traced.containsAll(differing)) {
        added.add(PendingChange.of(differing, List.of()));
        return backlog.plus(List.of(PendingChange.merge(added)), List.of(), state.revision());
      }
      differing.retainAll(changes.keySet());
      differing.forEach(item -> added.add(PendingChange.of(List.of(item), List.of())));
      // A snapshot omits an item's earlier writes, so the order of these changes is unknown. Adding
      // them twice makes each one overtake the others.
      added.addAll(List.copyOf(added));
      return backlog.plus(added, List.of(), state.revision());
    }

    /** Lists the items of a change as problems if it needs an operator. */
    private void report(PendingChange change, Backlog backlog) {
      if (change.stage().isStopped()) {
        String reason =
            "Its change was rejected, halted or rolled back here. Fix or revert it in the followed region, or force a sync.";
        change.items().forEach(item -> plan.report(new KeyProblem(item, reason)));
      } else if (change.obstacle() != null
          && !plan.reportIfInseparable(change)
          && !backlog.stopped().isEmpty()) {
        plan.report(new KeyProblem(change.items().first(), String.valueOf(change.reason())));
      }
    }

    private FollowStatus status(Backlog backlog, List<PendingChange> underWay) {
      Set<String> pending = backlog.items();
      int published =
          (int) changes.keySet().stream().filter(item -> !pending.contains(item)).count();
      PendingChange last =
          (underWay.isEmpty() ? backlog.stopped() : underWay)
              .stream().max(Comparator.comparingLong(PendingChange::request)).orElse(null);
      Long request = last == null || last.request() == 0 ? null : last.request();
      for (PendingChange change : backlog.changes()) {
        Obstacle obstacle = change.obstacle();
        if (obstacle != null && obstacle.failsSync()) {
          return plan.status(FollowState.BLOCKED, published, request)
              .withState(FollowState.BLOCKED, obstacle.reason());
        }
      }
      if (last == null) {
        return plan.publishedStatus();
      }
      FollowState summary =
          switch (last.stage()) {
            case IN_REVIEW -> FollowState.IN_REVIEW;
            case ROLLING_OUT -> FollowState.ROLLING_OUT;
            case REJECTED -> FollowState.REJECTED;
            default -> FollowState.HALTED;
          };
      return plan.status(summary, published, request);
    }

    private RegionProgress progress(Backlog backlog) {
      return record.progress().following(backlog, snapshot.latestRevision());
    }

    @Override
    public BacklogUpdate update(State at) {
      return target.backlogUpdate(at);
    }

    @Override
    public String editor() {
      return target.author();
    }

    @Override
    public List<ItemChange> changes(Set<String> items) {
      return items.stream().map(changes::get).filter(Objects::nonNull).toList();
    }

    @Override
    public Set<String> unavailable() {
      return unavailable;
    }

    @Override
    public Publication publication(List<GitCommit> commits) {
      return RegionPlan.SOURCE.publication(target);
    }

    /** An empty standby has no earlier content to protect, and is of no use until it is filled. */
    @Override
    public @Nullable RolloutPlan canary(State at) {
      Node items = at.tree().find(NamespaceNodes.configs(namespace));
      boolean isFirstCopy =
          record.progress().submittedRevision() == 0
              && (items == null || Configs.count(items) == 0);
      if (isFirstCopy) {
        return null;
      }
      var own = target.config().rollout();
      return DefaultRollout.resolve(at, namespace, own == null ? null : own.toPlan("rollout"));
    }

    @Override
    public boolean usesDefaultRollout() {
      return target.config().rollout() == null;
    }

    /** Without a review or canary nothing waits, and one change keeps the order of all writes. */
    @Override
    public boolean combinesChanges(State at) {
      return (canary(at) == null && ChangeRule.of(at, namespace).approvals() == 0)
          || record.progress().submittedRevision() == 0;
    }

    @Override
    public boolean allowsOvertaking() {
      return target.config().allowsOvertaking();
    }

    @Override
    public Path path() {
      return record.path();
    }

    @Override
    public void check(Plan change) {
      Blocker.throwFirstWithItem(change.problems());
    }

    @Override
    public Obstacle describe(RuntimeException failure) {
      // The error of a parser or a schema can quote a secret.
      boolean mayQuote =
          failure instanceof MusterException error
              && (error.code() == ErrorCode.INVALID_CONTENT
                  || error.code() == ErrorCode.SCHEMA_VIOLATION);
      return new Obstacle(
          Obstacle.Kind.BLOCKED,
          mayQuote ? "The content of an item is invalid." : Follower.describe(failure));
    }

    @Override
    public List<Change> store(Backlog backlog) {
      List<Change> all = new ArrayList<>(record.putProgress(progress(backlog), backlog));
      all.addAll(lag.put(record, target));
      return all;
    }

    @Override
    public List<Change> audit(Plan change, long request) {
      return target.audit(change.changedSteps().size(), request);
    }
  }
}

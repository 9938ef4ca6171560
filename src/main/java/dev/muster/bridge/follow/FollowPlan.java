package dev.muster.bridge.follow;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.config.ConfigLimits;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.source.BacklogUpdate;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the old server's changes a sync applies. Planning writes nothing, so a plan also
 * serves as the dry run.
 *
 * <p>An item is changed only if nobody has edited it on Muster since it last matched its key. The
 * {@link FollowRecord} has a mark for each followed item, with the item's {@link #version} at such
 * a match. The item is unedited if it still has that version, or if the bridge wrote its latest
 * release.
 */
public final class FollowPlan {
  /**
   * Deletions need confirmation if they affect at least this many keys and more than half of the
   * followed keys. They also need it if they affect all followed keys, however few.
   */
  static final int MASS_DELETION_KEYS_MIN = 5;

  private static final int BATCH_BYTES_MAX = ConfigLimits.REQUEST_BYTES_MAX / 2;

  private final ChangePipeline pipeline;
  private final State state;
  private final Target target;
  private final FollowRecord record;
  private final RemoteKeys.Listing listing;
  private final long forcedRevision;
  private final Map<String, Long> marks;
  private final Set<String> pending;
  private final List<Change> markChanges = new ArrayList<>();
  private final SortedMap<String, String> problems = new TreeMap<>();
  private final List<Step> steps = new ArrayList<>();

  /**
   * The namespace that receives the keys, and the bridge that follows them.
   *
   * @param bridge the name of the bridge
   * @param recordId the {@link FollowRecord#id}
   * @param settingsRevision the revision that last changed the bridge's definition
   * @param exports whether the bridge may write to the old server
   * @param region the settings if the server is another region, or else null
   */
  public record Target(
      String namespace,
      String bridge,
      String recordId,
      long settingsRevision,
      boolean exports,
      @Nullable ConfigSettings region) {
    /** Returns the author of releases and change requests. No user or token can have this name. */
    String author() {
      return "bridge:" + bridge;
    }

    boolean followsWholeRegion() {
      return region != null && region.prefixes().isEmpty();
    }

    boolean followsLabels() {
      return region != null && region.followsLabels();
    }

    boolean followsAccess() {
      return region != null && region.followsAccess();
    }

    /** Returns the rollout that delivers each change, or null if all clients get it at once. */
    @Nullable RolloutPlan canary() {
      return region == null || region.rollout() == null ? null : region.rollout().toPlan("rollout");
    }

    /** Returns what brings the backlog of a followed region up to date in a state. */
    BacklogUpdate backlogUpdate(State state) {
      List<String> prefixes = region == null ? List.of() : region.prefixes();
      return new BacklogUpdate(
          state, namespace, Origin.Kind.REGION, item -> ConfigSnapshot.selects(prefixes, item));
    }

    Publication publication() {
      return new Publication(author(), "Followed from " + server());
    }

    /** Returns the changes that audit a publication or, given its number, a change request. */
    List<Change> audit(int items, long request) {
      Map<String, String> facts = new HashMap<>(Map.of("items", Integer.toString(items)));
      if (request != 0) {
        facts.put("request", Long.toString(request));
      }
      return audit(facts);
    }

    List<Change> audit(Map<String, String> facts) {
      String subject = "namespaces/" + namespace + "/bridges/" + bridge;
      return AuditOutbox.recordSuccess(
          new AuditedOperation("bridge.apply", subject, author(), "", "", facts));
    }

    private String server() {
      return region == null ? "the old server" : "the other region";
    }
  }

  private FollowPlan(
      ChangePipeline pipeline,
      State state,
      Target target,
      RemoteKeys.Listing listing,
      long forcedRevision) {
    this.pipeline = pipeline;
    this.state = state;
    this.target = target;
    this.record = FollowRecord.find(state, target.recordId);
    this.listing = listing;
    this.forcedRevision = forcedRevision;
    this.marks = record.marks();
    this.pending =
        target.region == null
            ? Set.of()
            : target.backlogUpdate(state).applyTo(record.backlog()).items();
  }

  /**
   * Plans a sync from a listing of the old server's keys. A key that cannot be applied becomes a
   * problem, and does not affect the others. Blocks, because it asks the old server to confirm each
   * deletion, and fails if that server fails.
   *
   * @param forcedRevision 0 for an ordinary sync. Any other value confirms a mass deletion, and
   *     overwrites the edits made on Muster before that revision.
   */
  public static FollowPlan of(
      ChangePipeline pipeline,
      State state,
      Target target,
      RemoteKeys remote,
      RemoteKeys.Listing listing,
      long forcedRevision) {
    var plan = new FollowPlan(pipeline, state, target, listing, forcedRevision);
    plan.planChanges(remote);
    return plan;
  }

  /** Returns a test of whether an item has been edited on Muster since it last matched its key. */
  static Predicate<String> edits(ChangePipeline pipeline, State state, Target target) {
    var nothing = new RemoteKeys.Listing(List.of(), List.of(), Set.of(), false, Map.of());
    return new FollowPlan(pipeline, state, target, nothing, 0)::isEdited;
  }

  /** Fills in the steps, the changes of the marks and the problems. */
  private void planChanges(RemoteKeys remote) {
    for (KeyProblem problem : listing.rejected()) {
      if (listing.snapshot() == null) {
        reject(problem.item(), problem.reason());
      } else {
        report(problem); // A region's reason never quotes a value.
      }
    }
    List<ItemChange> changes = new ArrayList<>(listing.changes());
    planDeletions(remote).forEach(item -> changes.add(new ItemChange(item, ItemEdits.DELETE)));
    Plan plan = prepare(changes, 0).plan();
    plan.steps().forEach(this::addUnlessEdited);
    for (Blocker blocker : plan.withSteps(steps).blockers()) {
      String item = blocker.item();
      if (item != null && blocker.error() instanceof RejectedWriteException) {
        reject(item, blocker.detail());
      } else if (item != null) {
        problems.putIfAbsent(item, blocker.detail());
      }
    }
    steps.removeIf(step -> problems.containsKey(step.item()));
    if (listing.isPartial()) {
      problems.put("*", "The credential may not read all keys. Extend it, or select fewer keys.");
    }
  }

  /**
   * Returns the followed items whose keys the old server confirms to be deleted.
   *
   * <p>A key may be missing from the listing only because the credential lacks a permission, or
   * because the server has lost its data. So a missing key becomes a problem if its deletion is
   * unconfirmed, or is part of a mass deletion. An item stops being followed, and loses its mark,
   * if its key is no longer selected or has become a lock, or if the item is gone too.
   */
  private List<String> planDeletions(RemoteKeys remote) {
    Set<String> listed = new HashSet<>(problems.keySet());
    listing.changes().forEach(change -> listed.add(change.item()));
    List<String> missing = new ArrayList<>();
    int stillListed = 0;
    for (String item : marks.keySet()) {
      if (listed.contains(item)) {
        stillListed++;
      } else if (!remote.selects(item) || listing.locks().contains(item) || find(item) == null) {
        markChanges.add(record.deleteMark(item));
      } else {
        missing.add(item);
      }
    }
    boolean isMassDeletion =
        stillListed == 0
            || (missing.size() >= MASS_DELETION_KEYS_MIN && missing.size() > stillListed);
    // A forced sync confirms a mass deletion. So do the reviewers, if approvals are required.
    boolean needsConfirmation =
        isMassDeletion
            && forcedRevision == 0
            && ChangeRule.of(state, target.namespace).approvals() == 0;
    List<String> deleted = new ArrayList<>();
    for (String item : missing) {
      if (needsConfirmation) {
        problems.put(
            item,
            "Not deleted, because most keys are missing on %s. Check the server and the credential, or force a sync."
                .formatted(target.server()));
      } else if (remote.isDeleted(item)) {
        deleted.add(item);
      } else {
        problems.put(
            item,
            "The old server neither lists the key nor reports it deleted. Check the credential.");
      }
    }
    return deleted;
  }

  /**
   * Adds a step that changes an item, and updates the item's mark. If the item has been edited on
   * Muster and differs from its key, reports a problem instead, unless the sync is forced or the
   * key includes the edit.
   */
  private void addUnlessEdited(Step step) {
    String item = step.item();
    long version = version(item);
    Long mark = marks.get(item);
    boolean isUnedited = !isEdited(item);
    boolean isUnchanged = step.action() == Plan.Action.UNCHANGED;
    boolean isForced =
        forcedRevision > Math.abs(version) || Objects.equals(listing.merged().get(item), version);
    if (!isUnchanged && !isUnedited && !isForced) {
      problems.put(
          item,
          (version > 0 ? "Edited" : "Deleted")
              + (target.region == null ? " on Muster" : " in this region")
              + ", so it is not followed. Make both sides equal, or force a sync.");
      return;
    }
    // The bridge's own updates need no new mark, because the history shows their author. An item
    // that the bridge has created does need one. Otherwise it would seem never to have existed once
    // it has been deleted on Muster and its history is gone.
    if (mark == null || !isUnedited || (mark <= 0 && version > 0)) {
      markChanges.add(record.putMark(item, version));
    }
    if (!isUnchanged) {
      steps.add(step);
    }
  }

  private boolean isEdited(String item) {
    long version = version(item);
    Long mark = marks.get(item);
    boolean isAtMark = mark != null && mark == version;
    boolean hasNeverExisted = version == 0 && (mark == null || mark <= 0);
    return !isAtMark
        && !hasNeverExisted
        && !isWrittenByBridge(item, version)
        && !isRolledBack(item);
  }

  /**
   * Returns whether the latest change of an item is the rollback of a region's change. That is not
   * an edit: the {@link Backlog} keeps the item as it is, but only until the region changes it.
   */
  private boolean isRolledBack(String item) {
    Release latest = pending.contains(item) ? latestRelease(item) : null;
    return latest != null && latest.isRollback() && latest.revision() == Math.abs(version(item));
  }

  /** Returns whether this bridge published the release that gave an item its version. */
  private boolean isWrittenByBridge(String item, long version) {
    Release latest = latestRelease(item);
    return latest != null
        && latest.revision() == Math.abs(version)
        && latest.publication().author().equals(target.author());
  }

  /**
   * Returns the revision that last changed an item. The result is negative if that change was a
   * deletion, and 0 if the item neither exists nor has a history.
   */
  long version(String item) {
    Node node = find(item);
    if (node != null) {
      return node.stat().modifiedRevision();
    }
    Release deletion = latestRelease(item);
    return deletion == null ? 0 : -deletion.revision();
  }

  private @Nullable Release latestRelease(String item) {
    return Releases.at(state, target.namespace, item, Long.MAX_VALUE);
  }

  private @Nullable Node find(String item) {
    return Configs.find(state, target.namespace, item);
  }

  /**
   * Reports that a key's value was rejected. For a secret, a general message replaces the reason,
   * because the message of a parser or a schema could quote the value.
   */
  private void reject(String item, String reason) {
    boolean isSecret;
    try {
      ConfigSnapshot snapshot = listing.snapshot();
      isSecret =
          (snapshot == null ? NacosItems.isEncrypted(item) : snapshot.isSecret(item))
              || Releases.wasSecret(state, target.namespace, item);
    } catch (IllegalArgumentException invalidName) {
      isSecret = false;
    }
    problems.putIfAbsent(
        item, isSecret ? "The secret is invalid, violates a schema or has a rollout." : reason);
  }

  /** Returns the changes to publish, sorted by item name. */
  public List<Step> steps() {
    return steps;
  }

  /** Returns the plan of all {@link #steps}, without the problems. */
  Plan whole() {
    return prepare(steps.stream().map(Step::change).toList(), 0).plan();
  }

  Set<String> problemItems() {
    return problems.keySet();
  }

  /** Adds a problem to the status, unless its item has one already. */
  void report(KeyProblem problem) {
    problems.putIfAbsent(problem.item(), problem.reason());
  }

  /** Adds a problem to the status, in place of any that its item has. */
  void reportInstead(KeyProblem problem) {
    problems.put(problem.item(), problem.reason());
  }

  /**
   * Reports an item of a change that waits for one with a problem. Returns whether there is one.
   */
  boolean reportIfInseparable(PendingChange change) {
    String other =
        change.items().stream().filter(problemItems()::contains).findFirst().orElse(null);
    Step step =
        other == null
            ? null
            : steps.stream()
                .filter(each -> change.items().contains(each.item()))
                .findFirst()
                .orElse(null);
    if (step != null) {
      report(
          new KeyProblem(
              step.item(), "It changed together with '" + other + "', which is not followed."));
    }
    return step != null;
  }

  /** Returns the changes to the marks, which must be written before the steps. */
  List<Change> markChanges() {
    return markChanges;
  }

  /** Splits the steps into batches that each fit into one change request. */
  List<List<Step>> batches() {
    List<List<Step>> batches = new ArrayList<>();
    List<Step> batch = new ArrayList<>();
    long bytes = 0;
    for (Step step : steps) {
      if (batch.size() == ConfigLimits.REQUEST_ITEMS_MAX || bytes > BATCH_BYTES_MAX) {
        batch = new ArrayList<>();
        bytes = 0;
      }
      if (batch.isEmpty()) {
        batches.add(batch);
      }
      batch.add(step);
      ItemVersion after = step.after();
      bytes += after == null ? 0 : after.content().data().length();
    }
    return batches;
  }

  /**
   * Prepares a batch for publication or review, without writing it.
   *
   * @param request the change request that receives the batch as a new version if it is still open,
   *     or 0
   */
  Submission submission(List<Step> batch, long request) {
    return prepare(batch.stream().map(Step::change).toList(), request);
  }

  private Submission prepare(List<ItemChange> changes, long request) {

    Submission submission =
        pipeline.prepare(
            state,
            new ChangeSet(target.namespace, changes, target.publication())
                .withOrigin(
                    Origin.of(target.region == null ? Origin.Kind.BRIDGE : Origin.Kind.REGION))
                .withReveal(item -> true),
            new ChangePipeline.Route(
                ChangePipeline.ReviewMode.AUTO, null, target.author(), request));
    return target.region == null ? submission.enforcingCanary() : submission;
  }

  /**
   * Returns the status that a sync is expected to leave, but with all steps counted as pending.
   * Only the first batch is checked for blockers.
   */
  public FollowStatus preview() {
    if (steps.isEmpty()) {
      return publishedStatus();
    }
    ConfigSnapshot snapshot = listing.snapshot();
    for (PendingChange change :
        snapshot == null
            ? List.<PendingChange>of()
            : snapshot.changesAfter(record.progress().submittedRevision())) {
      if (reportIfInseparable(change)) {
        return status(FollowState.BLOCKED, 0, null)
            .withState(FollowState.BLOCKED, "Only a part of a change can be followed.");
      }
    }
    Submission first = submission(snapshot == null ? batches().get(0) : steps, 0);
    List<Blocker> blockers = first.blockers();
    return blockers.isEmpty()
        ? status(first.opensRequest() ? FollowState.IN_REVIEW : publishedStatus().state(), 0, null)
        : blockedStatus(blockers.get(0), 0, null);
  }

  FollowStatus blockedStatus(Blocker blocker, int published, @Nullable Long request) {
    return status(FollowState.BLOCKED, published, request)
        .withState(FollowState.BLOCKED, blocker.detail());
  }

  FollowStatus publishedStatus() {
    FollowState done = problems.isEmpty() ? FollowState.SYNCED : FollowState.INCOMPLETE;
    return status(done, steps.size(), null);
  }

  /** Returns the status after a sync has published the given number of steps. */
  FollowStatus status(FollowState result, int published, @Nullable Long request) {
    return new FollowStatus(
        result,
        (int)
                listing.changes().stream()
                    .filter(each -> !each.edit().equals(ItemEdits.DELETE))
                    .count()
            + listing.rejected().size(),
        listing.locks().size(),
        steps.size() - published,
        problems.size(),
        problems.entrySet().stream()
            .limit(FollowStatus.PROBLEMS_MAX)
            .map(problem -> new KeyProblem(problem.getKey(), problem.getValue()).forDisplay())
            .toList(),
        request,
        null);
  }
}

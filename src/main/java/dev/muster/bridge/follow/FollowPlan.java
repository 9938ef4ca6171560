package dev.muster.bridge.follow;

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
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the old server's changes to apply. An item is changed only if nobody has edited
 * it on Muster since it last matched its key. Planning writes nothing, so it is also the dry run.
 */
public final class FollowPlan {
  /** From this many on, deletions wait for confirmation if they affect most followed keys. */
  static final int MASS_DELETION_KEYS_MIN = 5;

  private static final int BATCH_BYTES_MAX = ConfigLimits.REQUEST_BYTES_MAX / 2;

  private final ChangePipeline pipeline;
  private final State state;
  private final Target target;
  private final FollowRecord record;
  private final RemoteKeys.Listing listing;
  private final long forcedRevision;
  private final Map<String, Long> marks;
  private final List<Change> markChanges = new ArrayList<>();
  private final SortedMap<String, String> problems = new TreeMap<>();
  private final List<Step> steps = new ArrayList<>();

  /**
   * Where keys are followed to.
   *
   * @param bridge the name of the bridge
   * @param recordId the {@link FollowRecord#id}
   * @param settingsRevision the revision that last changed the bridge
   */
  public record Target(String namespace, String bridge, String recordId, long settingsRevision) {
    /** Returns the author of releases and change requests. No user or token can have this name. */
    String author() {
      return "bridge:" + bridge;
    }
  }

  /**
   * Plans a sync. Blocks.
   *
   * @param forcedRevision edits up to this revision are overwritten, and if it is not 0, a mass
   *     deletion is confirmed
   */
  public FollowPlan(
      ChangePipeline pipeline,
      State state,
      Target target,
      RemoteKeys remote,
      RemoteKeys.Listing listing,
      long forcedRevision) {
    this.pipeline = pipeline;
    this.state = state;
    this.target = target;
    this.record = FollowRecord.find(state, target.recordId);
    this.listing = listing;
    this.forcedRevision = forcedRevision;
    this.marks = record.marks();
    listing.rejected().forEach(problem -> reject(problem.item(), problem.reason()));
    List<ItemChange> changes = new ArrayList<>(listing.changes());
    confirmDeletions(remote).forEach(item -> changes.add(new ItemChange(item, ItemEdits.DELETE)));
    Plan plan = prepare(changes, 0).plan();
    plan.steps().forEach(this::add);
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

  /** Returns the followed items whose keys the old server has deleted. */
  private List<String> confirmDeletions(RemoteKeys remote) {
    Set<String> listed = new HashSet<>(problems.keySet());
    listing.changes().forEach(change -> listed.add(change.item()));
    List<String> missing = new ArrayList<>();
    int followed = 0;
    for (String item : marks.keySet()) {
      if (listed.contains(item)) {
        followed++;
      } else if (!remote.selects(item) || listing.locks().contains(item) || find(item) == null) {
        markChanges.add(record.deleteMark(item));
      } else {
        missing.add(item);
      }
    }
    boolean isMassDeletion =
        followed == 0 || (missing.size() >= MASS_DELETION_KEYS_MIN && missing.size() > followed);
    // Where approvals are required, the reviewers confirm it.
    boolean isHeld =
        isMassDeletion
            && forcedRevision == 0
            && ChangeRule.of(state, target.namespace).approvals() == 0;
    List<String> deleted = new ArrayList<>();
    for (String item : missing) {
      if (isHeld) {
        problems.put(
            item,
            "Not deleted, because most keys are missing on the old server. Check the server and"
                + " the credential, or force a sync.");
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

  private void add(Step step) {
    String item = step.item();
    long version = version(item);
    Long mark = marks.get(item);
    boolean isMarked = mark != null && mark == version;
    boolean isUnedited = isMarked || isUnedited(item, version, mark == null ? 0 : mark);
    boolean isUnchanged = step.action() == Plan.Action.UNCHANGED;
    boolean isForced = forcedRevision > Math.abs(version);
    if (!isUnchanged && !isUnedited && !isForced) {
      problems.put(
          item,
          (version > 0 ? "Edited" : "Deleted")
              + " on Muster, so it is not followed. Make both sides equal, or force a sync.");
      return;
    }
    // The history shows the bridge's own updates, so they need no new mark.
    if (mark == null || !isUnedited || (mark <= 0 && version > 0)) {
      markChanges.add(record.putMark(item, version));
    }
    if (!isUnchanged) {
      steps.add(step);
    }
  }

  private boolean isUnedited(String item, long version, long mark) {
    Release latest = latestRelease(item);
    return (version == 0 && mark <= 0)
        || (latest != null
            && latest.revision() == Math.abs(version)
            && latest.publication().author().equals(target.author()));
  }

  /**
   * Returns the revision that last changed an item. It is negated if that was a deletion, and 0 if
   * the item has no history.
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

  /** Records a problem. A parser's or schema's message could quote a secret. */
  private void reject(String item, String reason) {
    boolean isSecret;
    try {
      isSecret = NacosItems.isEncrypted(item) || Releases.wasSecret(state, target.namespace, item);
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

  /** Returns the changes to the marks, which must be written before the steps. */
  List<Change> markChanges() {
    return markChanges;
  }

  /** Splits the steps into parts that each fit in a change request. */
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

  /** Prepares a batch, as a new version of a request if that is open. */
  Submission submission(List<Step> batch, long request) {
    return prepare(batch.stream().map(Step::change).toList(), request);
  }

  private Submission prepare(List<ItemChange> changes, long request) {
    var publication = new Publication(target.author(), "Followed from the old server");
    return pipeline.prepare(
        state,
        new ChangeSet(target.namespace, changes, publication).withReveal(item -> true),
        new ChangePipeline.Route(ChangePipeline.ReviewMode.AUTO, null, target.author(), request));
  }

  /** Returns the status that a sync would leave, with all steps as pending. */
  public FollowStatus preview() {
    if (steps.isEmpty()) {
      return publishedStatus();
    }
    Submission first = submission(batches().get(0), 0);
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

  FollowStatus status(FollowState result, int published, @Nullable Long request) {
    return new FollowStatus(
        result,
        listing.changes().size() + listing.rejected().size(),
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

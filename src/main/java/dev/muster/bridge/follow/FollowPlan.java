package dev.muster.bridge.follow;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.bridge.follow.RemoteKeys.Listing;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.source.BacklogUpdate;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.store.core.Change;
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
 * Decides which of a followed server's changes a sync applies. An item is changed only if it has no
 * {@linkplain LocalEdits local edit}. A key that cannot be applied becomes a problem, and does not
 * affect the others. Planning writes nothing, so a plan also serves as the dry run.
 */
public abstract sealed class FollowPlan permits ServerPlan, RegionPlan {
  /**
   * Deletions need confirmation if they affect at least this many keys and more than half of the
   * followed keys. They also need it if they affect all followed keys, however few.
   */
  static final int MASS_DELETION_KEYS_MIN = 5;

  private final ChangePipeline pipeline;
  private final State state;
  private final Target target;
  private final Source source;
  private final FollowRecord record;
  private final Listing listing;
  private final LocalEdits edits;
  private final long forcedRevision;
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
   */
  public record Target(
      String namespace,
      String bridge,
      String recordId,
      long settingsRevision,
      boolean exports,
      ConfigSettings config) {
    /** Returns the author of releases and change requests. No user or token can have this name. */
    String author() {
      return "bridge:" + bridge;
    }

    /** Returns what brings the backlog of a followed region up to date in a state. */
    BacklogUpdate backlogUpdate(State state) {
      return new BacklogUpdate(state, namespace, Origin.Kind.REGION, config::selects);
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
  }

  /**
   * How releases and problems describe a kind of followed server.
   *
   * @param name that server, such as "the old server"
   * @param here where a local edit was made, such as "on Muster"
   */
  record Source(Origin.Kind kind, String name, String here) {
    Publication publication(Target target) {
      return new Publication(target.author(), "Followed from " + name);
    }
  }

  FollowPlan(
      ChangePipeline pipeline,
      Source source,
      LocalEdits edits,
      Listing listing,
      long forcedRevision) {
    this.pipeline = pipeline;
    this.state = edits.state();
    this.target = edits.target();
    this.source = source;
    this.record = FollowRecord.find(state, target.recordId());
    this.listing = listing;
    this.edits = edits;
    this.forcedRevision = forcedRevision;
  }

  /**
   * Reads a server and plans a sync. Blocks, and fails if that server fails.
   *
   * @param forcedRevision 0 for an ordinary sync. Any other value confirms a mass deletion, and
   *     overwrites the edits made on Muster before that revision.
   */
  public static FollowPlan read(
      ChangePipeline pipeline, State state, Target target, RemoteKeys remote, long forcedRevision) {
    return switch (remote) {
      case ServerKeys keys ->
          new ServerPlan(
              pipeline, state, target, keys, keys.list(state, target.namespace()), forcedRevision);
      case RegionKeys keys ->
          new RegionPlan(pipeline, state, target, keys.snapshot(), forcedRevision);
    };
  }

  /** Returns the status that a sync is expected to leave, but with all steps counted as pending. */
  public abstract FollowStatus preview();

  /** Returns whether the followed server treats an item's key as a secret. */
  abstract boolean isSecret(String item);

  /**
   * Fills in the steps, the changes of the marks and the problems. A subclass calls this once,
   * after it has reported the keys that the listing rejects.
   *
   * @param selects whether the bridge's prefixes select an item
   * @param isDeleted whether the server confirms that a key which it does not list is deleted
   */
  final void planChanges(Predicate<String> selects, Predicate<String> isDeleted) {
    List<ItemChange> changes = new ArrayList<>(listing.changes());
    planDeletions(selects, isDeleted)
        .forEach(item -> changes.add(new ItemChange(item, ItemEdits.DELETE)));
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
   * Returns the followed items whose keys the server confirms to be deleted.
   *
   * <p>A key may be missing from the listing only because the credential lacks a permission, or
   * because the server has lost its data. So a missing key becomes a problem if its deletion is
   * unconfirmed, or is part of a mass deletion. An item stops being followed, and loses its mark,
   * if its key is no longer selected or has become a lock, or if the item is gone too.
   */
  private List<String> planDeletions(Predicate<String> selects, Predicate<String> isDeleted) {
    Set<String> listed = new HashSet<>(problems.keySet());
    listing.changes().forEach(change -> listed.add(change.item()));
    List<String> missing = new ArrayList<>();
    int stillListed = 0;
    for (String item : edits.marks().keySet()) {
      if (listed.contains(item)) {
        stillListed++;
      } else if (!selects.test(item)
          || listing.locks().contains(item)
          || Configs.find(state, target.namespace, item) == null) {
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
                .formatted(source.name));
      } else if (isDeleted.test(item)) {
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
    long version = edits.version(item);
    Long mark = edits.marks().get(item);
    boolean isUnedited = !edits.isEdited(item);
    boolean isUnchanged = step.action() == Plan.Action.UNCHANGED;
    boolean isForced =
        forcedRevision > Math.abs(version) || Objects.equals(listing.merged().get(item), version);
    if (!isUnchanged && !isUnedited && !isForced) {
      problems.put(
          item,
          (version > 0 ? "Edited " : "Deleted ")
              + source.here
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

  /**
   * Reports that a key's value was rejected. For a secret, a general message replaces the reason,
   * because the message of a parser or a schema could quote the value.
   */
  final void reject(String item, String reason) {
    boolean isSecret;
    try {
      isSecret = isSecret(item) || Releases.wasSecret(state, target.namespace, item);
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

  Set<String> problemItems() {
    return problems.keySet();
  }

  /** Adds a problem to the status, unless its item has one already. */
  final void report(KeyProblem problem) {
    problems.putIfAbsent(problem.item(), problem.reason());
  }

  /** Adds a problem to the status, in place of any that its item has. */
  void reportInstead(KeyProblem problem) {
    problems.put(problem.item(), problem.reason());
  }

  /** Returns the changes to the marks, which must be written before the steps. */
  List<Change> markChanges() {
    return markChanges;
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

  Submission prepare(List<ItemChange> changes, long request) {
    return pipeline.prepare(
        state,
        new ChangeSet(target.namespace, changes, source.publication(target))
            .withOrigin(Origin.of(source.kind))
            .withReveal(_ -> true),
        new ChangePipeline.Route(ChangePipeline.ReviewMode.AUTO, null, target.author(), request));
  }

  /** Returns the {@link #preview} of a sync that starts by submitting these steps. */
  FollowStatus previewOf(List<Step> batch) {
    Submission first = submission(batch, 0);
    List<Blocker> blockers = first.blockers();
    return blockers.isEmpty()
        ? status(first.opensRequest() ? FollowState.IN_REVIEW : publishedStatus().state(), 0, null)
        : blockedStatus(blockers.getFirst(), 0, null);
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

package dev.muster.bridge.follow;

import dev.muster.bridge.engine.SyncContext;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.bridge.follow.RegionProgress.Stopped;
import dev.muster.config.WriteResult;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.SecretCopies;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.effective.Preview;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.Secrets;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the difference to another region's snapshot as one change, or publishes nothing. The
 * {@link RegionProgress} commits with the change, so a new leader neither skips nor repeats it. All
 * methods block, and syncs must not overlap.
 */
final class RegionSync {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final FollowPlan.Target target;
  private final RegionLag lag;
  private final String namespace;
  private final ChangeRequests.Actor actor;

  /** The request that holds all differences that a read found, or null. */
  private @Nullable Proposed proposed;

  private record Proposed(long request, long version, long readMillis) {}

  RegionSync(ReplicatedStore store, Secrets secrets, FollowPlan.Target target, RegionLag lag) {
    this.store = store;
    this.secrets = secrets;
    this.target = target;
    this.lag = lag;
    this.namespace = target.namespace();
    this.actor = new ChangeRequests.Actor(target.author(), any -> {});
  }

  /**
   * Reads the other region, writes the schemas and then the items, and returns the status to store.
   * Fails if the region cannot be read, may have lost data, or follows this one.
   */
  FollowStatus run(RemoteKeys keys, long forcedRevision) {
    confirmPublishedRequest();
    long readMillis = lag.nowMillis();
    RemoteKeys.Listing listing = keys.list(store.local(), namespace);
    ConfigSnapshot snapshot = Objects.requireNonNull(listing.snapshot());
    FollowRecord record = FollowRecord.find(store.local(), target.recordId());
    String epoch = record.progress().epoch();
    if (!epoch.isEmpty() && !epoch.equals(snapshot.epoch()) && forcedRevision == 0) {
      throw new RemoteException(
          "The other region was rebuilt or restored from a backup, and may lack changes that this"
              + " one has. Cut over, or force a sync to follow it anyway.");
    }
    // This precedes the refusal, so that every region in a cycle learns of the cycle.
    save(record, record.progress().afterReading(snapshot));
    if (snapshot.upstream().contains(target.recordId())) {
      throw new RemoteException(
          "The regions follow each other's configuration. Cut over in the one where it is edited.");
    }
    List<KeyProblem> problems = new ArrayList<>(encryptCopies(snapshot));
    problems.addAll(new FollowedSchemas(store, target, keys).sync(snapshot, forcedRevision != 0));
    FollowStatus status = null;
    while (status == null) {
      status = new Pass(keys, listing, snapshot, problems, forcedRevision, readMillis).run();
    }
    return status;
  }

  /**
   * Encrypts the plain copies of the region's secrets, whether or not their new values can be
   * followed. Returns the copies that stay plain.
   */
  private List<KeyProblem> encryptCopies(ConfigSnapshot snapshot) {
    State state = store.local();
    Set<String> followed = FollowRecord.find(state, target.recordId()).marks().keySet();
    var isEdited =
        FollowPlan.edits(new ChangePipeline(new ChangeRequests(store, secrets)), state, target);
    List<KeyProblem> problems = new ArrayList<>();
    for (var item : snapshot.items()) {
      String name = item.name();
      if (item.secret()
          && followed.contains(name)
          && SecretCopies.isReadable(state, namespace, name)) {
        // With the bridge as the author, an edit in this region would no longer count as one.
        String author = isEdited.test(name) ? "" : target.author();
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
  private void confirmPublishedRequest() {
    Proposed last = proposed;
    if (last != null) {
      ChangeRequest request = ChangeRequest.find(store.local(), namespace, last.request);
      if (request != null
          && request.version() == last.version
          && request.publishedRevision() != 0) {
        lag.confirm(target, last.readMillis);
      }
    }
  }

  private void save(FollowRecord record, RegionProgress progress) {
    if (!progress.equals(record.progress())) {
      Follower.write(store, record.putProgress(progress));
    }
  }

  private static void requireDone(WriteResult result) {
    if (result instanceof WriteResult.Rejected rejected) {
      throw rejected.toException();
    }
  }

  /** The items of one snapshot, planned against one state of this cluster. */
  private final class Pass {
    private final State state = store.local();
    private final FollowRecord record = FollowRecord.find(state, target.recordId());
    private final RegionProgress before = record.progress();
    private final ChangeRequests requests = new ChangeRequests(store, secrets);
    private final @Nullable ChangeRequest open;
    private final @Nullable ChangeRollout rollout;
    private final FollowPlan plan;
    private final Plan whole;
    private final HeldChanges held;
    private final long latestRevision;
    private final long readMillis;

    /** The steps that are not held. */
    private final List<Step> steps;

    private final @Nullable KeyProblem inseparable;

    /** Whether the steps are all that the two regions differ in. */
    private final boolean isComplete;

    Pass(
        RemoteKeys keys,
        RemoteKeys.Listing listing,
        ConfigSnapshot snapshot,
        List<KeyProblem> problems,
        long forcedRevision,
        long readMillis) {
      ChangeRequest request = ChangeRequest.find(state, namespace, before.request());
      this.open = request != null && request.resolution() == null ? request : null;
      this.rollout =
          request == null ? null : ChangeRollout.ofRequest(state, namespace, request.number());
      this.latestRevision = snapshot.latestRevision();
      this.readMillis = readMillis;
      // The bridge's own rollout would block its items, and so hide whether they still differ.
      State planned = rollout == null ? state : Preview.apply(state, rollout.delete()).state();
      this.plan =
          FollowPlan.of(
              new ChangePipeline(requests), planned, target, keys, listing, forcedRevision);
      this.whole = plan.whole();
      this.held =
          forcedRevision == 0
              ? HeldChanges.of(state, namespace, before, snapshot, plan)
              : HeldChanges.none(snapshot);
      this.steps =
          plan.steps().stream().filter(step -> !held.items().contains(step.item())).toList();
      this.inseparable = held.findInseparable(whole, plan.problemItems(), before);
      problems.forEach(plan::reportInstead);
      for (String item : held.items()) {
        plan.report(
            new KeyProblem(
                item,
                "Its change was rejected, halted or rolled back here. Fix or revert it in the"
                    + " followed region, or force a sync."));
      }
      this.isComplete = plan.problemItems().isEmpty();
    }

    /** Returns the status, or null if the pass has aborted a rollout and must be repeated. */
    @Nullable FollowStatus run() {
      Follower.writeMarks(store, record, plan);
      if (inseparable != null) {
        plan.report(inseparable);
        return blocked(HeldChanges.INSEPARABLE);
      }
      if (rollout != null) {
        return awaitOrAbort(rollout);
      }
      if (!steps.isEmpty()) {
        return submit();
      }
      if (open != null) {
        requireDone(requests.withdraw(namespace, open.number(), actor).join());
      }
      save(record, submitted(0));
      return finished();
    }

    /**
     * Returns the status while the previous change's rollout goes on or stays halted. Aborts the
     * rollout, and returns null, if the region has reverted a part of it or it has halted and is in
     * the way.
     */
    private @Nullable FollowStatus awaitOrAbort(ChangeRollout current) {
      long number = before.request();
      save(record, waiting());
      if (current.first().isHalted()) {
        if (steps.isEmpty() && held.stopped().stream().anyMatch(at -> at.request() == number)) {
          return plan.status(FollowState.HALTED, 0, number);
        }
      } else if (names(plan.steps()).containsAll(current.itemNames())) {
        return plan.status(FollowState.ROLLING_OUT, 0, number);
      }
      var reason = new Publication(target.author(), "Superseded in the followed region");
      requireDone(
          new RolloutWriter(store, secrets)
              .abort(namespace, current.first().item(), reason, new Precondition.None())
              .join());
      return null;
    }

    private FollowStatus submit() {
      // If the open request is published meanwhile, the changes must be planned again.
      var pipeline =
          new ChangePipeline(
              open == null ? requests : requests.withStore(new GuardedStore(store, same(open))));
      Plan changes = whole.withSteps(steps);
      RolloutPlan canary = DefaultRollout.resolve(state, namespace, target.canary());
      // A revert restores what all clients had before, so it needs no canary.
      Plan revert = canary == null ? null : changes.asRollback();
      var route =
          new ChangePipeline.Route(
              ChangePipeline.ReviewMode.AUTO,
              revert == null ? canary : null,
              target.author(),
              open == null ? 0 : open.number());
      Submission submission = pipeline.prepare(revert == null ? changes : revert, route);
      boolean needsApproval = ChangeRule.of(state, namespace).approvals() > 0;
      List<Blocker> blockers = new ArrayList<>(submission.blockers());
      if (!submission.opensRequest()) {
        // A submission would split what does not fit in one transaction.
        blockers.addAll(
            Blocker.from(null, () -> submission.plan().pinnedChanges().checkSize(alongside(0))));
      } else if (!needsApproval) {
        blockers.addAll(submission.requestBlockers());
      }
      if (!blockers.isEmpty()) {
        return blocked("Nothing is published. " + blockers.get(0).detail());
      }
      long number = before.request();
      if (!submission.opensRequest() || !isStored(route.canary())) {
        Submission.Outcome outcome = submission.run(this::alongside).join();
        WriteResult.Rejected.throwIfPresent(outcome.rejection());
        number = outcome.request();
      }
      if (number == 0) {
        return finished();
      }
      ChangeRequest request = ChangeRequest.find(store.local(), namespace, number);
      if (isComplete && request != null) {
        proposed = new Proposed(number, request.version(), readMillis);
      }
      if (needsApproval) {
        return plan.status(FollowState.IN_REVIEW, 0, number);
      }
      requireDone(requests.publish(namespace, number, actor, null).join());
      return plan.status(FollowState.ROLLING_OUT, 0, number);
    }

    /** Returns whether the open request has these changes, so that it keeps its approvals. */
    private boolean isStored(@Nullable RolloutPlan canary) {
      return open != null
          && before.submittedRevision() == latestRevision
          && open.itemNames().collect(Collectors.toSet()).equals(names(steps))
          && open.items().stream()
              .allMatch(
                  item ->
                      Objects.equals(item.plan(), canary) && !item.isOutdated(state, namespace));
    }

    /** Returns the changes that commit with the items or, given its number, with the request. */
    private List<Change> alongside(long request) {
      List<Change> changes = new ArrayList<>(record.putProgress(submitted(request)));
      changes.addAll(lag.put(record, target));
      changes.addAll(target.audit(steps.size(), request));
      if (open != null && request == 0) {
        changes.addAll(ChangeRequests.withdrawal(state, namespace, open));
      }
      return changes;
    }

    private RegionProgress submitted(long request) {
      long complete = isComplete && request == 0 ? latestRevision : before.completeRevision();
      return new RegionProgress(
          latestRevision, complete, request, held.stopped(), before.epoch(), before.upstream());
    }

    /** Returns the progress if nothing is submitted. A request that has ended is forgotten. */
    private RegionProgress waiting() {
      return new RegionProgress(
          before.submittedRevision(),
          before.completeRevision(),
          open == null && rollout == null ? 0 : before.request(),
          held.stopped(),
          before.epoch(),
          before.upstream());
    }

    private FollowStatus blocked(String error) {
      save(record, waiting());
      long request = waiting().request();
      return plan.status(FollowState.BLOCKED, 0, request == 0 ? null : request)
          .withState(FollowState.BLOCKED, error);
    }

    /** Returns the status once all steps that are not held have been published. */
    private FollowStatus finished() {
      if (held.items().isEmpty()) {
        return plan.publishedStatus();
      }
      List<Stopped> stopped = held.stopped();
      Stopped last = stopped.isEmpty() ? null : stopped.get(stopped.size() - 1);
      return plan.status(
          last != null && last.rejected() ? FollowState.REJECTED : FollowState.HALTED,
          steps.size(),
          last == null ? null : last.request());
    }

    private Guard same(ChangeRequest request) {
      return new Guard.Unchanged(
          ChangeRequest.path(namespace, request.number()), request.node().stat().subtreeRevision());
    }

    private Set<String> names(List<Step> some) {
      return some.stream().map(Step::item).collect(Collectors.toSet());
    }
  }
}

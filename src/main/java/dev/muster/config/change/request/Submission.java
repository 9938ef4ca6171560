package dev.muster.config.change.request;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.Plan;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.history.Origin;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A plan on its way to publication or review. Everything but {@link #run} is the dry run. All
 * methods may block. Not thread-safe.
 */
public final class Submission {
  private final ChangeRequests requests;
  private final Route route;
  private final Plan plan;
  private final Plan changes;

  private @Nullable List<Blocker> blockers;
  private @Nullable CheckedPlan checked;
  private List<Blocker> missingCanary = List.of();

  /**
   * What a submission wrote.
   *
   * @param request the number of the change request that holds the changes, or 0
   * @param published the revision that published each item
   * @param rejection why the other changed items were not published; null if there are none
   * @param isRollingOut whether the request's rollout has started
   */
  public record Outcome(
      long revision,
      long request,
      Map<String, Long> published,
      @Nullable Rejected rejection,
      boolean isRollingOut) {
    Outcome(
        long revision, long request, Map<String, Long> published, @Nullable Rejected rejection) {
      this(revision, request, published, rejection, false);
    }
  }

  /** Creates a submission of {@code changes}, which is the part of the plan that is written. */
  Submission(ChangeRequests requests, Route route, Plan plan, Plan changes) {
    this.requests = requests;
    this.route = route;
    this.plan = plan;
    this.changes = changes;
  }

  /** Returns the plan, including unchanged items. */
  public Plan plan() {
    return plan;
  }

  public boolean hasChanges() {
    return !changes.steps().isEmpty();
  }

  /** Returns whether {@link #run} creates or updates a change request instead of publishing. */
  public boolean opensRequest() {
    return hasChanges()
        && (route.canary() != null
            || route.review() == ReviewMode.ALWAYS
            || (route.review() == ReviewMode.AUTO && rule().approvals() > 0));
  }

  /**
   * Returns the changes once they have passed the check, or throws as {@link CheckedPlan#of} does.
   * Also throws {@code data-budget-exceeded} unless the cluster has room for all of them.
   */
  public CheckedPlan check() {
    if (checked == null) {
      CheckedPlan harmless = CheckedPlan.of(changes);
      checkDataBudget(harmless);
      checked = harmless;
    }
    return checked;
  }

  /** Deletions and rollbacks repair a full cluster, so only the store may reject them. */
  private void checkDataBudget(CheckedPlan whole) {
    if (Batch.onlyDeletes(changes) || changes.isRollback() || !blockers().isEmpty()) {
      return;
    }
    var budget = new DataBudget(plan.state(), requests.store().capacityBytes());
    PlannedWrite write = opensRequest() ? planRequest(changes, none -> List.of()) : whole.toWrite();
    if (!budget.isAmple(write.changes())) {
      budget.check(
          plan.namespace(),
          opensRequest()
              ? List.of(write.changes())
              : Batch.split(whole, List.of()).stream().map(Batch::changes).toList());
    }
  }

  /** Returns why {@link #run} would fail now, apart from the {@link #check}. */
  public List<Blocker> blockers() {
    if (blockers == null) {
      blockers = findBlockers();
    }
    return Stream.concat(blockers.stream(), missingCanary.stream()).toList();
  }

  /** Lets the namespace's {@link RequiredCanary} block this submission, and returns it. */
  public Submission enforcingCanary() {
    missingCanary = Blocker.from(null, () -> RequiredCanary.check(changes));
    return this;
  }

  private List<Blocker> findBlockers() {
    if (!opensRequest()) {
      return Stream.concat(
              changes.blockers().stream(), Blocker.from(null, this::checkSize).stream())
          .toList();
    }
    return changes.problems().isEmpty()
        ? Blocker.from(null, () -> planRequest(changes, request -> List.of()))
        : changes.problems();
  }

  /** A rollback and a region's change are never published in batches. */
  private void checkSize() {
    if (!changes.problems().isEmpty()) {
      return;
    }
    if (changes.isRollback() || changes.changeSet().origin().kind() == Origin.Kind.REGION) {
      changes.checkSize(List.of());
    } else {
      Batch.checkSize(changes);
    }
  }

  /** Lets required approvals and freezes block this submission even if it changes nothing. */
  public void enforceRulesIfUnchanged() {
    if (changes.changedSteps().isEmpty() && !changes.isRollback()) {
      blockers = Stream.concat(blockers().stream(), changes.ruleBlockers().stream()).toList();
    }
  }

  /** Returns what would prevent publishing the change request now, apart from its approvals. */
  public List<Blocker> requestBlockers() {
    return opensRequest() ? changes.withReviewStatus(ReviewStatus.APPROVED).blockers() : List.of();
  }

  public CompletableFuture<Outcome> run() {
    return run(request -> List.of());
  }

  /**
   * Stores the change request or publishes the changes, and never overwrites an item that was
   * written since the plan. Changes that do not fit in one transaction are published in batches.
   * Throws the first of the {@link #blockers}, or fails with it.
   *
   * @param alongside returns more changes for the last transaction, given {@link Outcome#request}
   */
  public CompletableFuture<Outcome> run(LongFunction<List<Change>> alongside) {
    if (opensRequest()) {
      Blocker.throwFirst(missingCanary);
      return submit(check(), true, planned -> planRequest(planned.plan(), alongside))
          .thenApply(result -> {
            var stored = (WriteResult.RequestUpdated) result.orThrow();
            return new Outcome(stored.revision(), stored.number(), Map.of(), null);
          });
    }
    Blocker.throwFirstWithItem(blockers());
    Outcome nothing = new Outcome(plan.state().revision(), 0, Map.of(), null);
    var outcome = CompletableFuture.completedFuture(nothing);
    for (Batch batch : Batch.split(check(), alongside.apply(0))) {
      if (hasChanges() || !batch.alongside().isEmpty()) {
        outcome = outcome.thenCompose(earlier -> publish(batch.part(), batch.alongside(), earlier));
      }
    }
    return outcome;
  }

  /**
   * Runs the submission, and starts its request's rollout. The request stays open if it needs
   * approvals or something blocks it.
   */
  public CompletableFuture<Outcome> runAndStart() {
    if (!opensRequest() || rule().approvals() > 0 || !requestBlockers().isEmpty()) {
      return run();
    }
    return run().thenCompose(this::start);
  }

  private CompletableFuture<Outcome> start(Outcome opened) {
    // The caller may publish these changes, but not those of somebody who has edited them since.
    var actor =
        new ChangeRequests.Actor(
            route.editor(),
            request -> {
              if (request.version() != 1) {
                throw new Rejected(
                        ErrorCode.REVISION_CONFLICT,
                        "Change request %d was edited before its rollout started."
                            .formatted(opened.request))
                    .toException();
              }
            });
    return requests
        .publish(plan.namespace(), opened.request, actor, null)
        .thenApply(result ->
            result instanceof WriteResult.RequestUpdated started
                ? new Outcome(started.revision(), opened.request, Map.of(), null, true)
                : opened);
  }

  private PlannedWrite planRequest(Plan planned, LongFunction<List<Change>> alongside) {
    ChangeRequest replaced =
        ChangeRequest.find(planned.state(), planned.namespace(), route.replaces());
    return RequestWrites.planVersion(
        requests.contents(),
        planned,
        Map.of(),
        replaced == null || replaced.resolution() != null ? null : replaced,
        route.editor(),
        alongside);
  }

  private CompletableFuture<Outcome> publish(
      CheckedPlan batch, List<Change> more, Outcome earlier) {
    if (earlier.rejection != null) {
      return CompletableFuture.completedFuture(earlier);
    }
    boolean isFirst = earlier.published.isEmpty();
    return submit(batch, isFirst, planned -> planned.toWrite().with(List.of(), more))
        .thenApply(result -> {
          if (result instanceof Rejected rejected) {
            return new Outcome(earlier.revision, 0, earlier.published, rejected);
          }
          long revision = ((WriteResult.Published) result).revision();
          Map<String, Long> published = new HashMap<>(earlier.published);
          batch.plan().steps().forEach(step -> published.put(step.item(), revision));
          return new Outcome(revision, 0, published, null);
        });
  }

  /** Submits a plan as it is if it is still current, and plans it again after a conflict. */
  private CompletableFuture<WriteResult> submit(
      CheckedPlan planned, boolean isCurrent, Function<CheckedPlan, PlannedWrite> toWrite) {
    ReplicatedStore store = requests.store();
    Function<State, PlannedWrite> replan =
        state -> {
          Preconditions.requireNamespace(state, plan.namespace());
          return toWrite.apply(planned.replannedIn(state));
        };
    CompletableFuture<Attempt<WriteResult>> first =
        isCurrent
            ? PlanWriter.submit(store, plan.state(), toWrite.apply(planned))
            : CompletableFuture.completedFuture(Attempt.retry());
    return first.thenCompose(attempt ->
        attempt
            .map(CompletableFuture::completedFuture)
            .orElseGet(
                () -> PlanWriter.runOnWorker(store, PlanWriter.CHANGE_ATTEMPTS_MAX, replan)));
  }

  private ChangeRule rule() {
    return ChangeRule.of(plan.state(), plan.namespace());
  }
}

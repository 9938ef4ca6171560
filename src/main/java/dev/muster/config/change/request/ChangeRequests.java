package dev.muster.config.change.request;

import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.Initiator;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.Planner;
import dev.muster.config.change.Rename;
import dev.muster.config.check.RunningReaders;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.harm.Refusal;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.review.ChangeRequest.Outcome;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.review.ReviewEvent;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, edits and publishes change requests. Publishing is one transaction, guarded against
 * changes to the request, its items, their schemas and the namespace's rule. It also closes the
 * request, so that a request is published at most once.
 */
@Singleton
public class ChangeRequests {
  private final ReplicatedStore store;
  private final Planner planner;
  private final RequestContents contents;
  private final Initiator initiator;

  @Inject
  public ChangeRequests(ReplicatedStore store, Secrets secrets) {
    this(store, new Planner(secrets), Initiator.NONE);
  }

  ChangeRequests(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private ChangeRequests(ReplicatedStore store, Planner planner, Initiator initiator) {
    this.initiator = initiator;
    this.store = store;
    this.planner = planner;
    this.contents = new RequestContents(planner);
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public ChangeRequests withStore(ReplicatedStore other) {
    return new ChangeRequests(other, planner, initiator);
  }

  public ChangeRequests withInitiator(Initiator other) {
    return new ChangeRequests(store, planner, other);
  }

  ReplicatedStore store() {
    return store;
  }

  /** Returns the clock that schedules are compared with. */
  public ClusterClock clock() {
    return store.clock();
  }

  RequestContents contents() {
    return contents;
  }

  Planner planner() {
    return planner;
  }

  /**
   * The caller of an operation.
   *
   * @param name the authenticated name
   * @param authorizer throws if the caller lacks permission for the request
   */
  public record Actor(String name, Consumer<ChangeRequest> authorizer) {}

  /** Returns the audit subject of a request, which is its API path. */
  public static String auditSubject(String namespace, long number) {
    return "namespaces/" + namespace + "/change-requests/" + number;
  }

  /** Plans the publication of an open request. Validates contents, so it can be slow. */
  public Plan plan(State state, String namespace, ChangeRequest request) {
    ChangeSet changeSet =
        RequestContents.changeSet(namespace, request)
            .withInitiator(initiator)
            .withEndsRollouts(endsRollouts(state, namespace, request));
    Plan plan = planner.plan(state, changeSet);
    return request.origin().kind().isSource()
        ? RequestContents.checkNoRollbackSince(request, plan)
        : plan;
  }

  /** A request aborts only the rollouts that its author could know of. A later one blocks it. */
  private static boolean endsRollouts(State state, String namespace, ChangeRequest request) {
    return request.endsRollouts()
        && request
            .itemNames()
            .flatMap(item -> Stream.ofNullable(Rollouts.find(state, namespace, item)))
            .allMatch(rollout -> rollout.revision() < request.plannedRevision());
  }

  /** Returns the error for a request that lacks approvals, or null. */
  public static @Nullable Rejected missingApprovals(
      State state, String namespace, ChangeRequest request) {
    int required = ChangeRule.of(state, namespace).approvals();
    int received = request.approvals().size();
    return received >= required
        ? null
        : new Rejected(
            ErrorCode.REVIEW_NEEDED,
            "Version %d of change request %d has %d of %d approvals."
                .formatted(request.version(), request.number(), received, required),
            received,
            Map.of("approvals", required));
  }

  /**
   * Creates a request, which its authenticated {@code author} cannot approve. Fails if a content is
   * invalid or the namespace is full.
   */
  public CompletableFuture<WriteResult> create(
      String namespace, List<Proposal> proposals, String author, Publication publication) {
    ChangeSet changeSet =
        Proposal.changeSet(namespace, proposals, publication).withInitiator(initiator);
    return PlanWriter.runOnWorker(
        store,
        PlanWriter.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          return RequestWrites.planVersion(
              contents,
              CheckedPlan.of(planner.plan(state, changeSet)).plan(),
              Proposal.bases(proposals),
              null,
              author,
              any -> List.of());
        });
  }

  /** Returns the dry run of {@link #create}. */
  public Submission preview(
      State state,
      String namespace,
      List<Proposal> proposals,
      String author,
      Publication publication) {
    Preconditions.requireNamespace(state, namespace);
    Plan plan =
        planner.plan(
            state, Proposal.changeSet(namespace, proposals, publication).withInitiator(initiator));
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.ALWAYS, null, author, 0);
    return new Submission(this, route, plan, plan);
  }

  /** Replaces the changes of an open or aborted request, which resets its approvals. */
  public CompletableFuture<WriteResult> revise(
      String namespace,
      long number,
      List<Proposal> proposals,
      Actor actor,
      Publication publication) {
    ChangeSet changeSet =
        Proposal.changeSet(namespace, proposals, publication).withInitiator(initiator);
    return update(
        namespace,
        number,
        actor,
        request -> request.outcome() == Outcome.ABORTED,
        (state, request) ->
            RequestWrites.planVersion(
                contents,
                CheckedPlan.of(planner.plan(state, changeSet)).plan(),
                Proposal.bases(proposals),
                request,
                actor.name(),
                any -> List.of()));
  }

  /**
   * Merges what was published since into an open or aborted request, and resets its approvals if
   * any item changed. The actor does not become one of its editors.
   */
  public CompletableFuture<WriteResult> rebase(String namespace, long number, Actor actor) {
    return update(
        namespace,
        number,
        actor,
        ChangeRequest::canBeRetried,
        (state, request) -> {
          Path path = ChangeRequest.path(namespace, number);
          List<Guard> guards = new ArrayList<>();
          List<Change> changes = new ArrayList<>();
          List<HarmFinding> overwrites = new ArrayList<>();
          for (Item item : request.items()) {
            Rename.checkRebase(state, namespace, request, item);
            overwrites.addAll(contents.rebase(state, namespace, path, item, guards, changes));
          }
          // What an earlier rebase has allowed does not cover the values published since.
          Refusal.throwUnlessAllowed(
              RunningReaders.addTo(overwrites, state, namespace), initiator.allowed(), initiator);
          if (changes.isEmpty() && request.resolution() == null) {
            return RequestWrites.planUpdate(
                namespace, request, request.node().attributes(), null, null);
          }
          var next =
              ChangeRequest.versionAttributes(
                  request.version() + 1,
                  request.editors(),
                  request.publication().allowing(initiator.allowed()),
                  request.origin());
          next = ChangeRequest.withEndsRollouts(next, request.endsRollouts());
          return RequestWrites.planUpdate(namespace, request, next, null, ReviewEvent.UPDATED)
              .with(guards, changes);
        });
  }

  /** Closes a request without publishing it, or drops the contents of an aborted one. */
  public CompletableFuture<WriteResult> withdraw(String namespace, long number, Actor actor) {
    return update(
        namespace,
        number,
        actor,
        ChangeRequest::canBeRetried,
        (state, request) -> RequestWrites.planWithdrawal(namespace, request));
  }

  /** Returns the changes that withdraw an open request as part of another transaction. */
  public static List<Change> withdrawal(State state, String namespace, ChangeRequest request) {
    return RequestWrites.planWithdrawal(namespace, request).toCommand(state).changes();
  }

  /**
   * Publishes a request, or starts the rollout of an aborted one again.
   *
   * @param auditEvent the audit event of a forced publication, which overrides a freeze; otherwise
   *     null
   */
  public CompletableFuture<WriteResult> publish(
      String namespace, long number, Actor actor, @Nullable AuditedOperation auditEvent) {
    ReviewStatus reviewStatus = auditEvent == null ? ReviewStatus.APPROVED : ReviewStatus.FORCED;
    return update(
        namespace,
        number,
        actor,
        ChangeRequest::canBeRetried,
        (state, request) -> {
          List<Change> audit =
              auditEvent == null ? List.of() : AuditEvents.record(state, auditEvent);
          return planPublication(
              state,
              namespace,
              request.allowing(initiator.allowed()),
              reviewStatus,
              List.of(),
              audit);
        });
  }

  /** Schedules a request. Fails if it cannot be published now or the time falls within a freeze. */
  public CompletableFuture<WriteResult> schedule(
      String namespace, long number, long atMillis, Actor actor) {
    return update(
        namespace,
        number,
        actor,
        (state, stored) -> {
          ChangeRequest request = stored.allowing(initiator.allowed());
          Rejected.throwIfPresent(missingApprovals(state, namespace, request));
          Plan plan = plan(state, namespace, request);
          Blocker.throwFirst(plan.itemBlockers());
          Rejected.throwIfPresent(
              ChangeRule.of(state, namespace).freezeRejection(namespace, atMillis));
          CheckedPlan.of(plan);
          boolean isNew = atMillis != request.scheduledAtMillis();
          return RequestWrites.planUpdate(
              namespace,
              request,
              request.scheduled(atMillis),
              null,
              isNew ? ReviewEvent.scheduled(atMillis) : null);
        });
  }

  /** Runs an operation on an open request, retrying on conflicts. */
  CompletableFuture<WriteResult> update(
      String namespace,
      long number,
      Actor actor,
      BiFunction<State, ChangeRequest, PlannedWrite> planner) {
    return update(namespace, number, actor, closed -> false, planner);
  }

  private CompletableFuture<WriteResult> update(
      String namespace,
      long number,
      Actor actor,
      Predicate<ChangeRequest> acceptsClosed,
      BiFunction<State, ChangeRequest, PlannedWrite> planner) {
    return PlanWriter.runOnWorker(
        store,
        PlanWriter.CHANGE_ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          ChangeRequest request = ChangeRequest.find(state, namespace, number);
          if (request == null) {
            throw new Rejected(
                    ErrorCode.UNKNOWN_CHANGE_REQUEST,
                    "Change request %d does not exist in namespace '%s'."
                        .formatted(number, namespace))
                .toException();
          }
          actor.authorizer.accept(request);
          if (request.resolution() != null && !acceptsClosed.test(request)) {
            throw alreadyClosed(request).toException();
          }
          return planner.apply(state, request);
        });
  }

  private static Rejected alreadyClosed(ChangeRequest request) {
    return new Rejected(
        ErrorCode.CHANGE_REQUEST_ENDED,
        request.outcome() == Outcome.ROLLING_OUT
            ? "Change request %d has a rollout. Abort that to correct the request or to try it again."
                .formatted(request.number())
            : "Change request %d is already %s. Create a new one."
                .formatted(request.number(), request.state()));
  }

  /**
   * Plans the transaction that publishes a request, or throws why it cannot be published.
   *
   * @param extraGuards additional guards
   * @param audit the audit records to write with it
   */
  PlannedWrite planPublication(
      State state,
      String namespace,
      ChangeRequest request,
      ReviewStatus reviewStatus,
      List<Guard> extraGuards,
      List<Change> audit) {
    Rejected.throwIfPresent(missingApprovals(state, namespace, request));
    Plan plan = plan(state, namespace, request).withReviewStatus(reviewStatus);
    PlannedWrite items = CheckedPlan.forPublication(plan).toWrite().with(extraGuards, audit);
    if (request.origin().kind().isSource()) {
      items = items.with(List.of(ChangeRecord.noneAdded(state, namespace)), List.of());
    }
    RolloutPlan canary = plan.changeSet().wholeRollout();
    var attributes = request.closed(Resolution.PUBLISHED);
    List<Change> more = new ArrayList<>(request.dropContents(namespace));
    if (canary != null && !plan.changedSteps().isEmpty()) {
      attributes = request.withOutcome(Outcome.ROLLING_OUT);
      more.add(
          Rollouts.putPlan(
              namespace,
              request.number(),
              (reviewStatus == ReviewStatus.FORCED ? canary.withForced() : canary).starting(),
              PlanReaders.of(plan)));
    }
    return RequestWrites.planUpdate(
            namespace, request, attributes, null, ReviewEvent.published(request))
        .with(List.of(), more)
        .including(items)
        .withReviewStatus(reviewStatus);
  }
}

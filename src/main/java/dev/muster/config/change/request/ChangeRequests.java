package dev.muster.config.change.request;

import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ConfigWrites;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.PlannedWrite;
import dev.muster.config.change.Planner;
import dev.muster.config.change.Preconditions;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Origin;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.review.ChangeRequest.Outcome;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.review.ReviewComment;
import dev.muster.config.review.ReviewEvent;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Creates, edits and publishes change requests. Publishing is one transaction, guarded against
 * changes to the request, its items, their schemas and the namespace's rule. It also closes the
 * request, so that a request is published at most once.
 */
@Singleton
public class ChangeRequests {
  private static final int LISTED_COMMITS_MAX = 20;

  private final ReplicatedStore store;
  private final Planner planner;
  private final RequestContents contents;

  @Inject
  public ChangeRequests(ReplicatedStore store, Secrets secrets) {
    this(store, new Planner(secrets));
  }

  ChangeRequests(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private ChangeRequests(ReplicatedStore store, Planner planner) {
    this.store = store;
    this.planner = planner;
    this.contents = new RequestContents(planner);
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public ChangeRequests withStore(ReplicatedStore other) {
    return new ChangeRequests(other, planner);
  }

  ReplicatedStore store() {
    return store;
  }

  /** Returns the clock that schedules are compared with. */
  public ClusterClock clock() {
    return store.clock();
  }

  Planner planner() {
    return planner;
  }

  /**
   * The caller of an operation.
   *
   * @param name the authenticated name
   * @param authorizer throws if the caller lacks permission for the request
   * @param abortAuthorizer see {@link ChangeSet}
   */
  public record Actor(
      String name, Consumer<ChangeRequest> authorizer, Consumer<String> abortAuthorizer) {
    /** Creates an actor that may abort any rollout, such as the namespace's Git source. */
    public Actor(String name, Consumer<ChangeRequest> authorizer) {
      this(name, authorizer, item -> {});
    }
  }

  /** Returns the audit subject of a request, which is its API path. */
  public static String auditSubject(String namespace, long number) {
    return "namespaces/" + namespace + "/change-requests/" + number;
  }

  /** Plans the publication of an open request. Validates contents, so it can be slow. */
  public Plan plan(State state, String namespace, ChangeRequest request) {
    return plan(state, namespace, request, item -> {});
  }

  private Plan plan(
      State state, String namespace, ChangeRequest request, Consumer<String> abortAuthorizer) {
    Plan plan =
        planner.plan(
            state,
            RequestContents.changeSet(namespace, request).withAbortAuthorizer(abortAuthorizer));
    return request.origin().kind().isSource()
        ? RequestContents.checkNoRollbackSince(request, plan)
        : plan;
  }

  /**
   * Returns the abort authorizer of a scheduled request. The leader publishes it without a caller,
   * and only knows that the request's own items were permitted.
   */
  static Consumer<String> ownItemsOnly(ChangeRequest request) {
    Set<String> own = request.itemNames().collect(Collectors.toSet());
    return item -> {
      if (!own.contains(item)) {
        throw new Rejected(
                ErrorCode.ROLLOUT_UNDER_WAY,
                "A scheduled request cannot end a halted rollout that has other items. Abort it first.")
            .toException();
      }
    };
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
    ChangeSet changeSet = Proposal.changeSet(namespace, proposals, publication);
    return ConfigWrites.runOnWorker(
        store,
        ConfigWrites.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          return planVersion(
              planner.plan(state, changeSet),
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
    Plan plan = planner.plan(state, Proposal.changeSet(namespace, proposals, publication));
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
    ChangeSet changeSet = Proposal.changeSet(namespace, proposals, publication);
    return update(
        namespace,
        number,
        actor,
        request -> request.outcome() == Outcome.ABORTED,
        (state, request) ->
            planVersion(
                planner.plan(state, changeSet),
                Proposal.bases(proposals),
                request,
                actor.name(),
                any -> List.of()));
  }

  /**
   * Plans the transaction that stores a plan as a new request, or as the next version of one.
   *
   * @param bases the base revisions that the caller declared, by item
   * @param alongside returns more changes for the transaction, given the request's number
   */
  PlannedWrite planVersion(
      Plan plan,
      Map<String, Long> bases,
      @Nullable ChangeRequest replaced,
      String editor,
      LongFunction<List<Change>> alongside) {
    String namespace = plan.namespace();
    Publication publication = plan.changeSet().publication();
    Origin origin = plan.changeSet().origin();
    Path all = ChangeRequest.path(namespace);
    Node existing = plan.state().tree().find(all);
    long next = existing == null ? 1 : existing.stat().childrenCreated() + 1L;
    long number = replaced == null ? next : replaced.number();
    Path path = ChangeRequest.path(namespace, number);
    List<Guard> guards = new ArrayList<>(List.of(new Guard.Exists(NamespaceNodes.path(namespace))));
    List<Change> changes = new ArrayList<>(alongside.apply(number));
    PSortedMap<String, String> attributes;
    if (replaced == null) {
      attributes = ChangeRequest.versionAttributes(1, Set.of(editor), publication, origin);
      guards.add(new Guard.Absent(path));
      changes.add(new Change.Ensure(all, NodeLifetime.persistent()));
      if (existing != null) {
        RequestContents.evictClosed(plan.state(), all, existing, changes);
      }
      changes.add(
          new Change.Create(path, Bytes.EMPTY, attributes, NodeLifetime.persistent(), false));
    } else {
      attributes = replaced.revised(editor, publication, origin);
      guards.add(unchangedGuard(namespace, replaced));
      replaced
          .node()
          .children()
          .keySet()
          .forEach(item -> changes.add(new Change.Delete(path.child(item))));
    }
    contents.add(plan, bases, path, guards, changes);
    changes.add(new Change.Put(path, withCommits(plan, replaced, editor), attributes));
    // Closing the request writes its nodes again, without their contents.
    plan.checkSize(changes.stream().map(ChangeRequests::withoutData).toList());
    ReviewEvent event = replaced == null ? ReviewEvent.OPENED : ReviewEvent.UPDATED;
    List<String> items = plan.steps().stream().map(Plan.Step::item).toList();
    return planWrite(number, guards, changes)
        .withEvent(event.about(namespace, number, attributes, items))
        .withWhenFull(WhenFull.EVICT);
  }

  /** Returns the comments of a request, and one that lists its commits if there are several. */
  private static Bytes withCommits(Plan plan, @Nullable ChangeRequest replaced, String editor) {
    Bytes before = replaced == null ? Bytes.EMPTY : replaced.node().data();
    List<Origin.GitCommit> commits = new ArrayList<>(plan.changeSet().origin().commits());
    Collections.reverse(commits);
    if (commits.size() < 2) {
      return before;
    }
    String text =
        commits.stream()
            .limit(LISTED_COMMITS_MAX)
            .map(at -> "%.10s %s (%s)".formatted(at.id(), at.subject(), at.author()))
            .collect(
                Collectors.joining(
                    "\n", "", commits.size() > LISTED_COMMITS_MAX ? "\nand earlier commits" : ""));
    long version = replaced == null ? 1 : replaced.version() + 1;
    Bytes after =
        new ReviewComment(editor, plan.state().timeMillis(), version, "commits", text)
            .appendedTo(before);
    // Half of the space is left to the reviewers.
    return after.length() <= ReviewComment.TOTAL_BYTES_MAX / 2 ? after : before;
  }

  private static Change withoutData(Change change) {
    return change instanceof Change.Put put
        ? new Change.Put(put.path(), Bytes.EMPTY, put.attributes())
        : change;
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
          for (Item item : request.items()) {
            contents.rebase(state, namespace, path, item, guards, changes);
          }
          if (changes.isEmpty() && request.resolution() == null) {
            return planUpdate(namespace, request, request.node().attributes(), null, null);
          }
          var next =
              ChangeRequest.versionAttributes(
                  request.version() + 1,
                  request.editors(),
                  request.publication(),
                  request.origin());
          return planUpdate(namespace, request, next, null, ReviewEvent.UPDATED)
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
        (state, request) -> planWithdrawal(namespace, request));
  }

  /** Returns the changes that withdraw an open request as part of another transaction. */
  public static List<Change> withdrawal(State state, String namespace, ChangeRequest request) {
    return planWithdrawal(namespace, request).toCommand(state).changes();
  }

  private static PlannedWrite planWithdrawal(String namespace, ChangeRequest request) {
    return planClosing(namespace, request, Resolution.WITHDRAWN, null, ReviewEvent.WITHDRAWN);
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
              state, namespace, request, actor.abortAuthorizer, reviewStatus, List.of(), audit);
        });
  }

  /** Schedules a request. Fails if it cannot be published now or the time falls within a freeze. */
  public CompletableFuture<WriteResult> schedule(
      String namespace, long number, long atMillis, Actor actor) {
    return update(
        namespace,
        number,
        actor,
        (state, request) -> {
          Rejected.throwIfPresent(missingApprovals(state, namespace, request));
          Blocker.throwFirst(plan(state, namespace, request, ownItemsOnly(request)).itemBlockers());
          Rejected.throwIfPresent(
              ChangeRule.of(state, namespace).freezeRejection(namespace, atMillis));
          boolean isNew = atMillis != request.scheduledAtMillis();
          return planUpdate(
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
    return ConfigWrites.runOnWorker(
        store,
        ConfigWrites.ATTEMPTS_MAX,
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
        "Change request %d is already %s. Create a new one."
            .formatted(request.number(), request.state()));
  }

  private static Guard unchangedGuard(String namespace, ChangeRequest request) {
    return new Guard.Unchanged(
        ChangeRequest.path(namespace, request.number()), request.node().stat().subtreeRevision());
  }

  /**
   * Plans an update of a request that must be unchanged.
   *
   * @param comments all of its comments, or null to keep them
   * @param event null only if the update changes nothing that a webhook reports
   */
  static PlannedWrite planUpdate(
      String namespace,
      ChangeRequest request,
      PSortedMap<String, String> attributes,
      @Nullable Bytes comments,
      @Nullable ReviewEvent event) {
    Path path = ChangeRequest.path(namespace, request.number());
    Change change =
        comments == null
            ? new Change.SetAttributes(path, attributes)
            : new Change.Put(path, comments, attributes);
    PlannedWrite write =
        planWrite(request.number(), List.of(unchangedGuard(namespace, request)), List.of(change));
    return event == null ? write : write.withEvent(event.about(namespace, request, attributes));
  }

  /** Like {@link #planUpdate}, for an update that closes the request. */
  static PlannedWrite planClosing(
      String namespace,
      ChangeRequest request,
      Resolution resolution,
      @Nullable Bytes comments,
      ReviewEvent event) {
    return planUpdate(namespace, request, request.closed(resolution), comments, event)
        .with(List.of(), request.dropContents(namespace));
  }

  /** Plans a transaction whose last change is to the request's node. */
  private static PlannedWrite planWrite(long number, List<Guard> guards, List<Change> changes) {
    return new PlannedWrite(
        guards,
        changes,
        done ->
            new WriteResult.RequestUpdated(
                done.revision(),
                number,
                PlannedWrite.written(done, WriteResult.Effect.REPLACED, 0, true).stat()));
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
      Consumer<String> abortAuthorizer,
      ReviewStatus reviewStatus,
      List<Guard> extraGuards,
      List<Change> audit) {
    Rejected.throwIfPresent(missingApprovals(state, namespace, request));
    Plan plan = plan(state, namespace, request, abortAuthorizer);
    PlannedWrite items = plan.toWrite().with(extraGuards, audit);
    if (request.origin().kind().isSource()) {
      items = items.with(List.of(ChangeRecord.noneAdded(state, namespace)), List.of());
    }
    RolloutPlan canary = plan.changeSet().wholeRollout(state);
    var attributes = request.closed(Resolution.PUBLISHED);
    List<Change> more = new ArrayList<>(request.dropContents(namespace));
    if (canary != null && !plan.changedSteps().isEmpty()) {
      attributes = request.withOutcome(Outcome.ROLLING_OUT);
      more.add(
          Rollouts.putPlan(
              namespace,
              request.number(),
              (reviewStatus == ReviewStatus.FORCED ? canary.withForced() : canary)
                  .startingIn(state),
              PlanReaders.of(plan)));
    }
    return planUpdate(namespace, request, attributes, null, ReviewEvent.published(request))
        .with(List.of(), more)
        .including(items)
        .withReviewStatus(reviewStatus);
  }
}

package dev.muster.config.change.request;

import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ConfigWrites;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.PlannedWrite;
import dev.muster.config.change.Preconditions;
import dev.muster.config.change.Publisher;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.RolloutPlan;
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
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Creates, edits and publishes change requests. Publishing is one transaction, guarded against
 * changes to the request, its items, their schemas and the namespace's rule. It also closes the
 * request, so that a request is published at most once.
 */
@Singleton
public class ChangeRequests {

  private final ReplicatedStore store;
  private final Publisher publisher;
  private final RequestContents contents;

  @Inject
  public ChangeRequests(ReplicatedStore store, Secrets secrets) {
    this.store = store;
    this.publisher = new Publisher(store, secrets, false);
    this.contents = new RequestContents(publisher);
  }

  ChangeRequests(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  /**
   * A change to one item, as the caller specifies it. With neither content nor property, it deletes
   * the item.
   *
   * @param base the revision that the change is based on; null for the current one
   * @param plan the rollout to start; null to publish to all clients at once
   * @param property derives the content from the current item
   */
  public record Proposal(
      String item,
      @Nullable Content content,
      MetadataChange metadata,
      @Nullable Long base,
      @Nullable RolloutPlan plan,
      @Nullable PropertyEdit property) {

    public Proposal(
        String item,
        @Nullable Content content,
        MetadataChange metadata,
        @Nullable Long base,
        @Nullable RolloutPlan plan) {
      this(item, content, metadata, base, plan, null);
    }

    boolean isDeletion() {
      return content == null && property == null;
    }
  }

  /**
   * Sets or removes one property.
   *
   * @param value null to remove it
   * @param line a line of the document to edit in a multi-document file; 0 if not given
   * @param mayReveal whether the caller may decrypt the item, which editing a secret requires
   */
  public record PropertyEdit(String key, @Nullable String value, int line, boolean mayReveal) {}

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

  /**
   * Returns what prevents publishing the request, or null. Validates contents, so it can be slow.
   */
  public @Nullable Rejected findBlocker(State state, String namespace, ChangeRequest request) {
    if (request.resolution() != null) {
      return alreadyClosed(request);
    }
    int required = ChangeRule.of(state, namespace).approvals();
    int received = request.approvals().size();
    if (received < required) {
      return new Rejected(
          ErrorCode.REVIEW_NEEDED,
          "Version %d of change request %d has %d of %d approvals."
              .formatted(request.version(), request.number(), received, required),
          received,
          Map.of("approvals", required));
    }
    for (Item item : request.items()) {
      Rejected blocker = findBlocker(state, namespace, item);
      if (blocker != null) {
        return blocker;
      }
    }
    return null;
  }

  /** Returns what prevents publishing one item, or null. */
  public @Nullable Rejected findBlocker(State state, String namespace, Item item) {
    return contents.findBlocker(state, namespace, item);
  }

  /**
   * Creates a request, which its authenticated {@code author} cannot approve. Fails if a content is
   * invalid or the namespace is full.
   */
  public CompletableFuture<WriteResult> create(
      String namespace, List<Proposal> proposals, String author, Publication publication) {
    return ConfigWrites.runOnWorker(
        store,
        ConfigWrites.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          return create(
              state,
              namespace,
              proposals,
              ChangeRequest.versionAttributes(1, Set.of(author), publication));
        });
  }

  private PlannedWrite create(
      State state,
      String namespace,
      List<Proposal> proposals,
      PSortedMap<String, String> attributes) {
    Path all = ChangeRequest.path(namespace);
    Node existing = state.tree().find(all);
    long number = existing == null ? 1 : existing.stat().childrenCreated() + 1L;
    Path path = ChangeRequest.path(namespace, number);
    List<Guard> guards =
        List.of(new Guard.Exists(NamespaceNodes.path(namespace)), new Guard.Absent(path));
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(all, NodeLifetime.persistent()));
    if (existing != null) {
      RequestContents.evictClosed(state, all, existing, changes);
    }
    changes.add(new Change.Create(path, Bytes.EMPTY, attributes, NodeLifetime.persistent(), false));
    return planContents(state, namespace, number, proposals, guards, changes, attributes);
  }

  /** Replaces the changes of a request, which resets its approvals. */
  public CompletableFuture<WriteResult> revise(
      String namespace,
      long number,
      List<Proposal> proposals,
      Actor actor,
      Publication publication) {
    return update(
        namespace,
        number,
        actor,
        (state, request) -> {
          Path path = ChangeRequest.path(namespace, number);
          List<Change> changes = new ArrayList<>();
          for (String item : request.node().children().keySet()) {
            changes.add(new Change.Delete(path.child(item)));
          }
          return planContents(
              state,
              namespace,
              number,
              proposals,
              List.of(unchangedGuard(namespace, request)),
              changes,
              request.revised(actor.name(), publication));
        });
  }

  private PlannedWrite planContents(
      State state,
      String namespace,
      long number,
      List<Proposal> proposals,
      List<Guard> guards,
      List<Change> changes,
      PSortedMap<String, String> attributes) {
    List<Guard> all = new ArrayList<>(guards);
    // Deletions are allowed in a full namespace.
    if (!proposals.stream().allMatch(Proposal::isDeletion)) {
      NamespaceQuota.checkQuota(state, namespace, 0, all);
    }
    contents.add(state, namespace, ChangeRequest.path(namespace, number), proposals, all, changes);
    changes.add(new Change.SetAttributes(ChangeRequest.path(namespace, number), attributes));
    return planUpdate(number, all, changes);
  }

  /**
   * Bases a request on the current revisions of its items, and resets its approvals if any item
   * changed. The actor does not become one of its editors.
   */
  public CompletableFuture<WriteResult> rebase(String namespace, long number, Actor actor) {
    return update(
        namespace,
        number,
        actor,
        (state, request) -> {
          Path path = ChangeRequest.path(namespace, number);
          List<Guard> guards = new ArrayList<>(List.of(unchangedGuard(namespace, request)));
          List<Change> changes = new ArrayList<>();
          for (Item item : request.items()) {
            contents.rebase(state, namespace, path, item, guards, changes);
          }
          changes.add(
              new Change.SetAttributes(
                  path,
                  changes.isEmpty()
                      ? request.node().attributes()
                      : ChangeRequest.versionAttributes(
                          request.version() + 1, request.editors(), request.publication())));
          return planUpdate(number, guards, changes);
        });
  }

  /** Closes a request without publishing it. */
  public CompletableFuture<WriteResult> withdraw(String namespace, long number, Actor actor) {
    return update(
        namespace,
        number,
        actor,
        (state, request) ->
            planUpdate(namespace, request, request.close(namespace, Resolution.WITHDRAWN)));
  }

  /**
   * Publishes a request.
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
        (state, request) -> {
          if (auditEvent != null
              && request.items().stream().anyMatch(item -> item.plan() != null)) {
            throw new Rejected(
                    ErrorCode.INAPPLICABLE_CHANGE,
                    "A rollout cannot be force-published: the freeze would pause it at its next step."
                        + " Remove 'rollout' from the change request.")
                .toException();
          }
          List<Change> audit =
              auditEvent == null ? List.of() : AuditEvents.record(state, auditEvent);
          return planPublication(state, namespace, request, reviewStatus, List.of(), audit);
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
          Rejected.throwIfPresent(findBlocker(state, namespace, request));
          Rejected.throwIfPresent(
              ChangeRule.of(state, namespace).freezeRejection(namespace, atMillis));
          Path path = ChangeRequest.path(namespace, number);
          return planUpdate(
              namespace,
              request,
              List.of(new Change.SetAttributes(path, request.scheduled(atMillis))));
        });
  }

  /** Runs an operation on an open request, retrying on conflicts. */
  CompletableFuture<WriteResult> update(
      String namespace,
      long number,
      Actor actor,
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
          if (request.resolution() != null) {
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

  static Guard unchangedGuard(String namespace, ChangeRequest request) {
    return new Guard.Unchanged(
        ChangeRequest.path(namespace, request.number()), request.node().stat().subtreeRevision());
  }

  /** Plans an update whose only guard is that the request is unchanged. */
  static PlannedWrite planUpdate(String namespace, ChangeRequest request, List<Change> changes) {
    return planUpdate(request.number(), List.of(unchangedGuard(namespace, request)), changes);
  }

  /** Plans a transaction whose last change is to the request's node. */
  static PlannedWrite planUpdate(long number, List<Guard> guards, List<Change> changes) {
    return new PlannedWrite(
        guards,
        changes,
        done ->
            new WriteResult.RequestUpdated(
                done.revision(),
                number,
                PlannedWrite.written(done, WriteResult.Effect.REPLACED, true).stat()));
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
    List<Guard> guards = new ArrayList<>(extraGuards);
    guards.add(unchangedGuard(namespace, request));
    List<Change> changes = new ArrayList<>();
    Rejected.throwIfPresent(findBlocker(state, namespace, request));
    new RequestPublication(publisher, state, namespace, request).addTo(guards, changes);
    changes.addAll(audit);
    changes.addAll(request.close(namespace, Resolution.PUBLISHED));
    return planUpdate(request.number(), guards, changes).withReviewStatus(reviewStatus);
  }
}

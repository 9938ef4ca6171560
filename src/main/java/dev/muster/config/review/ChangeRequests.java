package dev.muster.config.review;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
import dev.muster.config.Outcome;
import dev.muster.config.Outcome.Refused;
import dev.muster.config.PlannedWrite;
import dev.muster.config.Quota;
import dev.muster.config.Writes;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Preconditions;
import dev.muster.config.item.Publication;
import dev.muster.config.item.Publisher;
import dev.muster.config.review.ChangeRequest.End;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.review.ChangeRule.Backing;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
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
  /** The audit action of a scheduled publication. */
  static final String PUBLISH = "change-request.publish";

  private final ReplicatedStore store;
  private final Publisher publisher;
  private final RequestContents contents;

  @Inject
  public ChangeRequests(ReplicatedStore store, Secrets secrets) {
    this.store = store;
    this.publisher = new Publisher(store, secrets, false);
    this.contents = new RequestContents(publisher);
  }

  /** Creates an instance without master keys. */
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
   * @param permitted throws if the caller lacks permission for the request
   */
  public record Actor(String name, Consumer<ChangeRequest> permitted) {}

  /** Returns the audit subject of a request, which is its API path. */
  public static String subject(String namespace, long number) {
    return "namespaces/" + namespace + "/change-requests/" + number;
  }

  /**
   * Returns what prevents publishing the request, or null. Validates contents, so it can be slow.
   */
  public @Nullable Refused fault(State state, String namespace, ChangeRequest request) {
    if (request.ended() != null) {
      return alreadyClosed(request);
    }
    Node node = NamespaceNodes.find(state, namespace);
    int required = node == null ? 0 : ChangeRule.of(node).approvals();
    int given = request.approvals().size();
    if (given < required) {
      return new Refused(
          ErrorCode.REVIEW_NEEDED,
          "Version %d of change request %d has %d of %d approvals."
              .formatted(request.version(), request.number(), given, required),
          given,
          Map.of("approvals", required));
    }
    for (Item item : request.items()) {
      Refused fault = fault(state, namespace, item);
      if (fault != null) {
        return fault;
      }
    }
    return null;
  }

  /** Returns the error for a namespace that is frozen now, or null. */
  public static @Nullable Refused frozen(State state, String namespace) {
    Node node = NamespaceNodes.find(state, namespace);
    return node == null ? null : ChangeRule.of(node).frozen(namespace, System.currentTimeMillis());
  }

  /** Returns what prevents publishing one item, or null. */
  public @Nullable Refused fault(State state, String namespace, Item item) {
    return contents.fault(state, namespace, item);
  }

  /**
   * Creates a request. Fails if a content is invalid or the namespace is full.
   *
   * @param madeBy the authenticated name of the author, who cannot approve it
   */
  public CompletableFuture<Outcome> create(
      String namespace, List<Proposal> wishes, String madeBy, Publication publication) {
    return Writes.runOnWorker(
        store,
        Writes.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          return create(
              state, namespace, wishes, ChangeRequest.made(1, Set.of(madeBy), publication));
        });
  }

  private PlannedWrite create(
      State state, String namespace, List<Proposal> wishes, PSortedMap<String, String> made) {
    Path all = ChangeRequest.of(namespace);
    Node known = state.tree().find(all);
    long number = known == null ? 1 : known.stat().childrenCreated() + 1L;
    Path path = ChangeRequest.of(namespace, number);
    List<Guard> guards =
        List.of(new Guard.Exists(NamespaceNodes.path(namespace)), new Guard.Absent(path));
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(all, Life.persistent()));
    if (known != null) {
      RequestContents.evictClosed(state, all, known, changes);
    }
    changes.add(new Change.Create(path, Bytes.EMPTY, made, Life.persistent(), false));
    return fill(state, namespace, number, wishes, guards, changes, made);
  }

  /** Replaces the changes of a request, which resets its approvals. */
  public CompletableFuture<Outcome> revise(
      String namespace, long number, List<Proposal> wishes, Actor actor, Publication publication) {
    return change(
        namespace,
        number,
        actor,
        (state, request) -> {
          Path path = ChangeRequest.of(namespace, number);
          List<Change> changes = new ArrayList<>();
          for (String item : request.node().children().keySet()) {
            changes.add(new Change.Delete(path.child(item)));
          }
          return fill(
              state,
              namespace,
              number,
              wishes,
              List.of(unchanged(namespace, request)),
              changes,
              request.revised(actor.name(), publication));
        });
  }

  private PlannedWrite fill(
      State state,
      String namespace,
      long number,
      List<Proposal> wishes,
      List<Guard> guards,
      List<Change> changes,
      PSortedMap<String, String> made) {
    List<Guard> all = new ArrayList<>(guards);
    // Deletions are allowed in a full namespace.
    if (!wishes.stream().allMatch(Proposal::isDeletion)) {
      Quota.demandRoom(state, namespace, 0, all);
    }
    contents.add(state, namespace, ChangeRequest.of(namespace, number), wishes, all, changes);
    changes.add(new Change.SetAttributes(ChangeRequest.of(namespace, number), made));
    return submit(number, all, changes);
  }

  /**
   * Bases a request on the current revisions of its items, and resets its approvals if any item
   * changed. The actor does not become one of its editors.
   */
  public CompletableFuture<Outcome> rebase(String namespace, long number, Actor actor) {
    return change(
        namespace,
        number,
        actor,
        (state, request) -> {
          Path path = ChangeRequest.of(namespace, number);
          List<Guard> guards = new ArrayList<>(List.of(unchanged(namespace, request)));
          List<Change> changes = new ArrayList<>();
          for (Item item : request.items()) {
            contents.rebase(state, namespace, path, item, guards, changes);
          }
          changes.add(
              new Change.SetAttributes(
                  path,
                  changes.isEmpty()
                      ? request.node().attributes()
                      : ChangeRequest.made(
                          request.version() + 1, request.makers(), request.publication())));
          return submit(number, guards, changes);
        });
  }

  /** Closes a request without publishing it. */
  public CompletableFuture<Outcome> withdraw(String namespace, long number, Actor actor) {
    return change(
        namespace,
        number,
        actor,
        (state, request) ->
            submit(
                number,
                List.of(unchanged(namespace, request)),
                request.close(namespace, End.WITHDRAWN)));
  }

  /**
   * Publishes a request.
   *
   * @param act the audit event of a forced publication, which overrides a freeze; otherwise null
   */
  public CompletableFuture<Outcome> publish(
      String namespace, long number, Actor actor, @Nullable Act act) {
    Backing backing = act == null ? Backing.APPROVED : Backing.FORCED;
    return change(
        namespace,
        number,
        actor,
        (state, request) -> {
          if (act != null && request.items().stream().anyMatch(item -> item.plan() != null)) {
            throw new Refused(
                    ErrorCode.INAPPLICABLE_CHANGE,
                    "A rollout cannot be force-published: the freeze would pause it at its next step."
                        + " Remove 'rollout' from the change request.")
                .toException();
          }
          List<Change> audit = act == null ? List.of() : AuditTrail.record(state, act);
          return publication(state, namespace, request, backing, List.of(), audit);
        });
  }

  /** Schedules a request. Fails if it cannot be published now or the time falls within a freeze. */
  public CompletableFuture<Outcome> schedule(
      String namespace, long number, long atMillis, Actor actor) {
    return change(
        namespace,
        number,
        actor,
        (state, request) -> {
          Node node = NamespaceNodes.find(state, namespace);
          Refused.throwIfPresent(fault(state, namespace, request));
          if (node != null) {
            Refused.throwIfPresent(ChangeRule.of(node).frozen(namespace, atMillis));
          }
          Change schedule =
              new Change.SetAttributes(
                  ChangeRequest.of(namespace, number), request.scheduled(atMillis));
          return submit(number, List.of(unchanged(namespace, request)), List.of(schedule));
        });
  }

  /** Runs an operation on an open request, retrying on conflicts. */
  CompletableFuture<Outcome> change(
      String namespace,
      long number,
      Actor actor,
      BiFunction<State, ChangeRequest, PlannedWrite> decide) {
    return Writes.runOnWorker(
        store,
        Writes.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          ChangeRequest request = ChangeRequest.find(state, namespace, number);
          if (request == null) {
            throw new Refused(
                    ErrorCode.UNKNOWN_CHANGE_REQUEST,
                    "Change request %d does not exist in namespace '%s'."
                        .formatted(number, namespace))
                .toException();
          }
          actor.permitted.accept(request);
          if (request.ended() != null) {
            throw alreadyClosed(request).toException();
          }
          return decide.apply(state, request);
        });
  }

  private static Refused alreadyClosed(ChangeRequest request) {
    return new Refused(
        ErrorCode.CHANGE_REQUEST_ENDED,
        "Change request %d is already %s. Create a new one."
            .formatted(request.number(), request.state()));
  }

  static Guard unchanged(String namespace, ChangeRequest request) {
    return new Guard.Unchanged(
        ChangeRequest.of(namespace, request.number()), request.node().stat().subtreeRevision());
  }

  /** Plans a transaction whose last change is to the request's node. */
  static PlannedWrite submit(long number, List<Guard> guards, List<Change> changes) {
    return new PlannedWrite(
        guards,
        changes,
        done ->
            new Outcome.Requested(
                done.revision(),
                number,
                PlannedWrite.written(done, Outcome.Effect.REPLACED, true).stat()));
  }

  /**
   * Plans the transaction that publishes a request, or throws why it cannot be published.
   *
   * @param fences additional guards
   * @param audit the audit records to write with it
   */
  PlannedWrite publication(
      State state,
      String namespace,
      ChangeRequest request,
      Backing backing,
      List<Guard> fences,
      List<Change> audit) {
    List<Guard> guards = new ArrayList<>(fences);
    guards.add(unchanged(namespace, request));
    List<Change> changes = new ArrayList<>();
    Refused.throwIfPresent(fault(state, namespace, request));
    new JointPublication(publisher, state, namespace, request, guards, changes).add();
    changes.addAll(audit);
    changes.addAll(request.close(namespace, End.PUBLISHED));
    return submit(request.number(), guards, changes).withBacking(backing);
  }
}

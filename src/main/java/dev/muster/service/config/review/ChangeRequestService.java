package dev.muster.service.config.review;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.change.request.ChangeReviews;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.change.request.Submission;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.CallInitiator;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.config.ReviewIdentity;
import dev.muster.service.config.WriteReport;
import dev.muster.service.config.transfer.ChangeOptions;
import dev.muster.service.config.transfer.ChangeService;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates, reviews and publishes change requests. Permissions are checked on each item. */
@Singleton
public class ChangeRequestService {
  private static final Duration SCHEDULE_AHEAD_MAX = Duration.ofDays(366);

  private final ReplicatedStore store;
  private final ChangeRequests requests;
  private final ChangeService previews;
  private final PublishWarnings warnings;

  ChangeRequestService(
      ReplicatedStore store,
      ChangeRequests requests,
      ChangeService previews,
      PublishWarnings warnings) {
    this.store = store;
    this.requests = requests;
    this.previews = previews;
    this.warnings = warnings;
  }

  /** Identifies a request and the version that it must have, or 0 for any version. */
  public record RequestRef(String namespace, long number, long version) {
    public RequestRef {
      NamespaceChecks.requireName(namespace);
    }
  }

  public record RequestWritten(
      String namespace, long number, long revision, @Nullable List<String> warnings) {}

  public enum Review {
    APPROVE(Action.CHANGE_REQUEST_APPROVE),
    UNAPPROVE(Action.CHANGE_REQUEST_UNAPPROVE),
    REJECT(Action.CHANGE_REQUEST_REJECT),
    COMMENT(Action.CHANGE_REQUEST_COMMENT);

    private final Action action;

    Review(Action action) {
      this.action = action;
    }
  }

  public Uni<Versioned<RequestWritten>> create(
      Call call, String namespace, List<Proposal> changes, WriteOptions options) {
    Action action = Action.CHANGE_REQUEST_CREATE;
    return call.perform(action, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .auditing(options)
        .submit(
            () ->
                requestsOf(call, options, namespace)
                    .create(
                        namespace,
                        authorize(call, namespace, changes),
                        ReviewIdentity.of(call),
                        call.publication(options)),
            writeResult -> {
              Versioned<RequestWritten> result = written(namespace, writeResult, null);
              call.recordAuditDetails(
                  action, ChangeRequests.auditSubject(namespace, result.get().number), Map.of());
              return result.createdIf(true);
            });
  }

  /** Returns the plan of {@link #create}, which discloses the current contents of the items. */
  public Uni<Versioned<Transfer>> preview(
      Call call, String namespace, List<Proposal> changes, boolean diff, WriteOptions options) {
    var dryRun = new ChangeOptions(true, diff, ChangePipeline.ReviewMode.ALWAYS, null);
    Function<State, Uni<Versioned<Transfer>>> work =
        state -> {
          changes.forEach(each -> call.require(Verb.READ, Addresses.item(namespace, each.item())));
          Submission submission =
              requestsOf(call, options, namespace)
                  .preview(
                      state,
                      namespace,
                      authorize(call, namespace, changes),
                      ReviewIdentity.of(call),
                      call.publication(options));
          return previews.submit(call, submission, Transfer.Source.of(""), dryRun);
        };
    return call.perform(Action.BROWSE, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(() -> previews.withLatest(namespace, work));
  }

  /** Replaces the changes and resets the approvals. */
  public Uni<Versioned<RequestWritten>> replace(
      Call call, RequestRef ref, List<Proposal> changes, WriteOptions options) {
    return write(
        call,
        Action.CHANGE_REQUEST_PUT,
        ref,
        options,
        () ->
            requestsOf(call, options, ref.namespace)
                .revise(
                    ref.namespace,
                    ref.number,
                    authorize(call, ref.namespace, changes),
                    publisher(call, ref),
                    call.publication(options)));
  }

  public Uni<Versioned<RequestWritten>> withdraw(Call call, RequestRef ref) {
    return write(
        call,
        Action.CHANGE_REQUEST_DELETE,
        ref,
        WriteOptions.NONE,
        () ->
            requestsOf(call, WriteOptions.NONE, ref.namespace)
                .withdraw(ref.namespace, ref.number, publisher(call, ref)));
  }

  public Uni<Versioned<RequestWritten>> rebase(Call call, RequestRef ref, WriteOptions options) {
    return write(
        call,
        Action.CHANGE_REQUEST_REBASE,
        ref,
        options,
        () ->
            requestsOf(call, options, ref.namespace)
                .rebase(ref.namespace, ref.number, publisher(call, ref)));
  }

  /** Records a review with the call's message. */
  public Uni<Versioned<RequestWritten>> review(Call call, RequestRef ref, Review review) {
    return write(
        call, review.action, ref, WriteOptions.NONE, () -> submitReview(call, ref, review));
  }

  /** Publishes all items atomically. A namespace administrator can force this during a freeze. */
  public Uni<Versioned<RequestWritten>> publish(
      Call call, RequestRef ref, boolean force, WriteOptions options) {
    Action action = force ? Action.CHANGE_REQUEST_FORCE_PUBLISH : Action.CHANGE_REQUEST_PUBLISH;
    var report = new WriteReport(call, options, store.local(), ref.namespace, warnings);
    Address address = force ? Addresses.namespace(ref.namespace) : Addresses.configs(ref.namespace);
    return call.perform(action, address)
        .auditing(options)
        .submit(
            () -> {
              AuditedOperation override =
                  force ? call.recordAuditDetails(action, subject(ref), Map.of()) : null;
              return requests
                  .withStore(call.store())
                  .withInitiator(report)
                  .publish(ref.namespace, ref.number, publisher(call, ref), override);
            },
            writeResult -> written(ref.namespace, writeResult, report.warnings()));
  }

  private ChangeRequests requestsOf(Call call, WriteOptions options, String namespace) {
    return requests
        .withStore(call.store())
        .withInitiator(new CallInitiator(call, options, store.local(), namespace));
  }

  public Uni<Versioned<RequestWritten>> schedule(
      Call call, RequestRef ref, Instant at, WriteOptions options) {
    return write(
        call,
        Action.CHANGE_REQUEST_SCHEDULE,
        ref,
        options,
        () -> {
          Instant now = Instant.ofEpochMilli(requests.clock().millis());
          if (!at.isAfter(now) || !at.isBefore(now.plus(SCHEDULE_AHEAD_MAX))) {
            throw MusterException.invalidParameter(
                "at", "must be in the future, at most one year ahead");
          }
          call.recordAuditDetails(
              Action.CHANGE_REQUEST_SCHEDULE, subject(ref), Map.of("at", at.toString()));
          return requestsOf(call, options, ref.namespace)
              .schedule(ref.namespace, ref.number, at.toEpochMilli(), publisher(call, ref));
        });
  }

  private CompletionStage<WriteResult> submitReview(Call call, RequestRef ref, Review review) {
    if (ref.version == 0 && (review == Review.APPROVE || review == Review.REJECT)) {
      throw MusterException.invalidParameter(
          "version", "is required: the version of the request that you reviewed");
    }
    String message = call.publication().message();
    if (message.isBlank() && (review == Review.COMMENT || review == Review.REJECT)) {
      throw MusterException.invalidParameter("message", "is required to comment or reject");
    }
    if (ReviewIdentity.of(call).equals(ReviewIdentity.UNVERIFIED_PREFIX)) {
      throw MusterException.invalidParameter(
          "author", "is required when you are not authenticated");
    }
    call.recordAuditDetails(
        review.action,
        subject(ref),
        ref.version == 0 ? Map.of() : Map.of("version", Long.toString(ref.version)));
    Actor actor =
        review == Review.COMMENT
            ? actor(call, ref, Verb.APPROVE, Verb.PUBLISH)
            : actor(call, ref, Verb.APPROVE);
    var reviews = new ChangeReviews(requests.withStore(call.store()));
    return switch (review) {
      case APPROVE -> reviews.approve(ref.namespace, ref.number, ref.version, actor, message);
      case UNAPPROVE -> reviews.unapprove(ref.namespace, ref.number, actor, message);
      case REJECT -> reviews.reject(ref.namespace, ref.number, ref.version, actor, message);
      case COMMENT -> reviews.comment(ref.namespace, ref.number, actor, message);
    };
  }

  private static Uni<Versioned<RequestWritten>> write(
      Call call,
      Action action,
      RequestRef ref,
      WriteOptions options,
      Supplier<CompletionStage<WriteResult>> write) {
    return call.perform(action, Addresses.configs(ref.namespace))
        .auditing(options)
        .submit(write, writeResult -> written(ref.namespace, writeResult, null));
  }

  private static Versioned<RequestWritten> written(
      String namespace, WriteResult writeResult, @Nullable List<String> warnings) {
    var request = (WriteResult.RequestUpdated) writeResult.orThrow();
    return Versioned.at(
        request.revision(),
        new RequestWritten(namespace, request.number(), request.revision(), warnings));
  }

  private static String subject(RequestRef ref) {
    return ChangeRequests.auditSubject(ref.namespace, ref.number);
  }

  private static Actor publisher(Call call, RequestRef ref) {
    return actor(call, ref, Verb.PUBLISH);
  }

  /** Returns an actor that needs one of the verbs on each item, and the expected version. */
  private static Actor actor(Call call, RequestRef ref, Verb... anyOf) {
    return new Actor(
        ReviewIdentity.of(call),
        request -> {
          for (String item : request.itemNames().toList()) {
            Address address = Addresses.item(ref.namespace, item);
            if (Arrays.stream(anyOf).noneMatch(verb -> call.isAllowed(verb, address))) {
              call.requireOnUnnamedItem(anyOf[0], ref.namespace, item);
            }
          }
          if (ref.version != 0 && ref.version != request.version()) {
            throw request.versionConflict(ref.version).toException();
          }
        });
  }

  private List<Proposal> authorize(Call call, String namespace, List<Proposal> changes) {
    // An item without a plan joins the rollout of the others, or else the namespace's default.
    boolean namesPlan = changes.stream().anyMatch(change -> change.plan() != null);
    if (namesPlan
        && changes.stream()
            .noneMatch(change -> change.plan() != null && change.plan().hasSteps())) {
      call.audit(WriteOptions.NONE.withoutCanary());
      return changes.stream()
          .map(change -> authorize(call, namespace, change).endingRollout())
          .toList();
    }
    RolloutPlan fallback = namesPlan ? null : DefaultRollout.of(store.local(), namespace);
    return changes.stream()
        .map(change -> authorize(call, namespace, change))
        .map(change ->
            change.withPlan(
                change.plan() != null && change.plan().hasSteps() ? change.plan() : fallback))
        .toList();
  }

  /** Checks the permissions for a change, and decides whether its edit may decrypt the item. */
  private static Proposal authorize(Call call, String namespace, Proposal change) {
    Address address = TreeAddresses.of(Configs.path(namespace, change.item()).segments());
    call.require(Verb.PUBLISH, address);
    if (change.properties().isEmpty() || change.content() != null) {
      return change;
    }
    call.require(Verb.READ, address); // Errors can quote the current content.
    boolean mayReveal = call.isAllowed(Verb.REVEAL, address);
    List<Proposal.PropertyEdit> edits =
        change.properties().stream()
            .map(each -> new Proposal.PropertyEdit(each.edit(), mayReveal))
            .toList();
    return new Proposal(
        change.item(), null, change.metadata(), change.base(), change.plan(), edits);
  }
}

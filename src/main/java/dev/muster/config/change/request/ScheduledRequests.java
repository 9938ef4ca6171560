package dev.muster.config.change.request;

import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.harm.Harm;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.review.ReviewEvent;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlannedWrite;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The leader task that publishes scheduled change requests. A request that cannot be published
 * records the reason and is unscheduled. Only attempts with an unknown outcome are retried, which
 * is safe because publishing closes the request.
 */
public final class ScheduledRequests implements LeaderTask {
  /** The delay before retrying an attempt with an unknown outcome. */
  static final long RETRY_MILLIS = 2_000;

  private static final int REASON_CHARS_MAX = 500;

  private static final Actor SCHEDULER = new Actor("", any -> {});

  private static final Logger LOG = Logger.getLogger(ScheduledRequests.class);

  private final ReplicatedStore store;
  private final ChangeRequests requests;
  private final ClusterClock clock;

  /** The earliest retry time of each attempted request. Guarded by this. */
  private final Map<Scheduled, Long> retryAtMillis = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long termMillis;

  /** The revision that {@link #schedule} was read from. */
  private long scannedRevision = -1;

  private List<Scheduled> schedule = List.of();

  public ScheduledRequests(ReplicatedStore store, Secrets secrets, ClusterClock clock) {
    this.store = store;
    this.requests = new ChangeRequests(store, secrets);
    this.clock = clock;
  }

  private record Scheduled(String namespace, long number, long atMillis) {}

  @Override
  public synchronized void begin(LeaderTerm newTerm) {
    leaderTerm = newTerm;
    scannedRevision = -1;
    retryAtMillis.clear();
  }

  @Override
  public synchronized void end() {
    retryAtMillis.clear();
  }

  @Override
  public synchronized void tick(long newTermMillis) {
    termMillis = newTermMillis;
    State state = store.local();
    long revision = state.tree().subtreeRevision(ChangeRequest.ALL);
    if (revision != scannedRevision) {
      scannedRevision = revision;
      schedule = findScheduled(state);
      retryAtMillis.keySet().retainAll(schedule);
    }
    long now = clock.millis();
    for (Scheduled entry : schedule) {
      if (entry.atMillis <= now && retryAtMillis.getOrDefault(entry, 0L) <= termMillis) {
        retryAtMillis.put(entry, Long.MAX_VALUE);
        publish(entry, leaderTerm);
      }
    }
  }

  private static List<Scheduled> findScheduled(State state) {
    List<Scheduled> found = new ArrayList<>();
    Node namespaces = state.tree().find(ChangeRequest.ALL);
    if (namespaces != null) {
      namespaces
          .children()
          .forEach((namespace, inNamespace) ->
              inNamespace
                  .children()
                  .forEach((name, node) -> {
                    ChangeRequest request = ChangeRequest.read(name, node);
                    if (request.scheduledAtMillis() != 0) {
                      found.add(
                          new Scheduled(namespace, request.number(), request.scheduledAtMillis()));
                    }
                  }));
    }
    return found;
  }

  private void publish(Scheduled due, LeaderTerm term) {
    Guard fence = term.fence();
    var _ =
        update(due, (state, request) -> planPublication(state, due, request, fence))
            .handle(ScheduledRequests::failureReason)
            .thenCompose(reason ->
                reason == null
                    ? CompletableFuture.completedFuture(null)
                    : recordFailure(due, reason, fence))
            .whenComplete((done, failure) -> onCompleted(due, term));
  }

  private PlannedWrite planPublication(
      State state, Scheduled due, ChangeRequest request, Guard fence) {
    AuditedOperation auditEvent = auditEvent(due, request, Map.of());
    List<Change> audit = new ArrayList<>(AuditEvents.record(state, auditEvent));
    audit.addAll(AuditOutbox.recordSuccess(auditEvent));
    return requests.planPublication(
        state, due.namespace, request, ReviewStatus.APPROVED, List.of(fence), audit);
  }

  /**
   * Records the failure and unschedules the request. If the data budget is full, it retries with a
   * reason short enough to fit and no audit event.
   */
  private CompletableFuture<WriteResult> recordFailure(Scheduled due, String reason, Guard fence) {
    String truncated =
        reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX);
    return update(due, (state, request) -> planFailure(due, request, truncated, fence))
        .thenCompose(result ->
            result instanceof Rejected rejected && rejected.code() == ErrorCode.DATA_BUDGET_EXCEEDED
                ? update(
                    due,
                    (state, request) -> planUnschedule(due, request, "no space", fence, List.of()))
                : CompletableFuture.completedFuture(result))
        .thenApply(result -> {
          if (result instanceof WriteResult.RequestUpdated) {
            LOG.warnf(
                "Scheduled publication of change request %d in '%s' failed: %s",
                due.number, due.namespace, reason);
          }
          return result;
        });
  }

  private static PlannedWrite planFailure(
      Scheduled due, ChangeRequest request, String reason, Guard fence) {
    List<Change> audit = AuditOutbox.recordFailure(auditEvent(due, request, Map.of("why", reason)));
    return planUnschedule(due, request, reason, fence, audit);
  }

  private static PlannedWrite planUnschedule(
      Scheduled due, ChangeRequest request, String reason, Guard fence, List<Change> audit) {
    return RequestWrites.planUpdate(
            due.namespace,
            request,
            request.withScheduleFailure(reason),
            null,
            ReviewEvent.SCHEDULE_FAILED)
        .with(List.of(fence), audit);
  }

  /** Runs the operation unless the request was rescheduled. */
  private CompletableFuture<WriteResult> update(
      Scheduled due, BiFunction<State, ChangeRequest, PlannedWrite> planner) {
    return requests.update(
        due.namespace,
        due.number,
        SCHEDULER,
        (state, request) -> {
          if (request.scheduledAtMillis() != due.atMillis) {
            throw new Rejected(
                    ErrorCode.CHANGE_REQUEST_CHANGED, "The change request was rescheduled.")
                .toException();
          }
          return planner.apply(state, request);
        });
  }

  private static AuditedOperation auditEvent(
      Scheduled due, ChangeRequest request, Map<String, String> extraFacts) {
    Map<String, String> facts = new HashMap<>(extraFacts);
    if (!request.publication().allowed().isEmpty()) {
      facts.put("allow", Harm.join(request.publication().allowed()));
    }
    facts.put("scheduled", Instant.ofEpochMilli(due.atMillis).toString());
    return new AuditedOperation(
        "change-request.publish",
        ChangeRequests.auditSubject(due.namespace, due.number),
        request.publication().author(),
        request.publication().message(),
        "",
        facts);
  }

  /** Returns the reason for a permanent failure, or null after a success or a transient failure. */
  private static @Nullable String failureReason(
      @Nullable WriteResult result, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause != null && !(cause instanceof UnavailableException)) {
      LOG.debugf(cause, "Scheduled publication of a change request failed");
      return String.valueOf(cause.getMessage());
    }
    if (!(result instanceof Rejected rejected)) {
      return null;
    }
    return switch (rejected.code()) {
      case CONTENTION, CHANGE_REQUEST_CHANGED, CHANGE_REQUEST_ENDED -> null;
      // The details can quote the content, and the stored reason remains if the item becomes
      // secret.
      case INVALID_CONTENT -> "The content of an item is invalid.";
      case SCHEMA_VIOLATION -> "The content of an item violates a schema.";
      default -> rejected.detail();
    };
  }

  private synchronized void onCompleted(Scheduled due, LeaderTerm term) {
    if (term.equals(leaderTerm)) {
      retryAtMillis.replace(due, termMillis + RETRY_MILLIS);
    }
  }
}

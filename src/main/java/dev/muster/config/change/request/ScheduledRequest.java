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
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.JobGroup;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.Schedule;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.UnavailableException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a scheduled change request. A request that cannot be published records the reason and
 * is unscheduled. Only attempts with an unknown outcome are retried, which is safe because
 * publishing closes the request.
 */
public final class ScheduledRequest extends Job {
  /** The delay before retrying an attempt with an unknown outcome. */
  static final long RETRY_MILLIS = 2_000;

  private static final int REASON_CHARS_MAX = 500;

  private static final Actor SCHEDULER = new Actor("", any -> {});

  private static final Logger LOG = Logger.getLogger(ScheduledRequest.class);

  private final ChangeRequests requests;
  private final ClusterClock clock;
  private final Scheduled due;

  private record Scheduled(String namespace, long number, long atMillis) {}

  private ScheduledRequest(
      Leadership leader, ChangeRequests requests, ClusterClock clock, Scheduled due) {
    super(leader, "the publication of change request " + due.number + " in " + due.namespace);
    this.requests = requests;
    this.clock = clock;
    this.due = due;
  }

  /** Returns a job for each scheduled request. */
  public static Schedule all(Leadership leader, Secrets secrets, ClusterClock clock) {
    var requests = new ChangeRequests(leader.store(), secrets);
    return new JobGroup<Scheduled, ScheduledRequest>(
        ChangeRequest.ALL,
        ScheduledRequest::findScheduled,
        due -> due,
        due -> new ScheduledRequest(leader, requests, clock, due));
  }

  private static List<Scheduled> findScheduled(State state) {
    List<Scheduled> found = new ArrayList<>();
    for (var namespace : state.tree().children(ChangeRequest.ALL).entrySet()) {
      for (var stored : namespace.getValue().children().entrySet()) {
        ChangeRequest request = ChangeRequest.read(stored.getKey(), stored.getValue());
        if (request.scheduledAtMillis() != 0) {
          found.add(
              new Scheduled(namespace.getKey(), request.number(), request.scheduledAtMillis()));
        }
      }
    }
    return found;
  }

  @Override
  protected boolean isDue(State state) {
    return due.atMillis <= clock.millis() && millisSinceEnd() >= RETRY_MILLIS;
  }

  @Override
  protected void run(State state) {
    String reason = publish();
    if (reason != null) {
      recordFailure(reason);
    }
  }

  /** Returns the reason for a permanent failure, or null after a success or a transient failure. */
  private @Nullable String publish() {
    try {
      return update(this::planPublication) instanceof Rejected rejected ? reason(rejected) : null;
    } catch (CompletionException failure) {
      Throwable cause = GuardedStore.unwrap(failure);
      LOG.debugf(cause, "Scheduled publication of a change request failed");
      return cause instanceof UnavailableException ? null : String.valueOf(cause.getMessage());
    }
  }

  private PlannedWrite planPublication(State state, ChangeRequest request) {
    AuditedOperation auditEvent = auditEvent(request, Map.of());
    List<Change> audit = new ArrayList<>(AuditEvents.record(state, auditEvent));
    audit.addAll(AuditOutbox.recordSuccess(auditEvent));
    return requests.planPublication(
        state, due.namespace, request, ReviewStatus.APPROVED, List.of(leader.fence()), audit);
  }

  /**
   * Records the failure and unschedules the request. If the data budget is full, it retries with a
   * reason short enough to fit and no audit event.
   */
  private void recordFailure(String reason) {
    String truncated = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
    WriteResult result = update((_, request) -> planFailure(request, truncated));
    if (result instanceof Rejected rejected && rejected.code() == ErrorCode.DATA_BUDGET_EXCEEDED) {
      result = update((_, request) -> planUnschedule(request, "no space", List.of()));
    }
    if (result instanceof WriteResult.RequestUpdated) {
      LOG.warnf(
          "Scheduled publication of change request %d in '%s' failed: %s",
          due.number, due.namespace, reason);
    }
  }

  private PlannedWrite planFailure(ChangeRequest request, String reason) {
    List<Change> audit = AuditOutbox.recordFailure(auditEvent(request, Map.of("why", reason)));
    return planUnschedule(request, reason, audit);
  }

  private PlannedWrite planUnschedule(ChangeRequest request, String reason, List<Change> audit) {
    return RequestWrites.planUpdate(
            due.namespace,
            request,
            request.withScheduleFailure(reason),
            null,
            ReviewEvent.SCHEDULE_FAILED)
        .with(List.of(leader.fence()), audit);
  }

  /** Runs the operation unless the request was rescheduled. */
  private WriteResult update(BiFunction<State, ChangeRequest, PlannedWrite> planner) {
    return requests
        .update(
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
            })
        .join();
  }

  private AuditedOperation auditEvent(ChangeRequest request, Map<String, String> extraFacts) {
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

  /** Returns the reason to store, or null if the rejection is not final. */
  private static @Nullable String reason(Rejected rejected) {
    return switch (rejected.code()) {
      case CONTENTION, CHANGE_REQUEST_CHANGED, CHANGE_REQUEST_ENDED -> null;
      // The details can quote the content, and the stored reason remains if the item becomes
      // secret.
      case INVALID_CONTENT -> "The content of an item is invalid.";
      case SCHEMA_VIOLATION -> "The content of an item violates a schema.";
      default -> rejected.detail();
    };
  }
}

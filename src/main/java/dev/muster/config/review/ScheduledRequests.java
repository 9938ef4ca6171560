package dev.muster.config.review;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
import dev.muster.audit.Outbox;
import dev.muster.config.Outcome;
import dev.muster.config.Outcome.Refused;
import dev.muster.config.PlannedWrite;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.review.ChangeRule.Backing;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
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
import java.util.function.LongSupplier;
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

  private static final int WHY_CHARS_MAX = 500;

  private static final Actor SCHEDULER = new Actor("", any -> {});

  private static final Logger LOG = Logger.getLogger(ScheduledRequests.class);

  private final ReplicatedStore store;
  private final ChangeRequests requests;
  private final StableClock clock;

  /** The earliest retry time of each attempted request. Guarded by this. */
  private final Map<Scheduled, Long> tried = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long tenureMillis;

  /** The revision that {@link #all} was read from. */
  private long seen = -1;

  private List<Scheduled> all = List.of();

  /**
   * Creates the task.
   *
   * @param clockMillis the wall clock, which schedules are compared with
   * @param monotonicMillis detects jumps of the wall clock
   */
  public ScheduledRequests(
      ReplicatedStore store,
      Secrets secrets,
      LongSupplier clockMillis,
      LongSupplier monotonicMillis) {
    this.store = store;
    this.requests = new ChangeRequests(store, secrets);
    this.clock = new StableClock(clockMillis, monotonicMillis);
  }

  private record Scheduled(String namespace, long number, long atMillis) {}

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    leaderTerm = newTenure;
    seen = -1;
    tried.clear();
    clock.begin();
  }

  @Override
  public synchronized void end() {
    tried.clear();
  }

  @Override
  public synchronized void tick(long newTenureMillis) {
    tenureMillis = newTenureMillis;
    State state = store.local();
    long revision = state.tree().subtreeRevision(ChangeRequest.ALL);
    if (revision != seen) {
      seen = revision;
      all = scheduled(state);
      tried.keySet().retainAll(all);
    }
    long now = clock.millis();
    for (Scheduled each : all) {
      if (each.atMillis <= now && tried.getOrDefault(each, 0L) <= tenureMillis) {
        tried.put(each, Long.MAX_VALUE);
        publish(each, leaderTerm);
      }
    }
  }

  private static List<Scheduled> scheduled(State state) {
    List<Scheduled> found = new ArrayList<>();
    Node namespaces = state.tree().find(ChangeRequest.ALL);
    if (namespaces != null) {
      namespaces
          .children()
          .forEach(
              (namespace, of) ->
                  of.children()
                      .forEach(
                          (name, node) -> {
                            ChangeRequest request = ChangeRequest.read(name, node);
                            if (request.atMillis() != 0) {
                              found.add(
                                  new Scheduled(namespace, request.number(), request.atMillis()));
                            }
                          }));
    }
    return found;
  }

  private void publish(Scheduled due, LeaderTerm under) {
    Guard fence = under.fence();
    var unused =
        change(due, (state, request) -> publication(state, due, request, fence))
            .handle(ScheduledRequests::why)
            .thenCompose(
                why ->
                    why == null ? CompletableFuture.completedFuture(null) : miss(due, why, fence))
            .whenComplete((done, failed) -> settled(due, under));
  }

  private PlannedWrite publication(State state, Scheduled due, ChangeRequest request, Guard fence) {
    Act act = act(due, request, Map.of());
    List<Change> audit = new ArrayList<>(AuditTrail.record(state, act));
    audit.addAll(Outbox.done(act));
    return requests.publication(
        state, due.namespace, request, Backing.APPROVED, List.of(fence), audit);
  }

  /** Records the failure and unschedules the request. */
  private CompletableFuture<Outcome> miss(Scheduled due, String why, Guard fence) {
    String cut = why.length() <= WHY_CHARS_MAX ? why : why.substring(0, WHY_CHARS_MAX);
    return change(due, (state, request) -> missed(due, request, cut, fence))
        .thenCompose(
            outcome ->
                outcome instanceof Refused refused
                        && refused.code() == ErrorCode.DATA_BUDGET_EXCEEDED
                    ? change(due, (state, request) -> missedOverBudget(due, request, fence))
                    : CompletableFuture.completedFuture(outcome))
        .thenApply(
            outcome -> {
              if (outcome instanceof Outcome.Requested) {
                LOG.warnf(
                    "Scheduled publication of change request %d in '%s' failed: %s",
                    due.number, due.namespace, why);
              }
              return outcome;
            });
  }

  private static PlannedWrite missed(
      Scheduled due, ChangeRequest request, String why, Guard fence) {
    List<Change> changes = new ArrayList<>(Outbox.failed(act(due, request, Map.of("why", why))));
    changes.add(
        new Change.SetAttributes(
            ChangeRequest.of(due.namespace, due.number), request.withScheduleFailure(why)));
    return ChangeRequests.submit(
        due.number, List.of(fence, ChangeRequests.unchanged(due.namespace, request)), changes);
  }

  /** Unschedules the request with a reason short enough to fit into a full data budget. */
  private static PlannedWrite missedOverBudget(Scheduled due, ChangeRequest request, Guard fence) {
    return ChangeRequests.submit(
        due.number,
        List.of(fence, ChangeRequests.unchanged(due.namespace, request)),
        List.of(
            new Change.SetAttributes(
                ChangeRequest.of(due.namespace, due.number),
                request.withScheduleFailure("no space"))));
  }

  /** Runs the operation unless the request was rescheduled. */
  private CompletableFuture<Outcome> change(
      Scheduled due, BiFunction<State, ChangeRequest, PlannedWrite> decide) {
    return requests.change(
        due.namespace,
        due.number,
        SCHEDULER,
        (state, request) -> {
          if (request.atMillis() != due.atMillis) {
            throw new Refused(
                    ErrorCode.CHANGE_REQUEST_CHANGED, "The change request was rescheduled.")
                .toException();
          }
          return decide.apply(state, request);
        });
  }

  /** Returns the audit event of a scheduled publication. */
  private static Act act(Scheduled due, ChangeRequest request, Map<String, String> more) {
    Map<String, String> facts = new HashMap<>(more);
    facts.put("scheduled", Instant.ofEpochMilli(due.atMillis).toString());
    return new Act(
        ChangeRequests.PUBLISH,
        ChangeRequests.subject(due.namespace, due.number),
        request.publication().author(),
        request.publication().message(),
        "",
        facts);
  }

  /** Returns the reason for a permanent failure, or null after a success or a transient failure. */
  private static @Nullable String why(@Nullable Outcome outcome, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause != null && !(cause instanceof UnavailableException)) {
      LOG.debugf(cause, "Scheduled publication of a change request failed");
      return String.valueOf(cause.getMessage());
    }
    if (!(outcome instanceof Refused refused)) {
      return null;
    }
    return switch (refused.code()) {
      case CONTENTION, CHANGE_REQUEST_CHANGED, CHANGE_REQUEST_ENDED -> null;
      // The details can quote the content, and the stored reason remains if the item becomes
      // secret.
      case INVALID_CONTENT -> "The content of an item is invalid.";
      case SCHEMA_VIOLATION -> "The content of an item violates a schema.";
      default -> refused.detail();
    };
  }

  private synchronized void settled(Scheduled due, LeaderTerm under) {
    if (under.equals(leaderTerm)) {
      tried.replace(due, tenureMillis + RETRY_MILLIS);
    }
  }
}

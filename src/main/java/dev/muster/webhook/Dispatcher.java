package dev.muster.webhook;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Delivery.Attempt;
import dev.muster.outbox.Delivery.Status;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that sends each webhook its events in order, independently of other webhooks.
 *
 * <p>An event leaves the replicated queue only after its last attempt, so a new leader repeats an
 * attempt whose result was not committed. Delivery is therefore at least once.
 */
public final class Dispatcher implements LeaderTask {
  /** The webhooks with a request in flight. */
  public static final int IN_FLIGHT_MAX = 256;

  /** The delay after the first failure. It doubles with each further failure. */
  static final long RETRY_MILLIS = 1_000;

  static final long RETRY_MILLIS_MAX = 60_000;

  /** A failed attempt at an older event is its last. */
  static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(3);

  /** The attempts at an event whose body is rejected, which would otherwise block the queue. */
  static final int REJECTED_ATTEMPTS_MAX = 10;

  private static final Set<Integer> BODY_REJECTED = Set.of(400, 413, 422);
  private static final Logger LOG = Logger.getLogger(Dispatcher.class);

  /** A webhook's consecutive failures with the settings of one revision. */
  private record Backoff(long revision, int failures, long untilMillis) {}

  private final ReplicatedStore store;
  private final Sender sender;

  /** This field and the following ones are guarded by this. Webhooks are keyed by their id. */
  private final Set<Long> inFlight = new HashSet<>();

  private final Map<Long, Backoff> backoffs = new HashMap<>();
  private final Map<Status, Long> attempts = new EnumMap<>(Status.class);
  private CompletableFuture<?> removal = CompletableFuture.completedFuture(null);
  private @Nullable LeaderTerm leaderTerm;
  private long termMillis;

  public Dispatcher(ReplicatedStore store, Sender sender) {
    this.store = store;
    this.sender = sender;
  }

  /** Returns how many of this node's attempts have left their delivery in a status. */
  public synchronized long attempts(Status result) {
    return attempts.getOrDefault(result, 0L);
  }

  @Override
  public synchronized void begin(LeaderTerm term) {
    leaderTerm = term;
    inFlight.clear();
    backoffs.clear();
  }

  @Override
  public synchronized void end() {
    leaderTerm = null;
  }

  @Override
  public synchronized void tick(long elapsedMillis) {
    termMillis = elapsedMillis;
    LeaderTerm term = leaderTerm;
    State state = store.local();
    Node outboxes = state.tree().find(Outbox.ALL);
    if (term == null || outboxes == null) {
      return;
    }
    Set<String> orphans = new HashSet<>(outboxes.children().keySet());
    for (Webhook webhook : Webhook.listAll(state)) {
      Outbox outbox = new Outbox(state, webhook);
      orphans.remove(outbox.path().name());
      sendNext(term, outbox);
    }
    if (!orphans.isEmpty() && removal.isDone()) {
      String id = orphans.iterator().next();
      backoffs.remove(Long.valueOf(id));
      removal = submit(term, List.of(new Change.DeleteSubtree(Outbox.ALL.child(id))));
    }
  }

  private void sendNext(LeaderTerm term, Outbox outbox) {
    Webhook webhook = outbox.webhook();
    Delivery delivery = outbox.next();
    if (delivery == null
        || termMillis < dueMillis(outbox)
        || outbox.isDisabled()
        || inFlight.size() >= IN_FLIGHT_MAX
        || !inFlight.add(webhook.id())) {
      return;
    }
    // Starting from a completed future turns any exception into a retry.
    CompletableFuture<Attempt> sent =
        CompletableFuture.completedFuture(outbox.state())
            .thenCompose(state -> sender.send(state, webhook, delivery));
    var _ =
        sent.thenCompose(attempt -> commit(term, outbox, after(webhook, delivery, attempt)))
            .exceptionally(failure -> false)
            .thenAcceptBoth(
                sent.handle((attempt, failure) -> failure == null ? attempt.retryAfterMillis() : 0),
                (isDone, retryAfterMillis) -> finish(term, webhook, isDone, retryAfterMillis));
  }

  /**
   * Returns the time in this term at which a webhook may get its next request. A new leader cannot
   * tell how much of a stored {@code Retry-After} has passed, so it waits for all of it.
   */
  private long dueMillis(Outbox outbox) {
    Backoff backoff = backoff(outbox.webhook());
    return backoff == null ? outbox.retryAfterMillis() : backoff.untilMillis;
  }

  /** Returns the current backoff, if any. New settings end it, since they may be the fix. */
  private @Nullable Backoff backoff(Webhook webhook) {
    Backoff backoff = backoffs.get(webhook.id());
    return backoff != null && backoff.revision == webhook.savedRevision() ? backoff : null;
  }

  private synchronized Delivery after(Webhook webhook, Delivery delivery, Attempt attempt) {
    boolean isLast =
        store.clock().ageMillis(delivery.eventMillis()) >= AGE_MILLIS_MAX
            || (isBodyRejected(attempt)
                && isBodyRejected(delivery.last())
                && delivery.attempts() + 1 >= REJECTED_ATTEMPTS_MAX);
    Status status =
        attempt.succeeded() ? Status.DELIVERED : isLast ? Status.FAILED : Status.PENDING;
    attempts.merge(status, 1L, Long::sum);
    if (status == Status.FAILED) {
      LOG.warnf(
          "Gave up delivering %s to the webhook %s/%s: %s",
          delivery.type(), webhook.namespace(), webhook.name(), attempt.error());
    }
    return delivery.after(attempt, status);
  }

  private static boolean isBodyRejected(Attempt attempt) {
    return BODY_REJECTED.contains(attempt.httpStatus());
  }

  /** Stores an attempt's result, and returns whether the delivery has left the queue. */
  private CompletableFuture<Boolean> commit(LeaderTerm term, Outbox outbox, Delivery delivery) {
    return submit(term, outbox.record(delivery))
        .thenApply(reply -> reply instanceof Reply.Done && delivery.status() != Status.PENDING);
  }

  private synchronized void finish(
      LeaderTerm term, Webhook webhook, boolean isDone, long retryAfterMillis) {
    if (!term.equals(leaderTerm)) {
      return;
    }
    inFlight.remove(webhook.id());
    State state = store.local();
    Webhook current = Webhook.find(state, webhook.namespace(), webhook.name());
    if (current == null || current.id() != webhook.id()) {
      backoffs.remove(webhook.id());
    } else if (isDone && retryAfterMillis == 0) {
      backoffs.remove(webhook.id());
      sendNext(term, new Outbox(state, current));
    } else {
      Backoff last = backoff(webhook);
      int failures = last == null ? 1 : last.failures + 1;
      long delay = ExponentialBackoff.pauseMillis(failures, RETRY_MILLIS, RETRY_MILLIS_MAX);
      // The term's time is that of the last tick, so a margin keeps the wait from ending early.
      long wait = Math.max(delay, retryAfterMillis + RETRY_MILLIS);
      backoffs.put(webhook.id(), new Backoff(webhook.savedRevision(), failures, termMillis + wait));
    }
  }

  private CompletableFuture<Reply> submit(LeaderTerm term, List<Change> changes) {
    return store.submit(new Command.Transact(List.of(term.fence()), changes));
  }
}

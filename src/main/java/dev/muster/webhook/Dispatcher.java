package dev.muster.webhook;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Delivery.Attempt;
import dev.muster.outbox.Delivery.Status;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.JobGroup;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.Schedule;
import dev.muster.store.leader.WriteJob;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Sends each webhook its events in order, independently of other webhooks.
 *
 * <p>An event leaves the replicated queue only after its last attempt, so a new leader repeats an
 * attempt whose result was not committed. Delivery is therefore at least once.
 */
public final class Dispatcher {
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
  private final Map<Status, Long> attempts = new ConcurrentHashMap<>();

  public Dispatcher(ReplicatedStore store, Sender sender) {
    this.store = store;
    this.sender = sender;
  }

  /** Returns how many of this node's attempts have left their delivery in a status. */
  public long attempts(Status result) {
    return attempts.getOrDefault(result, 0L);
  }

  public JobRunner runner(Executor threads) {
    return new JobRunner(
        store,
        threads,
        IN_FLIGHT_MAX,
        leader -> {
          var queues =
              new JobGroup<Webhook, Deliveries>(
                  NamespaceNodes.WEBHOOKS,
                  Webhook::listAll,
                  Webhook::id,
                  webhook -> new Deliveries(leader, webhook));
          return Schedule.of(queues, new OrphanRemoval(leader, queues));
        });
  }

  /** Sends one webhook's events until its queue is empty, or an attempt fails. */
  private final class Deliveries extends Job {
    /** The webhook when the job began. Its settings may have changed since. */
    private final Webhook first;

    private @Nullable Backoff backoff;

    Deliveries(Leadership leader, Webhook webhook) {
      super(leader, "the delivery to the webhook " + webhook.namespace() + "/" + webhook.name());
      this.first = webhook;
    }

    @Override
    protected Slot slot(State state) {
      return Slot.ANY;
    }

    @Override
    protected boolean isDue(State state) {
      return dueOutbox(state) != null;
    }

    @Override
    protected void run(State state) {
      Outbox outbox = dueOutbox(state);
      while (outbox != null && !isCancelled()) {
        sendNext(outbox);
        outbox = dueOutbox(store.local());
      }
    }

    /** Returns the webhook's outbox if it has an event that may be sent now. */
    private @Nullable Outbox dueOutbox(State state) {
      Webhook webhook = Webhook.find(state, first.namespace(), first.name());
      if (webhook == null || webhook.id() != first.id()) {
        return null;
      }
      if (backoff != null && backoff.revision != webhook.savedRevision()) {
        backoff = null; // New settings may be the fix.
      }
      var outbox = new Outbox(state, webhook);
      if (outbox.next() == null || outbox.isDisabled()) {
        return null;
      }
      // A new leader cannot tell how much of a stored Retry-After has passed, and waits for all.
      long dueMillis = backoff == null ? outbox.retryAfterMillis() : backoff.untilMillis;
      return leader.termMillis() >= dueMillis ? outbox : null;
    }

    private void sendNext(Outbox outbox) {
      Webhook webhook = outbox.webhook();
      Delivery delivery = Objects.requireNonNull(outbox.next());
      long retryAfterMillis = 0;
      try {
        Attempt attempt = sender.send(outbox.state(), webhook, delivery).join();
        retryAfterMillis = attempt.retryAfterMillis();
        Delivery result = after(webhook, delivery, attempt);
        boolean isStored = leader.commit(List.of(), outbox.record(result));
        if (isStored && result.status() != Status.PENDING && retryAfterMillis == 0) {
          backoff = null;
          return;
        }
      } catch (RuntimeException failure) {
        LOG.debug("An attempt to deliver an event recorded no result", failure);
      }
      int failures = backoff == null ? 1 : backoff.failures + 1;
      long delay = ExponentialBackoff.pauseMillis(failures, RETRY_MILLIS, RETRY_MILLIS_MAX);
      // The term's time is that of the last tick, so a margin keeps the wait from ending early.
      long wait = Math.max(delay, retryAfterMillis + RETRY_MILLIS);
      backoff = new Backoff(webhook.savedRevision(), failures, leader.termMillis() + wait);
    }
  }

  private Delivery after(Webhook webhook, Delivery delivery, Attempt attempt) {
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

  /** Deletes the outboxes of deleted webhooks. */
  private static final class OrphanRemoval extends WriteJob {
    private final JobGroup<Webhook, Deliveries> queues;

    OrphanRemoval(Leadership leader, JobGroup<Webhook, Deliveries> queues) {
      super(leader, "the removal of unused outboxes");
      this.queues = queues;
    }

    @Override
    protected List<Change> plan(State state) {
      Set<String> orphans = new HashSet<>(state.tree().children(Outbox.ALL).keySet());
      queues.jobs().forEach(job -> orphans.remove(Long.toString(job.first.id())));
      return orphans.isEmpty()
          ? List.of()
          : List.of(new Change.DeleteSubtree(Outbox.ALL.child(orphans.iterator().next())));
    }
  }
}

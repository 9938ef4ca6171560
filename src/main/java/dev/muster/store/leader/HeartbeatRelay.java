package dev.muster.store.leader;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.peer.Peers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends renewals to the leader in batches, and acknowledges those that it has recorded. One batch
 * is in flight at a time, and the renewals that arrive meanwhile form the next. A follower gathers
 * routine renewals for a moment first, because a batch costs both nodes more than a renewal does.
 *
 * <p>The leader responds only if a recent linearizable read has shown that it still holds the
 * leader tasks. Any successor starts after that read began, and gives every session a full TTL and
 * one tick, which covers the read's age.
 *
 * <p>A request is a list of session ids. A response is the leader's revision, followed by the ids
 * that it did not record.
 */
public final class HeartbeatRelay implements Heartbeats {
  static final int BATCH_MAX = Peers.REQUEST_BYTES_MAX / Long.BYTES;

  /**
   * After a batch of several renewals, but fewer than this, the relay waits for {@link
   * #RETRY_MILLIS} to collect more.
   */
  private static final int SMALL_BATCH = 32;

  /** How long routine renewals are gathered. */
  private static final long GATHER_MILLIS = 100;

  /** A shorter lease would lose more than a hundredth of its TTL to that wait. */
  private static final long GATHERED_TTL_MILLIS_MIN = 100 * GATHER_MILLIS;

  /** A renewal is retried for a third of its TTL, within these bounds, so it outlasts elections. */
  static final long RETRY_WINDOW_MILLIS_MIN = 1_000;

  static final long RETRY_WINDOW_MILLIS_MAX = 5_000;

  /** A node that has known no leader for this long stops retrying, so that clients move on. */
  static final long LEADERLESS_MILLIS_MAX = 3_000;

  /**
   * How long the leader trusts a linearizable read. Less than the one tick that delays every
   * expiry.
   */
  static final long CONFIRMATION_MILLIS = LeaderTasks.TICK_MILLIS * 4 / 5;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long RETRY_MILLIS = 25;
  private static final long NOT_LEADER = -1;

  /**
   * Says in a request that its sender is overloaded. The longest wait there follows, in negated
   * milliseconds.
   */
  private static final long OVERLOADED = 0;

  private record Renewal(long session, long deadlineMillis, CompletableFuture<Void> result) {}

  private record LeadershipConfirmation(LeaderTerm term, long untilMillis) {
    boolean covers(@Nullable LeaderTerm current, long nowMillis) {
      return term.equals(current) && nowMillis < untilMillis;
    }
  }

  private final ReplicatedStore store;
  private final Peers peers;
  private final SessionExpiry expiry;
  private final LongSupplier clockMillis;
  private final Executor retries;
  private final Executor gathering;

  /** Guarded by this, as are {@link #gathered} and {@link #sending}. */
  private final Deque<Renewal> queue = new ArrayDeque<>();

  /** The routine renewals that have yet to join the queue. */
  private final List<Renewal> gathered = new ArrayList<>();

  private boolean sending;
  private volatile long overloadedUntilMillis = Long.MIN_VALUE;
  private volatile long leaderlessSinceMillis = Long.MAX_VALUE;
  private volatile @Nullable LeadershipConfirmation confirmation;

  public HeartbeatRelay(ReplicatedStore store, Peers peers, SessionExpiry expiry) {
    this(
        store,
        peers,
        expiry,
        () -> System.nanoTime() / 1_000_000,
        CompletableFuture.delayedExecutor(RETRY_MILLIS, MILLISECONDS, Runnable::run),
        CompletableFuture.delayedExecutor(GATHER_MILLIS, MILLISECONDS, Runnable::run));
  }

  HeartbeatRelay(
      ReplicatedStore store,
      Peers peers,
      SessionExpiry expiry,
      LongSupplier clockMillis,
      Executor retries,
      Executor gathering) {
    this.store = store;
    this.peers = peers;
    this.expiry = expiry;
    this.clockMillis = clockMillis;
    this.retries = retries;
    this.gathering = gathering;
  }

  /** Starts recording the renewals that members send to this node. */
  public void start() {
    peers.onRequest(Peers.Topic.HEARTBEATS, this::handleBatch);
  }

  @Override
  public CompletableFuture<Void> renew(Session session) {
    if (renewLocally(session.id())) {
      return CompletableFuture.completedFuture(null);
    }
    Renewal renewal = newRenewal(session);
    enqueue(List.of(renewal));
    return renewal.result;
  }

  @Override
  public CompletableFuture<Void> renewRoutinely(Session session) {
    if (session.ttlMillis() < GATHERED_TTL_MILLIS_MIN || expiry.leaderTerm() != null) {
      return renew(session);
    }
    Renewal renewal = newRenewal(session);
    synchronized (this) {
      gathered.add(renewal);
      if (gathered.size() == 1) {
        gathering.execute(this::sendGathered);
      }
    }
    return renewal.result;
  }

  private void sendGathered() {
    List<Renewal> due;
    synchronized (this) {
      due = List.copyOf(gathered);
      gathered.clear();
    }
    enqueue(due);
  }

  private Renewal newRenewal(Session session) {
    long retryWindow =
        Math.max(
            RETRY_WINDOW_MILLIS_MIN, Math.min(session.ttlMillis() / 3, RETRY_WINDOW_MILLIS_MAX));
    return new Renewal(
        session.id(), clockMillis.getAsLong() + retryWindow, new CompletableFuture<>());
  }

  @Override
  public OptionalLong millisLeft(long session) {
    Session known = store.local().sessions().get(session);
    return known == null ? OptionalLong.empty() : expiry.millisLeft(known);
  }

  /** Tells the leader, without retries, that heartbeats may not get through to this node. */
  public void reportOverload(Duration longestWait) {
    long now = clockMillis.getAsLong();
    overloadedUntilMillis = now + SilenceClock.OVERLOAD_MILLIS;
    enqueue(
        List.of(
            new Renewal(OVERLOADED, now, new CompletableFuture<>()),
            new Renewal(-longestWait.toMillis(), now, new CompletableFuture<>())));
  }

  @Override
  public boolean isOverloaded() {
    return clockMillis.getAsLong() < overloadedUntilMillis;
  }

  /** Renews without a batch or a thread switch if this node is the recently confirmed leader. */
  private boolean renewLocally(long session) {
    LeadershipConfirmation last = confirmation;
    return last != null
        && expiry.recordHeartbeat(session)
        && last.covers(expiry.leaderTerm(), clockMillis.getAsLong())
        && last.term.isCurrent(store.local());
  }

  private void enqueue(List<Renewal> renewals) {
    synchronized (this) {
      queue.addAll(renewals);
      if (sending) {
        return;
      }
      sending = true;
    }
    sendQueued();
  }

  private void sendQueued() {
    for (List<Renewal> next = nextBatch(); !next.isEmpty(); next = nextBatch()) {
      List<Renewal> batch = next;
      var response = CompletableFuture.completedFuture(batch).thenCompose(this::send);
      boolean inFlight = !response.isDone();
      if (inFlight) {
        Executor pause = batch.size() > 1 && batch.size() < SMALL_BATCH ? retries : Runnable::run;
        response = response.whenComplete((unrecorded, failure) -> pause.execute(this::sendQueued));
      }
      var _ = response.whenComplete((unrecorded, failure) -> completeOrRetry(batch, unrecorded));
      if (inFlight) {
        return;
      }
    }
  }

  private synchronized List<Renewal> nextBatch() {
    List<Renewal> batch = new ArrayList<>();
    while (batch.size() < BATCH_MAX && !queue.isEmpty()) {
      batch.add(queue.remove());
    }
    sending = !batch.isEmpty();
    return batch;
  }

  /**
   * Sends a batch. Completes with the unrecorded ids once this node has caught up with the leader.
   */
  private CompletableFuture<Set<Long>> send(List<Renewal> batch) {
    String leader = store.status().leader();
    if (leader == null) {
      leaderlessSinceMillis = Math.min(leaderlessSinceMillis, clockMillis.getAsLong());
      throw unconfirmed();
    }
    leaderlessSinceMillis = Long.MAX_VALUE;
    byte[] request = encode(batch.stream().map(Renewal::session).toList());
    return peers
        .request(leader, Peers.Topic.HEARTBEATS, request, TIMEOUT)
        .thenCompose(response -> {
          List<Long> values = decode(response);
          if (values.get(0) == NOT_LEADER) {
            throw unconfirmed();
          }
          return store
              .at(values.get(0))
              .orTimeout(TIMEOUT.toMillis(), MILLISECONDS)
              .thenApply(state -> Set.copyOf(values.subList(1, values.size())));
        });
  }

  /**
   * Completes or retries each renewal of a batch.
   *
   * @param unrecorded null if no leader confirmed the batch
   */
  private void completeOrRetry(List<Renewal> batch, @Nullable Set<Long> unrecorded) {
    long now = clockMillis.getAsLong();
    boolean partitioned = leaderlessSinceMillis <= now - LEADERLESS_MILLIS_MAX;
    List<Renewal> toRetry = new ArrayList<>();
    for (Renewal renewal : batch) {
      // A session that exists but was not recorded is being closed. A retry finds it gone.
      if (unrecorded != null
          && !(unrecorded.contains(renewal.session)
              && store.local().sessions().containsKey(renewal.session))) {
        renewal.result.complete(null);
      } else if (partitioned || now >= renewal.deadlineMillis) {
        renewal.result.completeExceptionally(unconfirmed());
      } else {
        toRetry.add(renewal);
      }
    }
    if (!toRetry.isEmpty()) {
      retries.execute(() -> enqueue(toRetry));
    }
  }

  private CompletableFuture<byte[]> handleBatch(byte[] request) {
    LeaderTerm term = expiry.leaderTerm();
    if (term == null) {
      return CompletableFuture.completedFuture(encode(List.of(NOT_LEADER)));
    }
    List<Long> ids = decode(request);
    if (ids.contains(OVERLOADED)) {
      // A full batch may end before the wait, which then counts as a long one.
      long waitedMillis = -Collections.min(ids);
      expiry.recordOverload(waitedMillis > 0 ? waitedMillis : SilenceClock.OVERLOAD_MILLIS);
    }
    List<Long> unrecorded = expiry.recordHeartbeats(ids);
    return confirm(term)
        .handle((confirmed, failure) -> {
          State state = store.local();
          List<Long> response = new ArrayList<>(unrecorded);
          response.add(0, failure == null && term.isCurrent(state) ? state.revision() : NOT_LEADER);
          return encode(response);
        });
  }

  /**
   * Completes once this node's state is recent enough to show whether it still runs the leader
   * tasks.
   */
  private CompletableFuture<?> confirm(LeaderTerm term) {
    long now = clockMillis.getAsLong();
    LeadershipConfirmation last = confirmation;
    return last != null && last.covers(term, now)
        ? CompletableFuture.completedFuture(null)
        : store
            .linearizable()
            .thenRun(
                () -> confirmation = new LeadershipConfirmation(term, now + CONFIRMATION_MILLIS));
  }

  private static byte[] encode(List<Long> values) {
    ByteBuffer bytes = ByteBuffer.allocate(values.size() * Long.BYTES);
    values.forEach(bytes::putLong);
    return bytes.array();
  }

  private static List<Long> decode(byte[] message) {
    List<Long> values = new ArrayList<>(message.length / Long.BYTES);
    for (ByteBuffer bytes = ByteBuffer.wrap(message); bytes.remaining() >= Long.BYTES; ) {
      values.add(bytes.getLong());
    }
    return values;
  }

  private static UnavailableException unconfirmed() {
    return new UnavailableException(
        UnavailableException.Outcome.NOT_DONE,
        "No leader confirmed the renewal. Retry, preferably on another node.");
  }
}

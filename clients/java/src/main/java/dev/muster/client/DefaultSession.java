package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.Log;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one session alive, with one heartbeat in flight at a time. Holds no thread; thread-safe.
 */
final class DefaultSession implements Session {
  private static final Logger LOG = new Log(DefaultSession.class);

  private static final String INVALID_SECRET = "invalid-secret";

  private final Muster.ClientContext context;
  private final WatchRegistry watches;
  private final Timer timer;
  private final String id;
  private final String secret;
  private final long ttlMillis;
  private final Consumer<DefaultSession> onEnd;
  private final SessionHoldings holdings = new SessionHoldings();
  private final SessionReleases releases;

  /** Callbacks that fail the pending operations when the session ends. */
  private final Set<Consumer<MusterException>> pendingOperations = new LinkedHashSet<>();

  private final Map<String, DefaultCampaign> campaigns = new HashMap<>();
  private final List<Mailbox<MusterException>> lossMailboxes = new ArrayList<>();
  private Backoff backoff;
  private final FailureCauses causes = new FailureCauses();
  private volatile String cluster;

  /** When the last acknowledged heartbeat was sent. */
  private long renewedMillis;

  /** Why the session ended, or null while it is alive. */
  private @Nullable MusterException endCause;

  private boolean lost;
  private @Nullable CompletableFuture<Void> closing;
  private Timer.@Nullable Task next;
  private Timer.@Nullable Task expiry;

  /**
   * Creates the session without starting its heartbeats.
   *
   * @param cluster the identity of the cluster that has the session, or an empty string
   * @param renewedMillis when the last acknowledged request was sent
   * @param onEnd runs when the session is lost or closed
   */
  DefaultSession(
      Muster.ClientContext context,
      WatchRegistry watches,
      String cluster,
      String id,
      String secret,
      long ttlMillis,
      long renewedMillis,
      Consumer<DefaultSession> onEnd) {
    this.context = context;
    this.watches = watches;
    this.timer = context.timer();
    this.cluster = cluster;
    this.id = id;
    this.secret = secret;
    this.ttlMillis = ttlMillis;
    this.renewedMillis = renewedMillis;
    this.onEnd = onEnd;
    this.releases = new SessionReleases(this, context);
    this.backoff = newBackoff();
  }

  private Backoff newBackoff() {
    return new Backoff(context.random(), Math.min(ttlMillis / 3, Limits.BACKOFF_MAX_MILLIS));
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public Duration ttl() {
    return Duration.ofMillis(ttlMillis);
  }

  String namespace() {
    return context.namespace();
  }

  String cluster() {
    return cluster;
  }

  /** Ends the session if the client has moved on. Its locks may be granted again there at once. */
  void onClusterMove() {
    if (!cluster.equals(context.calls().cluster().identity())) {
      markLost(
          new MusterException(
              MusterException.UNKNOWN_SESSION,
              this + " belongs to a cluster that the client has left"));
    }
  }

  synchronized long renewedMillis() {
    return renewedMillis;
  }

  SessionHoldings holdings() {
    return holdings;
  }

  Muster.ClientContext context() {
    return context;
  }

  SessionReleases releases() {
    return releases;
  }

  Call withSecret(Call call) {
    return call.withHeader(Claim.SECRET_HEADER, secret);
  }

  synchronized void start() {
    onHeartbeat(renewedMillis);
  }

  private void onHeartbeat(long sentMillis) {
    renewedMillis = sentMillis;
    backoff = newBackoff();
    if (expiry != null) {
      expiry.cancel();
    }
    expiry = timer.after(renewedMillis + ttlMillis - timer.nowMillis(), this::isAlive);
    double jitterFactor = 1 - Limits.HEARTBEAT_JITTER * context.random().nextDouble();
    schedule(sentMillis + (long) (ttlMillis / 3.0 * jitterFactor) - timer.nowMillis());
  }

  private void schedule(long delayMillis) {
    next = timer.after(Math.max(0, delayMillis), this::sendHeartbeat);
  }

  static Call keepAliveCall(String id, String secret) {
    return Call.renewal(ApiPaths.session(id), null).withHeader(Claim.SECRET_HEADER, secret);
  }

  static long heartbeatTimeoutMillis(long ttlMillis) {
    return Math.max(Limits.LEASE_TRY_MILLIS_MIN, ttlMillis / 3);
  }

  private void sendHeartbeat() {
    if (!isAlive()) {
      return;
    }
    long sentMillis = timer.nowMillis();
    var unused =
        context
            .calls()
            .tryEachServer(keepAliveCall(id, secret), heartbeatTimeoutMillis(ttlMillis))
            .whenComplete((response, failure) -> onHeartbeat(sentMillis, response, failure));
  }

  /** Schedules another heartbeat after any failure, or the session would expire silently. */
  private void onHeartbeat(
      long sentMillis, @Nullable ApiResponse response, @Nullable Throwable failure) {
    if (!isAlive()) {
      return;
    }
    if (response != null && indicatesLoss(response)) {
      markLost(MusterException.from(response, Outcome.NOT_DONE));
      return;
    }
    synchronized (this) {
      if (endCause != null) {
        return;
      }
      if (response != null && response.isSuccess()) {
        causes.clear();
        cluster = response.cluster(); // A new cluster may not have had an identity yet.
        onHeartbeat(sentMillis);
        return;
      }
      MusterException cause =
          response != null
              ? MusterException.from(response, Outcome.NOT_DONE)
              : Futures.toMusterException(failure);
      LOG.log(
          causes.add(cause) ? Level.WARNING : Level.DEBUG,
          () -> this + " could not be kept alive, retrying: " + cause.getMessage());
      long delayMillis = backoff.nextMillis(Math.min(cause.retryAfterMillis(), ttlMillis / 6));
      long leftMillis = renewedMillis + ttlMillis - timer.nowMillis();
      next =
          context
              .calls()
              .connections()
              .retryHeartbeat(delayMillis, ttlMillis, leftMillis, this::sendHeartbeat);
    }
  }

  /** Returns whether the server reports that the session is unknown or its secret is wrong. */
  static boolean indicatesLoss(ApiResponse response) {
    return response.code().equals(MusterException.UNKNOWN_SESSION)
        || response.code().equals(INVALID_SECRET);
  }

  @Override
  public boolean isAlive() {
    long elapsedMillis;
    synchronized (this) {
      if (endCause != null) {
        return false;
      }
      elapsedMillis = timer.nowMillis() - renewedMillis;
    }
    if (elapsedMillis < ttlMillis) {
      return true;
    }
    markLost(
        new MusterException(
            MusterException.UNKNOWN_SESSION,
            this
                + " expired: no heartbeat was acknowledged within its TTL of "
                + ttlMillis
                + " ms"));
    return false;
  }

  /** Marks the session as lost, unless it has already ended. */
  void markLost(MusterException cause) {
    List<Mailbox<MusterException>> mailboxes;
    synchronized (this) {
      if (endCause != null) {
        return;
      }
      lost = true;
      endCause = cause;
      mailboxes = List.copyOf(lossMailboxes);
    }
    LOG.log(Level.WARNING, this + " was lost, with everything it held: " + cause.getMessage());
    endOperations(cause);
    mailboxes.forEach(Mailbox::signal);
    // The servers may still consider the session alive, and others may be waiting for its locks.
    var unused = delete();
  }

  /** Ends the campaigns and pending operations. Their callbacks run outside the lock. */
  private void endOperations(MusterException cause) {
    List<Consumer<MusterException>> waiting;
    List<DefaultCampaign> activeCampaigns;
    synchronized (this) {
      if (next != null) {
        next.cancel();
      }
      if (expiry != null) {
        expiry.cancel();
      }
      waiting = List.copyOf(pendingOperations);
      activeCampaigns = List.copyOf(campaigns.values());
    }
    onEnd.accept(this);
    activeCampaigns.forEach(campaign -> campaign.end(cause));
    waiting.forEach(waiter -> waiter.accept(cause));
  }

  private synchronized @Nullable MusterException loss() {
    return lost ? endCause : null;
  }

  @Override
  public void onLost(Consumer<MusterException> listener) {
    Mailbox<MusterException> mailbox =
        context.mailbox(this::loss, (before, cause) -> listener.accept(cause));
    synchronized (this) {
      lossMailboxes.add(mailbox);
    }
    mailbox.signal();
  }

  /** Makes the future fail when the session ends. */
  private <T> CompletableFuture<T> failOnEnd(CompletableFuture<T> future) {
    Consumer<MusterException> abort = future::completeExceptionally;
    MusterException cause;
    synchronized (this) {
      cause = endCause;
      if (cause == null) {
        pendingOperations.add(abort);
      }
    }
    if (cause != null) {
      future.completeExceptionally(cause);
      return future;
    }
    var unused =
        future.whenComplete((done, failure) -> {
          synchronized (this) {
            pendingOperations.remove(abort);
          }
        });
    return future;
  }

  @Override
  public Lock lock(String name) {
    return DefaultLock.of(this, List.of(name));
  }

  @Override
  public Lock locks(String... names) {
    return DefaultLock.of(this, List.of(names));
  }

  @Override
  public Semaphore semaphore(String name) {
    return new DefaultSemaphore(this, name);
  }

  @Override
  public QueueConsumer consumer(String queue) {
    return DefaultQueueConsumer.of(this, queue);
  }

  @Override
  public DoubleBarrier doubleBarrier(String name, int members) {
    return DefaultDoubleBarrier.of(this, name, members);
  }

  @Override
  public Membership join(String group, String id, String json) {
    return Membership.join(this, group, id, json);
  }

  @Override
  public Campaign campaign(String election, Proclamation proclamation, CandidateListener listener) {
    requireAlive();
    Claim claim =
        Claim.of(namespace(), Claim.Primitive.ELECTION, List.of(election), proclamation.json());
    DefaultCampaign campaign =
        new DefaultCampaign(
            this, context, watches, claim, proclamation, listener, () -> removeCampaign(election));
    synchronized (this) {
      if (campaigns.putIfAbsent(election, campaign) != null) {
        throw new IllegalStateException(
            this + " is already a candidate in '" + election + "'; close that campaign first");
      }
    }
    campaign.start();
    return campaign;
  }

  private synchronized void removeCampaign(String election) {
    campaigns.remove(election);
  }

  void requireAlive() {
    if (!isAlive()) {
      throw new MusterException(MusterException.UNKNOWN_SESSION, this + " has ended");
    }
  }

  /**
   * Acquires a claim and blocks for the result.
   *
   * @param max the longest wait, or null not to join the wait queue
   */
  Optional<Held> acquire(Claim claim, @Nullable Duration max) {
    long maxMillis = max == null ? context.operationTimeoutMillis() : Waits.millis(max);
    requireAlive();
    holdings.checkCanAcquire(claim);
    Optional<Held> reacquired =
        holdings.reacquire(claim).map(tokens -> new Held(this, claim, tokens, null));
    return reacquired.isPresent()
        ? reacquired
        : Futures.join(startAcquisition(claim, max != null, maxMillis).result());
  }

  Acquisition startAcquisition(Claim claim, boolean waits, long maxMillis) {
    Acquisition acquisition = new Acquisition(this, claim, waits, maxMillis, context);
    var unused = failOnEnd(acquisition.result());
    acquisition.start();
    return acquisition;
  }

  /** Retries an idempotent call until a server responds. Fails when the session ends. */
  CompletableFuture<ApiResponse> sendUntilAcknowledged(Call call) {
    CompletableFuture<ApiResponse> result = failOnEnd(new CompletableFuture<>());
    sendUntilAcknowledged(withSecret(call), result);
    return result;
  }

  /** Releases a claim or leaves its wait queue, when the client does not know which applies. */
  CompletableFuture<ApiResponse> withdraw(Claim claim) {
    if (claim.primitive() != Claim.Primitive.QUEUE) {
      return sendUntilAcknowledged(claim.withdraw(id));
    }
    // Returning a queue item requires its token, so repeat the claim to learn it.
    return sendUntilAcknowledged(claim.acquire(id, 0, false))
        .thenCompose(response ->
            response.isSuccess()
                ? sendUntilAcknowledged(
                    claim.release(claim.names(), id, JsonBody.of(response).number("token")))
                : CompletableFuture.completedFuture(response));
  }

  private void sendUntilAcknowledged(Call call, CompletableFuture<ApiResponse> result) {
    if (!isAlive() || result.isDone()) {
      return;
    }
    var unused =
        context
            .calls()
            .callWithRetries(call, context.timeoutMillis(call))
            .whenComplete((response, failure) -> {
              if (response == null) {
                var unusedPause =
                    timer.after(
                        Limits.BACKOFF_BASE_MILLIS, () -> sendUntilAcknowledged(call, result));
              } else if (indicatesLoss(response)) {
                markLost(MusterException.from(response, Outcome.NOT_DONE));
              } else {
                result.complete(response);
              }
            });
  }

  private CompletableFuture<ApiResponse> delete() {
    return context
        .calls()
        .callWithRetries(
            withSecret(Call.lease("DELETE", ApiPaths.session(id), null)),
            context.closeTimeoutMillis());
  }

  /** Closes the session. The result never fails. */
  CompletableFuture<Void> closeAsync() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    MusterException cause =
        new MusterException(MusterException.UNKNOWN_SESSION, this + " was closed");
    synchronized (this) {
      if (closing != null) {
        return closing;
      }
      closing = closed;
      if (endCause != null) {
        closed.complete(null);
        return closed;
      }
      endCause = cause;
    }
    endOperations(cause);
    var unused =
        delete()
            .whenComplete((response, failure) -> {
              if (response == null) {
                LOG.log(Level.WARNING, this + " could not be closed and will expire after its TTL");
              }
              closed.complete(null);
            });
    return closed;
  }

  @Override
  public void close() {
    CompletableFuture<Void> closed = closeAsync();
    Timer.Task timeout = timer.after(context.closeWaitMillis(), () -> closed.complete(null));
    try {
      Futures.join(closed);
    } finally {
      timeout.cancel();
    }
  }

  @Override
  public String toString() {
    return "session " + id;
  }
}

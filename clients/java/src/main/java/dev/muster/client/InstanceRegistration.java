package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.Log;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one instance registered. Only one request is in flight at a time, so a registration cannot
 * overtake the deregistration. Holds no thread; thread-safe.
 */
final class InstanceRegistration implements Registration {
  private static final Logger LOG = new Log(InstanceRegistration.class);

  private static final int CREATED = 201;

  /**
   * Names the lease that a request is for, so that it cannot affect a successor with the same id.
   */
  static final String SESSION_HEADER = "Muster-Lease-Session";

  /** The heartbeat of a shorter lease has no time to wait until a report is stored. */
  private static final long REPORTING_LEASE_MILLIS_MIN = 10_000;

  private final String service;
  private final Instance instance;
  private final String path;
  private final String clientName;
  private final CallExecutor calls;
  private final ConfigReports reports;
  private final Timer timer;
  private final RandomGenerator random;
  private final long closeTimeoutMillis;
  private final Runnable onClose;
  private final InstanceHealth healthState = new InstanceHealth();
  private final CompletableFuture<State> firstResult = new CompletableFuture<>();
  private Backoff backoff;
  private State state = State.PENDING;

  /** Whether the instance is believed to be registered. If not, the next heartbeat registers it. */
  private boolean isRegistered;

  /** The cluster that {@link #modified} and {@link #session} belong to. */
  private String cluster = "";

  private long modified;
  private String session = "";
  private long leaseMillis;
  private long renewedMillis;
  private final FailureCauses causes = new FailureCauses();

  /** Whether the next heartbeat is a periodic one, which a health change may send early. */
  private boolean isRoutine;

  private CompletableFuture<ApiResponse> inFlight = CompletableFuture.failedFuture(new Throwable());
  private Timer.@Nullable Task next;

  /**
   * The sequence number of the next heartbeat. A task that was cancelled too late has an old one.
   */
  private long sequence;

  private @Nullable CompletableFuture<Void> closing;

  InstanceRegistration(
      String namespace,
      String service,
      Instance instance,
      String clientName,
      CallExecutor calls,
      ConfigReports reports,
      Timer timer,
      RandomGenerator random,
      long closeTimeoutMillis,
      Runnable onClose) {
    this.service = service;
    this.instance = instance;
    this.path = ApiPaths.instance(namespace, service, instance.id());
    this.clientName = clientName;
    this.calls = calls;
    this.reports = reports;
    this.timer = timer;
    this.random = random;
    this.closeTimeoutMillis = closeTimeoutMillis;
    this.onClose = onClose;
    this.leaseMillis = instance.ttlSeconds() * 1_000;
    this.backoff = newBackoff();
  }

  private Backoff newBackoff() {
    return new Backoff(random, Math.min(leaseMillis / 3, Limits.BACKOFF_MAX_MILLIS));
  }

  @Override
  public String service() {
    return service;
  }

  @Override
  public Instance instance() {
    return instance;
  }

  @Override
  public synchronized State state() {
    boolean isExpired =
        state == State.REGISTERED && timer.nowMillis() - renewedMillis > leaseMillis;
    return isExpired ? State.PENDING : state;
  }

  @Override
  public synchronized void report(Health health, String output) {
    healthState.update(health, output);
    if (isRoutine && healthState.isDue() && next != null) {
      next.cancel();
      schedule(0);
    }
  }

  /** Registers with the new cluster now, instead of at the next heartbeat. */
  synchronized void onClusterMove() {
    if (isRoutine && next != null) {
      next.cancel();
      schedule(0);
    }
  }

  /**
   * Starts registering, and returns the first result, which is PENDING after the timeout. A
   * rejection within the timeout fails the result and ends the registration. A later one has no
   * caller to receive it, so it is logged and retried.
   */
  synchronized CompletableFuture<State> start(long timeoutMillis) {
    timer.unlessDone(firstResult, timeoutMillis, () -> firstResult.complete(State.PENDING));
    sendHeartbeat(sequence);
    return firstResult;
  }

  /** Sends one heartbeat. Its response schedules the next, so there is only ever one loop. */
  private synchronized void sendHeartbeat(long expectedSequence) {
    if (expectedSequence != sequence || closing != null) {
      return;
    }
    sequence++;
    boolean isRenewal = isRegistered && cluster.equals(calls.cluster().identity());
    isRoutine = false;
    Health sentHealth = healthState.health();
    try {
      Call call = isRenewal ? renewalCall().inCluster(cluster) : registrationCall();
      long timeoutMillis = Math.max(Limits.LEASE_TRY_MILLIS_MIN, leaseMillis / 3);
      boolean mayReport = isRenewal && leaseMillis >= REPORTING_LEASE_MILLIS_MIN;
      Function<Call, CompletableFuture<ApiResponse>> sender =
          sent -> calls.tryEachServer(sent, timeoutMillis);
      // The future includes the response handler, so that a deregistration waits for it too.
      inFlight =
          calls
              .turns()
              .take(
                  Math.min(Turns.PATIENCE_MILLIS, leaseMillis / 15),
                  () -> mayReport ? reports.sendWith(call, sender) : sender.apply(call))
              .whenComplete((response, failure) ->
                  onResponse(isRenewal ? sentHealth : null, response, failure));
    } catch (RuntimeException e) {
      retry(Futures.toMusterException(e));
    }
  }

  /** The name lets the server join the instance with the configuration that this client reads. */
  private Call registrationCall() {
    return withJson(Call.lease("PUT", path, InstanceJson.encode(instance)))
        .withHeader("Muster-Client", clientName)
        .withHeader(SESSION_HEADER, "new");
  }

  private Call renewalCall() {
    byte[] body = healthState.body();
    Call call = withSession(Call.renewal(path + "/lease", body));
    return body == null ? call : withJson(call);
  }

  /** Adds the session of the latest registration, unless the instance has none. */
  synchronized Call withSession(Call call) {
    return session.isEmpty() ? call : call.withHeader(SESSION_HEADER, session);
  }

  private static Call withJson(Call call) {
    return call.withHeader("Content-Type", "application/json");
  }

  /**
   * Schedules another heartbeat on every path, or the lease would expire silently.
   *
   * @param sentHealth the health sent with a renewal, or null for a registration
   */
  private synchronized void onResponse(
      @Nullable Health sentHealth, @Nullable ApiResponse response, @Nullable Throwable failure) {
    try {
      if (response == null) {
        retry(Futures.toMusterException(failure));
      } else {
        onResponse(sentHealth, response);
      }
    } catch (Throwable e) {
      retry(Futures.toMusterException(e));
    }
  }

  private void onResponse(@Nullable Health sentHealth, ApiResponse response) {
    // In another cluster the id may be a bridge's copy, which must not count as a replacement.
    boolean hasMoved = sentHealth != null && !response.cluster().equals(cluster);
    if (response.isSuccess() && !hasMoved && has(response, "displaced")) {
      onDisplaced();
    } else if (response.isSuccess() && !hasMoved) {
      onRenewed(sentHealth, response);
    } else if (hasMoved || (sentHealth != null && response.code().equals("unknown-instance"))) {
      LOG.log(Level.INFO, this + " is no longer registered; registering it again");
      isRegistered = false;
      state = State.PENDING;
      schedule(0);
    } else {
      onRejected(MusterException.from(response, Outcome.NOT_DONE));
    }
  }

  /** Keeps sending heartbeats, which renew nothing, until one shows that the id is free again. */
  private void onDisplaced() {
    if (state != State.REPLACED) {
      LOG.log(
          Level.WARNING,
          this + " was replaced by another process. It registers again if that one leaves");
    }
    state = State.REPLACED;
    backoff = newBackoff();
    schedule(leaseMillis / 3);
  }

  private void onRenewed(@Nullable Health sentHealth, ApiResponse response) {
    String holder = sessionIn(response);
    boolean isOwn = holder.equals(session);
    // Further heartbeats would keep the other process's lease alive, and overwrite its health.
    if (sentHealth != null && response.etag() > modified && !isOwn) {
      LOG.log(
          Level.ERROR,
          this
              + " was replaced, and the server has renewed the other process's lease."
              + " Heartbeats have stopped. This client needs Muster 0.9.0 or later");
      state = State.REPLACED;
      return;
    }
    if (sentHealth == null) {
      cluster = response.cluster();
      modified = response.etag();
      session = holder;
      healthState.onRegistered(response.status() == CREATED);
    } else if (isOwn) {
      // An operator may have changed the weight, for example.
      modified = Math.max(modified, response.etag());
    }
    if (causes.clear()) {
      LOG.log(Level.INFO, this + " is registered again");
    }
    isRegistered = true;
    state = State.REGISTERED;
    renewedMillis = timer.nowMillis();
    leaseMillis = response.leaseMillis(leaseMillis);
    backoff = newBackoff();
    firstResult.complete(state);
    if (sentHealth != null) {
      healthState.onAcknowledged(sentHealth, has(response, "heldBackSeconds"));
    }
    double jitterFactor = 1 - Limits.HEARTBEAT_JITTER * random.nextDouble();
    isRoutine = !healthState.isDue();
    schedule(isRoutine ? (long) (leaseMillis / 3.0 * jitterFactor) : 0);
  }

  private static String sessionIn(ApiResponse response) {
    try {
      return Json.object(response.body()).get("session") instanceof String id ? id : "";
    } catch (Json.MalformedException e) {
      return "";
    }
  }

  private static boolean has(ApiResponse response, String field) {
    try {
      return Json.object(response.body()).containsKey(field);
    } catch (Json.MalformedException e) {
      return false;
    }
  }

  private void onRejected(MusterException rejection) {
    if (firstResult.completeExceptionally(rejection)) {
      state = State.CLOSED;
      return;
    }
    // A replaced process that registered again would take the id back from its successor.
    if (state != State.REPLACED) {
      isRegistered = false;
      state = State.PENDING;
    }
    retry(rejection);
  }

  private void retry(MusterException failure) {
    if (closing != null) {
      return;
    }
    if (causes.add(failure)) {
      String action = isRegistered ? "renewed" : "registered";
      LOG.log(
          Level.WARNING, this + " could not be " + action + ", retrying: " + failure.getMessage());
    }
    // A proxy's Retry-After may be longer than the lease.
    long delayMillis = backoff.nextMillis(Math.min(failure.retryAfterMillis(), leaseMillis / 6));
    long leftMillis = isRegistered ? renewedMillis + leaseMillis - timer.nowMillis() : 0;
    long expectedSequence = ++sequence;
    next =
        calls
            .connections()
            .retryHeartbeat(
                delayMillis, leaseMillis, leftMillis, () -> sendHeartbeat(expectedSequence));
  }

  private void schedule(long delayMillis) {
    if (closing == null) {
      long expectedSequence = ++sequence;
      next = timer.after(delayMillis, () -> sendHeartbeat(expectedSequence));
    }
  }

  /** Deregisters after the in-flight request. The result never fails. */
  CompletableFuture<Void> closeAsync() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    synchronized (this) {
      if (closing != null) {
        return closing;
      }
      closing = closed;
      if (next != null) {
        next.cancel();
      }
    }
    onClose.run();
    CompletableFuture<ApiResponse> last;
    synchronized (this) {
      last = inFlight;
    }
    var unused =
        last.whenComplete((response, failure) -> {
          var unusedToo = deregister().whenComplete((done, error) -> closed.complete(null));
        });
    return closed;
  }

  private CompletableFuture<?> deregister() {
    long ownRevision;
    String ownCluster;
    synchronized (this) {
      boolean isListed = isRegistered && state != State.REPLACED;
      state = State.CLOSED;
      firstResult.completeExceptionally(
          new MusterException(
              MusterException.CLOSED, this + " was closed before it was registered"));
      if (!isListed) {
        return CompletableFuture.completedFuture(null);
      }
      ownRevision = modified;
      ownCluster = cluster;
    }
    return delete(ownCluster, ownRevision)
        .thenCompose(response ->
            response.code().equals(MusterException.REVISION_CONFLICT)
                ? deleteIfStillOurs()
                : CompletableFuture.completedFuture(response))
        .whenComplete(this::logDeregistration);
  }

  /** Deletes only this revision, because another process may have taken over the id. */
  private CompletableFuture<ApiResponse> delete(String ofCluster, long revision) {
    Call call =
        withSession(Call.lease("DELETE", path, null))
            .inCluster(ofCluster)
            .withHeader("If-Match", "\"" + revision + "\"");
    return calls.callWithRetries(call, closeTimeoutMillis);
  }

  /** Retries after a revision conflict, if the instance still belongs to this registration. */
  private CompletableFuture<ApiResponse> deleteIfStillOurs() {
    return calls
        .callWithRetries(Call.linearizableGet(path), closeTimeoutMillis)
        .thenCompose(response ->
            response.status() == 200 && sessionIn(response).equals(session)
                ? delete(response.cluster(), response.etag())
                : CompletableFuture.completedFuture(response));
  }

  private void logDeregistration(@Nullable ApiResponse response, @Nullable Throwable failure) {
    if (response == null) {
      LOG.log(
          Level.WARNING,
          this
              + " may stay registered until its lease expires: "
              + Futures.toMusterException(failure).getMessage());
    } else if (!response.isSuccess()
        && response.status() != 404
        && !response.code().equals(MusterException.INSTANCE_TAKEN_OVER)) {
      LOG.log(
          Level.WARNING,
          this
              + " could not be deregistered: "
              + MusterException.from(response, Outcome.NOT_DONE).getMessage());
    }
  }

  @Override
  public void close() {
    CompletableFuture<Void> closed = closeAsync();
    Timer.Task timeout =
        timer.after(calls.outage().shorten(closeTimeoutMillis), () -> closed.complete(null));
    try {
      Futures.join(closed);
    } finally {
      timeout.cancel();
    }
  }

  @Override
  public String toString() {
    return "instance " + instance.id() + " of " + service;
  }
}

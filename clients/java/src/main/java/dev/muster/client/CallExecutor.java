package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.Connections;
import dev.muster.client.internal.transport.Failover;
import dev.muster.client.internal.transport.HttpTransport;
import dev.muster.client.internal.transport.ServerSelector;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests with failover and retries until a server gives a final response. Reads are
 * monotonic across the servers of one cluster. Thread-safe.
 *
 * <p>The response of a server that is cut off or belongs to another cluster counts only if no other
 * server gives a better one. If the client then moves to another cluster, a call is repeated there,
 * unless it is {@linkplain Call#inCluster bound} to the previous one.
 */
final class CallExecutor {
  /** The 429 codes that describe replicated state, so another server would return them too. */
  private static final Set<String> CAPACITY_CODES =
      Set.of(MusterException.QUEUE_FULL, "too-many-members");

  private static final String REVISION_NOT_REACHED = "revision-not-reached";

  private final HttpTransport http;
  private final Connections connections;
  private final ServerSelector servers;
  private final Timer timer;
  private final RandomGenerator random;
  private final long requestTimeoutMillis;
  private final CurrentCluster cluster;
  private final Turns turns;
  private final Outage outage;
  private final AtomicLong epoch = new AtomicLong();

  private final Set<PendingCall> pendingCalls = ConcurrentHashMap.newKeySet();

  private volatile long pausedUntilMillis;
  private volatile boolean closed;

  CallExecutor(
      HttpTransport http,
      Connections connections,
      Timer timer,
      RandomGenerator random,
      long requestTimeoutMillis) {
    this.http = http;
    this.connections = connections;
    this.servers = connections.selector();
    this.timer = timer;
    this.random = random;
    this.requestTimeoutMillis = requestTimeoutMillis;
    this.cluster = new CurrentCluster(timer);
    this.turns = new Turns(timer);
    this.outage = new Outage(timer);
    this.pausedUntilMillis = timer.nowMillis();
  }

  CurrentCluster cluster() {
    return cluster;
  }

  Connections connections() {
    return connections;
  }

  Turns turns() {
    return turns;
  }

  Outage outage() {
    return outage;
  }

  /**
   * Invalidates the sessions' earlier requests, because one of them may still be on its way. Once
   * the servers have seen a session's new epoch, they refuse its requests with an older one.
   */
  void advanceEpoch() {
    epoch.incrementAndGet();
  }

  /** Returns how much longer reports of success wait, because a server is notifying a fleet. */
  long pauseLeftMillis() {
    return Math.max(0, pausedUntilMillis - timer.nowMillis());
  }

  /**
   * Tries each available server once, until one returns a success or an error that every server
   * would return.
   *
   * <p>Fails with a {@link MusterException} when all servers have failed, or as soon as a write
   * that is not repeatable may have been applied.
   */
  CompletableFuture<ApiResponse> tryEachServer(Call call) {
    return tryEachServer(call, Long.MAX_VALUE);
  }

  /** Calls {@link #tryEachServer(Call)} with a timeout for the whole round of servers. */
  CompletableFuture<ApiResponse> tryEachServer(Call call, long timeoutMillis) {
    CompletableFuture<ApiResponse> result = track(call);
    new Round(call, result, timeoutMillis).start();
    return result;
  }

  /** Repeats {@link #tryEachServer(Call)} with backoff until the timeout. */
  CompletableFuture<ApiResponse> callWithRetries(Call call, long timeoutMillis) {
    // A compare-and-set must not be retried in a cluster where its revision means something else.
    boolean hasRevision = call.cluster() == null && call.headers().containsKey("If-Match");
    Retries retries =
        new Retries(
            hasRevision ? call.inCluster(cluster.identity()) : call,
            timer.nowMillis(),
            timeoutMillis);
    retries.startRound();
    return retries.result;
  }

  /** Fails all in-flight and future calls with {@link MusterException#CLOSED}. */
  void close() {
    closed = true;
    pendingCalls.forEach(PendingCall::close);
    connections.close();
    http.close();
  }

  /** An in-flight call, tracked so that closing the client can fail it. */
  private static final class PendingCall {
    final CompletableFuture<ApiResponse> result = new CompletableFuture<>();
    private final Call call;

    PendingCall(Call call) {
      this.call = call;
    }

    /** Ends a poll that waits at the previous cluster, which may never respond. */
    void abandonPoll(ApiResponse refusal) {
      String bound = call.cluster();
      if (call.category() == Call.Category.POLL
          && bound != null
          && !bound.equals(refusal.cluster())) {
        result.complete(refusal);
      }
    }

    void close() {
      result.completeExceptionally(
          new MusterException(
              MusterException.CLOSED,
              0,
              call.method() + " " + call.path() + ": the client was closed during the request",
              call.isRead() ? Outcome.NOT_DONE : Outcome.UNKNOWN,
              -1,
              0,
              null));
    }
  }

  private CompletableFuture<ApiResponse> track(Call call) {
    PendingCall pending = new PendingCall(call);
    pendingCalls.add(pending);
    var unused = pending.result.whenComplete((response, failure) -> pendingCalls.remove(pending));
    if (closed) { // Checked after adding, so a concurrent close cannot miss the call.
      pending.close();
    }
    return pending.result;
  }

  /** Judges the responses that one call gets from the servers. */
  private final class Round extends Failover<ApiResponse> {
    private final CompletableFuture<ApiResponse> result;
    private final Call call;
    private final long startMillis = timer.nowMillis();
    private @Nullable MusterException lastFailure;
    private boolean mayBeApplied;

    /** The cluster that the requests name. */
    private String named;

    /** The newest response of a server that is cut off. */
    private @Nullable ApiResponse cutOff;

    /** The refusal of a working server of another cluster. */
    private @Nullable ApiResponse foreign;

    /** Whether a working server of the named cluster has failed the call, as during an election. */
    private boolean isClusterAlive;

    Round(Call call, CompletableFuture<ApiResponse> result, long timeoutMillis) {
      super(call, result, connections, timer, requestTimeoutMillis, timeoutMillis);
      this.result = result;
      this.named = Objects.requireNonNullElse(call.cluster(), cluster.identity());
      this.call = call;
    }

    @Override
    protected CompletableFuture<ApiResponse> send(
        URI server, Call sent, BooleanSupplier maySend, CompletionStage<?> overdue) {
      Call ordered = hasEpoch() ? sent.withHeader("Muster-Session-Epoch", epoch.toString()) : sent;
      return http.send(
          server, ordered.inCluster(named), cluster.newestRevision(named), maySend, overdue);
    }

    /** Returns whether the call changes what a session holds. */
    private boolean hasEpoch() {
      return call.headers().containsKey(Claim.SECRET_HEADER) && !call.category().isUrgent();
    }

    private void onUnknownOutcome() {
      mayBeApplied = !call.isRead();
      if (hasEpoch()) {
        advanceEpoch();
      }
    }

    @Override
    protected boolean isServerError(ApiResponse response) {
      return response.status() >= 500;
    }

    @Override
    protected boolean closesConnection(ApiResponse response) {
      return response.closesConnection();
    }

    /** Ends a round in which no working server of the named cluster has responded. */
    @Override
    protected void onExhausted() {
      ApiResponse refusal = foreign;
      ApiResponse outdated = cutOff;
      if (refusal != null && !isClusterAlive && follow(refusal)) {
        if (call.cluster() != null) {
          complete(refusal);
          return;
        }
        named = refusal.cluster();
        foreign = null;
        cutOff = null;
        tryAgain(refusal.server());
      } else if (outdated != null) {
        servers.pauseSearch();
        accept(outdated);
      } else {
        if (call.category() != Call.Category.POLL) { // A poll is silent also when all is well.
          outage.onFailed(startMillis);
        }
        result.completeExceptionally(finalFailure());
      }
    }

    /** Moves to the cluster that has refused the call, and returns whether the client is there. */
    private boolean follow(ApiResponse refusal) {
      if (!cluster.move(named, refusal.cluster())) {
        return false;
      }
      servers.markResponsive(refusal.server());
      pendingCalls.forEach(pending -> pending.abandonPoll(refusal));
      return true;
    }

    private void accept(ApiResponse response) {
      if (response.isCutOff()) {
        servers.markResponsive(
            response.server()); // It closes connections, but is the best there is.
      } else {
        outage.onServed();
        connections.settleOn(response.server());
      }
      cluster.observe(response.cluster(), response.revision());
      // Frequent changes must not postpone a report again and again.
      if (response.reportDelayMillis() > 0 && pauseLeftMillis() == 0) {
        pausedUntilMillis = timer.nowMillis() + response.reportDelayMillis();
      }
      complete(response);
    }

    private void complete(ApiResponse response) {
      result.complete(mayBeApplied ? response.withUncertainEarlierAttempt() : response);
    }

    /**
     * Returns whether the server has refused the call because it belongs to another cluster. If the
     * client knows no identity, only a revision that the server lacks shows that.
     */
    private boolean isForeign(ApiResponse response) {
      return !response.cluster().equals(named)
          && (named.isEmpty()
              ? response.code().equals(REVISION_NOT_REACHED)
              : !response.isSuccess());
    }

    @Override
    protected void onFailure(List<URI> silent, Throwable failure) {
      if (failure instanceof MusterException unsendable) {
        // The request is invalid for every server, but an earlier attempt may have been applied.
        result.completeExceptionally(
            mayBeApplied
                ? unsendable.withUnknownOutcome("an earlier attempt may have succeeded")
                : unsendable);
        return;
      }
      String names = silent.stream().map(URI::toString).collect(Collectors.joining(", "));
      if (!HttpTransport.isUnsent(failure)) {
        onUnknownOutcome();
      }
      if (call.isRead()
          && call.category() == Call.Category.LEADER
          && lastFailure != null
          && lastFailure.status() != 0) {
        return; // A node that says it has no quorum explains more than one that is down.
      }
      lastFailure =
          new MusterException(
              MusterException.UNAVAILABLE,
              0,
              call.method() + " " + call.path() + ": no response from " + names + ": " + failure,
              outcome(),
              -1,
              0,
              failure);
      failIfUnrepeatable();
    }

    @Override
    protected void onResponse(URI server, ApiResponse response) {
      if (isForeign(response)) {
        // A forgotten member of a replaced cluster is cut off, and must not lead the client back.
        foreign = response.isCutOff() ? foreign : response;
        lastFailure =
            new MusterException(
                MusterException.UNAVAILABLE,
                0,
                server + " belongs to another cluster, " + response.cluster(),
                outcome(),
                -1,
                0,
                null);
      } else if (isFinal(response)) {
        if (!(call.isRead() && response.isCutOff() && servers.shouldSearch())) {
          accept(response);
          return;
        }
        ApiResponse before = cutOff;
        cutOff = before == null || before.revision() < response.revision() ? response : before;
      } else {
        isClusterAlive |= !response.code().isEmpty() && !response.isCutOff();
        if (mayHaveApplied(response)) {
          onUnknownOutcome();
        }
        servers.notBefore(server, call.category(), response.retryAfterMillis());
        lastFailure = MusterException.from(response, outcome());
      }
      if (cutOff != null || foreign != null) {
        stopWaiting(); // A long poll would only show after its wait whether a server is any better.
      }
      failIfUnrepeatable();
    }

    private void failIfUnrepeatable() {
      if (mayBeApplied && !call.repeatable()) {
        result.completeExceptionally(lastFailure);
      }
    }

    private Outcome outcome() {
      return mayBeApplied ? Outcome.UNKNOWN : Outcome.NOT_DONE;
    }

    private MusterException finalFailure() {
      MusterException failure = lastFailure;
      return new MusterException(
          failure == null ? MusterException.UNAVAILABLE : failure.code(),
          failure == null ? 0 : failure.status(),
          failure != null
              ? failure.detail()
              : servers.pauseMillis(call.category()) > 0
                  ? "all of " + servers + " asked the client to retry later"
                  : call.method() + " " + call.path() + ": the operation timed out",
          outcome(),
          failure == null ? -1 : failure.actual().orElse(-1),
          servers.pauseMillis(call.category()),
          failure);
    }
  }

  /** Returns whether a retry, on any server, would get the same response. */
  private static boolean isFinal(ApiResponse response) {
    if (response.isSuccess()) {
      // A success without a revision is not from Muster: it may be a proxy's page, for example.
      return response.revision() >= 0;
    }
    return switch (response.status()) {
      case 429 -> CAPACITY_CODES.contains(response.code());
      case 408, 500, 502, 503, 504 -> false;
      default -> !response.code().isEmpty() && !response.code().equals("contention");
    };
  }

  /** Returns whether a write may have been applied despite this retryable error. */
  private static boolean mayHaveApplied(ApiResponse response) {
    return switch (response.status()) {
      case 408, 409, 429 -> response.code().isEmpty();
      case 503 ->
          !(response.code().equals(REVISION_NOT_REACHED)
              || "not-done".equals(response.problem().get("outcome")));
      default -> true;
    };
  }

  private final class Retries {
    final CompletableFuture<ApiResponse> result;
    private final Call call;
    private final long startMillis;
    private final long timeoutMillis;
    private final Backoff backoff = new Backoff(random, Limits.BACKOFF_MAX_MILLIS);
    private boolean mayBeApplied;

    Retries(Call call, long startMillis, long timeoutMillis) {
      this.result = track(call);
      this.call = call;
      this.startMillis = startMillis;
      this.timeoutMillis = timeoutMillis;
    }

    private long leftMillis() {
      return timeoutMillis - (timer.nowMillis() - startMillis);
    }

    void startRound() {
      if (result.isDone()) {
        return;
      }
      CompletableFuture<ApiResponse> round = tryEachServer(call, leftMillis());
      var unused =
          round.whenComplete((response, failure) -> {
            if (response != null) {
              result.complete(mayBeApplied ? response.withUncertainEarlierAttempt() : response);
            } else {
              onFailure(Futures.toMusterException(failure));
            }
          });
      var unusedAfter =
          result.whenComplete((ignored, failure) -> {
            if (failure != null) {
              round.cancel(true);
            }
          });
    }

    private void onFailure(MusterException failure) {
      mayBeApplied |= failure.outcome() == Outcome.UNKNOWN;
      long pause = backoff.nextMillis(failure.retryAfterMillis());
      if ((mayBeApplied && !call.repeatable())
          || failure.code().equals(MusterException.INVALID_TOKEN)
          || pause >= leftMillis()) {
        result.completeExceptionally(
            mayBeApplied && failure.outcome() != Outcome.UNKNOWN
                ? failure.withUnknownOutcome("an earlier attempt may have succeeded")
                : failure);
        return;
      }
      Timer.Task waiting = timer.after(pause, this::startRound);
      var unused = result.whenComplete((ignored, cancelled) -> waiting.cancel());
    }
  }

  /** Rejects a response older than the requested revision, which only a proxy could return. */
  static void requireNotOlder(long revision, long seen) {
    if (revision < seen) {
      throw new MusterException(
          MusterException.INVALID_ANSWER,
          "the server returned revision " + revision + ", older than the already seen " + seen);
    }
  }
}

package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.HttpTransport;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a {@link Claim} for a session. Repeats the request while the session is in
 * the wait queue. On timeout, failure or cancellation it withdraws the claim, and the session's
 * next attempt on the same claim waits for that withdrawal. Holds no thread; thread-safe.
 */
final class Acquisition {
  static final long NO_TIMEOUT = Long.MAX_VALUE;

  private static final int WITHDRAWALS_MAX = 2;

  private final CompletableFuture<Optional<Held>> result = new CompletableFuture<>();
  private final DefaultSession session;
  private final Claim claim;
  private final boolean waits;
  private final long maxMillis;
  private final CallExecutor calls;
  private final Timer timer;
  private final Backoff backoff;
  private final int pollWaitSeconds;
  private final SessionHoldings.Turn turn; // Orders this session's attempts on the same keys.
  private final long startMillis;
  private CompletableFuture<ApiResponse> lastRequest =
      CompletableFuture.failedFuture(new Throwable());
  private CompletableFuture<?> lastAbort = new CompletableFuture<>();
  private boolean isInFlight;
  private long sentMillis;

  /** Whether the last response placed the session in the wait queue. */
  private boolean isQueued;

  /** Whether an earlier request may have been applied without a response. */
  private boolean mayBeApplied;

  /** Once true, the withdrawal handles the response to any in-flight request. */
  private boolean isFinished;

  private @Nullable MusterException lastFailure;
  private Timer.@Nullable Task deadlineTask;
  private Timer.@Nullable Task retryTask;

  /**
   * Creates the attempt without sending a request.
   *
   * @param waits whether to join the wait queue
   */
  Acquisition(
      DefaultSession session,
      Claim claim,
      boolean waits,
      long maxMillis,
      Muster.ClientContext context) {
    this.session = session;
    this.claim = claim;
    this.waits = waits;
    this.maxMillis = maxMillis;
    this.calls = context.calls();
    this.timer = context.timer();
    this.backoff = new Backoff(context.random(), Limits.BACKOFF_MAX_MILLIS);
    this.pollWaitSeconds = context.pollWaitSeconds();
    this.turn = session.holdings().enqueue(claim.keys());
    this.startMillis = timer.nowMillis();
  }

  /** Returns the result, which is empty after a timeout. Cancelling it withdraws the claim. */
  CompletableFuture<Optional<Held>> result() {
    return result;
  }

  /** Returns why the last request got no response, or null if it got one. */
  synchronized @Nullable MusterException lastFailure() {
    return lastFailure;
  }

  void start() {
    if (maxMillis != NO_TIMEOUT) {
      Timer.Task task = timer.after(maxMillis + graceMillis(), this::onTimeout);
      synchronized (this) {
        deadlineTask = task;
      }
    }
    var unused =
        result.whenComplete(
            (acquired, failure) -> finish(acquired != null && acquired.isPresent()));
    var unusedTurn = turn.ready().thenRun(this::send);
  }

  /**
   * Returns the extra time for a queue consumer's last long poll. Consumers have no wait queue, so
   * giving up before the response would leave it unknown whether the session received an item.
   */
  private long graceMillis() {
    return waits && claim.primitive() == Claim.Primitive.QUEUE ? Limits.CLAIM_GRACE_MILLIS : 0;
  }

  private void onTimeout() {
    MusterException cause = lastFailure();
    if (cause == null) {
      result.complete(Optional.empty());
    } else {
      result.completeExceptionally(cause);
    }
  }

  private void send() {
    CompletableFuture<ApiResponse> pending = new CompletableFuture<>();
    CompletableFuture<?> abort = new CompletableFuture<>();
    synchronized (this) {
      if (result.isDone()) {
        return;
      }
      lastRequest = pending; // Set before sending, so that a withdrawal waits for the response.
      lastAbort = abort;
      isInFlight = true;
      sentMillis = timer.nowMillis();
    }
    CompletableFuture<ApiResponse> round =
        calls.tryEachServer(
            session.withSecret(claim.acquire(session.id(), waits ? waitSeconds() : 0, waits)));
    var unused =
        round.whenComplete((response, failure) -> {
          if (round.isCancelled()) {
            calls.advanceEpoch(); // Before the withdrawal that follows.
          }
          if (response != null) {
            pending.complete(response);
          } else {
            pending.completeExceptionally(failure == null ? new IllegalStateException() : failure);
          }
          onResponse(response, failure);
        });
    var unusedAfter = HttpTransport.cancelling(round, abort);
  }

  private void abortRequest() {
    CompletableFuture<?> abort;
    synchronized (this) {
      abort = lastAbort;
    }
    abort.cancel(true);
  }

  private int waitSeconds() {
    return Waits.seconds(leftMillis(), pollWaitSeconds);
  }

  private long leftMillis() {
    return maxMillis - (timer.nowMillis() - startMillis);
  }

  /** Retries or completes the result on every path, because a caller is waiting. */
  private void onResponse(@Nullable ApiResponse response, @Nullable Throwable failure) {
    MusterException error = response != null ? null : Futures.toMusterException(failure);
    synchronized (this) {
      isInFlight = false;
      if (isFinished) {
        return;
      }
      lastFailure = error;
      isQueued = response == null ? isQueued : response.status() == 202;
      mayBeApplied |=
          response == null
              ? error != null && error.outcome() == Outcome.UNKNOWN
              : response.mayAlreadyBeApplied();
    }
    try {
      if (response != null) {
        handle(response);
      } else if (error != null) {
        scheduleRetry(error.retryAfterMillis());
      }
    } catch (RuntimeException e) {
      result.completeExceptionally(Futures.toMusterException(e));
    }
  }

  private void handle(ApiResponse response) {
    if (response.status() == 200) {
      onGranted(claim.tokens(response), response);
    } else if (response.status() == 202) {
      if (waits) {
        continueWaiting();
      } else {
        result.complete(Optional.empty());
      }
    } else if (DefaultSession.indicatesLoss(response)) {
      session.markLost(MusterException.from(response, Outcome.NOT_DONE));
    } else if (response.code().equals("queue-empty")) {
      if (waits && leftMillis() > 0) {
        continueWaiting();
      } else {
        result.complete(Optional.empty());
      }
    } else if (isNotAcquired(response)) {
      if (waits) { // An operator removed the session from the wait queue.
        scheduleRetry(0);
      } else {
        result.complete(Optional.empty());
      }
    } else {
      result.completeExceptionally(MusterException.from(response, Outcome.NOT_DONE));
    }
  }

  private static boolean isNotAcquired(ApiResponse response) {
    return response.code().equals("not-acquired")
        || response.code().equals(MusterException.NOT_HELD);
  }

  private void onGranted(SortedMap<String, Long> tokens, ApiResponse response) {
    if (!session.isAlive()) {
      return; // The end of the session has already failed the result.
    }
    session.holdings().checkCanAcquire(claim); // Another thread may have just acquired it.
    if (!session.holdings().grant(claim, tokens)) {
      scheduleRetry(0); // The session is still releasing this token. Ask again for a new one.
      return;
    }
    Held held = new Held(session, claim, tokens, response);
    if (!result.complete(Optional.of(held))) {
      var unused = held.releaseAsync(); // The attempt has just timed out or been cancelled.
    }
  }

  private void continueWaiting() {
    boolean tooSoon;
    synchronized (this) {
      tooSoon = timer.nowMillis() - sentMillis < Limits.IDLE_POLL_MILLIS_MIN;
      if (!tooSoon) {
        backoff.reset();
      }
    }
    if (tooSoon) {
      scheduleRetry(0);
    } else {
      send();
    }
  }

  private synchronized void scheduleRetry(long atLeastMillis) {
    if (!result.isDone()) {
      retryTask = timer.after(backoff.nextMillis(atLeastMillis), this::send);
    }
  }

  private void finish(boolean granted) {
    CompletableFuture<ApiResponse> last;
    boolean mayArriveLate;
    boolean mayBeQueued;
    synchronized (this) {
      isFinished = true;
      if (deadlineTask != null) {
        deadlineTask.cancel();
      }
      if (retryTask != null) {
        retryTask.cancel();
      }
      last = lastRequest;
      mayArriveLate = !granted && isInFlight;
      mayBeQueued = !granted && (isQueued || mayBeApplied);
    }
    if (session.isAlive()
        && (mayArriveLate || mayBeQueued)
        && !session.holdings().hasAny(claim.keys())) {
      withdraw(last, mayArriveLate, 1);
    } else {
      abortRequest();
      turn.done().run();
    }
  }

  /**
   * Leaves the wait queue. An in-flight request may reach the servers after the withdrawal, so its
   * response decides whether to withdraw again.
   */
  private void withdraw(
      CompletableFuture<ApiResponse> last, boolean mayArriveLate, int withdrawals) {
    var unused =
        session
            .withdraw(claim)
            .whenComplete((done, sessionEnded) -> {
              if (done != null && mayArriveLate && withdrawals < WITHDRAWALS_MAX) {
                awaitLastResponse(last, withdrawals);
              } else {
                turn.done().run();
              }
            });
  }

  private void awaitLastResponse(CompletableFuture<ApiResponse> last, int withdrawals) {
    Timer.Task timeout = timer.after(Limits.CLAIM_SETTLE_MILLIS, this::abortRequest);
    var unused =
        last.whenComplete((response, failure) -> {
          timeout.cancel();
          if (response != null && !response.isSuccess()) {
            turn.done().run();
          } else {
            withdraw(last, false, withdrawals + 1);
          }
        });
  }
}

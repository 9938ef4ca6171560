package dev.muster.client;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.concurrent.Timer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The process's side of the restart protocol. It asks the server whether to restart, takes the
 * process out of traffic if so, and ends it once the server has committed the exit.
 *
 * <p>Each step schedules the next, so one request is in flight at most and the steps need no lock.
 * Readiness has a loop of its own, because a hanging check must not silence the process.
 */
final class RestartConsent {
  private static final Logger LOG = new Log(RestartConsent.class);

  /**
   * How often the body is checked for a change, which is sent without waiting for the next poll.
   */
  static final long STEP_MILLIS = 500;

  private static final long READINESS_MILLIS = 2_000;
  private static final long POLL_MILLIS = 5_000;

  /** A quiet process skips its polls for this long. */
  static final long QUIET_POLL_MILLIS = 60_000;

  /** How long a process stays out of traffic without an answer. It outlasts an election. */
  private static final long SILENCE_MILLIS_MAX = 30_000;

  /** The statuses for a missing permission, and for a missing namespace. */
  private static final Set<Integer> REFUSALS = Set.of(403, 404);

  private static final long REFUSED_POLL_MILLIS = 60_000;

  /** The consent endpoint. */
  interface Server {
    String encode(boolean single, boolean ready, boolean exiting);

    /** Returns whether the process should restart, or fails within a bounded time. */
    CompletableFuture<Boolean> send(String body);

    /** Returns whether the process can have no permit, so that a repeated body may wait. */
    boolean isQuiet();
  }

  private final Server server;
  private final RestartOptions options;
  private final RestartHandler handler;
  private final Timer timer;
  private final Executor executor;
  private final FailureCauses causes = new FailureCauses();

  /** Empty while the application is ready. */
  private volatile OptionalLong unreadySinceMillis;

  private volatile boolean isClosed;

  /** When the delay ends. Empty while the process is in service. */
  private OptionalLong exitAtMillis = OptionalLong.empty();

  /** Completes when the handler has stopped or resumed the traffic as last requested. */
  private CompletableFuture<?> handled = CompletableFuture.completedFuture(true);

  private String sentBody = "";
  private long sentMillis;

  /** When the last poll was sent or skipped. A process that stops being quiet keeps this rhythm. */
  private long polledMillis;

  private long answeredMillis;

  /** Takes an executor with two threads for the handler's methods. */
  RestartConsent(
      Server server,
      RestartOptions options,
      RestartHandler handler,
      Timer timer,
      Executor executor) {
    this.server = server;
    this.options = options;
    this.handler = handler;
    this.timer = timer;
    this.executor = executor;
    this.unreadySinceMillis = OptionalLong.of(timer.nowMillis());
  }

  void start() {
    schedule(0, this::checkReadiness);
    schedule(STEP_MILLIS, this::step);
  }

  void close() {
    isClosed = true;
  }

  private void checkReadiness() {
    var unused =
        CompletableFuture.supplyAsync(handler::isReady, executor)
            .exceptionally(failure -> false)
            .thenAccept(isReady -> {
              unreadySinceMillis =
                  isReady
                      ? OptionalLong.empty()
                      : OptionalLong.of(unreadySinceMillis.orElse(timer.nowMillis()));
              schedule(READINESS_MILLIS, this::checkReadiness);
            });
  }

  private void step() {
    long nowMillis = timer.nowMillis();
    boolean isExiting = handled.isDone() && nowMillis >= exitAtMillis.orElse(Long.MAX_VALUE);
    String body = server.encode(options.single(), unreadySinceMillis.isEmpty(), isExiting);
    if (body.equals(sentBody) && !isPollDue(nowMillis)) {
      schedule(STEP_MILLIS, this::step);
      return;
    }
    sentBody = body;
    sentMillis = nowMillis;
    polledMillis = nowMillis;
    var unused =
        server
            .send(body)
            .whenComplete((restart, failure) -> {
              if (isClosed) {
                return;
              }
              if (failure == null) {
                onAnswer(restart, isExiting);
              } else {
                onFailure(Futures.toMusterException(failure));
              }
            });
  }

  private boolean isPollDue(long nowMillis) {
    if (nowMillis - polledMillis < POLL_MILLIS) {
      return false;
    }
    polledMillis = nowMillis;
    return nowMillis - sentMillis >= QUIET_POLL_MILLIS || !server.isQuiet();
  }

  private void onAnswer(boolean restart, boolean wasExiting) {
    causes.clear();
    answeredMillis = timer.nowMillis();
    if (!restart) {
      resume("Muster has withdrawn its request");
    } else if (wasExiting) {
      LOG.log(Level.INFO, "Exiting for the restart");
      close();
      callHandler(() -> handler.exit(options.timeout()));
    } else if (exitAtMillis.isEmpty()) {
      LOG.log(Level.INFO, "Muster requests a restart to apply a change. Stopping traffic");
      // The time for which the process has been unready counts towards the delay.
      exitAtMillis =
          OptionalLong.of(unreadySinceMillis.orElse(answeredMillis) + options.delay().toMillis());
      callHandler(handler::stopTraffic);
    }
    schedule(STEP_MILLIS, this::step);
  }

  private void onFailure(MusterException failure) {
    boolean isRefused = REFUSALS.contains(failure.status());
    if (causes.add(failure)) {
      String hint = failure.status() == 403 ? ". Restarts need the register permission" : "";
      LOG.log(
          Level.WARNING, "Cannot ask Muster whether to restart: " + failure.getMessage() + hint);
    }
    if (isRefused || timer.nowMillis() - answeredMillis >= SILENCE_MILLIS_MAX) {
      resume("Muster does not confirm it");
    }
    schedule(isRefused ? REFUSED_POLL_MILLIS : STEP_MILLIS, this::step);
  }

  private void resume(String reason) {
    if (exitAtMillis.isPresent()) {
      LOG.log(Level.INFO, "The restart is cancelled, because " + reason);
      exitAtMillis = OptionalLong.empty();
      callHandler(handler::resumeTraffic);
    }
  }

  private void callHandler(Runnable method) {
    handled =
        handled
            .thenRunAsync(method, executor)
            .exceptionally(failure -> {
              LOG.log(Level.WARNING, "The restart handler failed", failure);
              return null;
            });
  }

  private void schedule(long delayMillis, Runnable task) {
    var unused =
        timer.after(
            delayMillis,
            () -> {
              if (!isClosed) {
                task.run();
              }
            });
  }
}

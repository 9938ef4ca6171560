package dev.muster.service.watch;

import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits for changes without holding a thread. It releases everything on completion,
 * timeout, cancellation and shutdown. After {@link #start}, it runs on a single event loop.
 */
public abstract class Wait<T> {
  private static final long SESSION_CHECK_MILLIS = 500;

  private final BlockingQueries queries;
  private final Call call;
  private final Context loop;
  private final List<CompletableFuture<Changes>> watches = new ArrayList<>(1);
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private WaitingCalls.@Nullable Ticket ticket;
  private long timer = -1;
  private long sessionTimer = -1;
  private boolean ended;

  protected Wait(BlockingQueries queries, Call call) {
    this.queries = queries;
    this.call = call;
    this.loop = queries.vertx().getOrCreateContext();
  }

  /** Sets the first watches with {@link #watch}. */
  protected abstract void await();

  /** Handles a change. The watch that fired is no longer set. */
  protected abstract void changed(WatchPoint point, Changes changes);

  /** Returns the result of a timeout or a shutdown. */
  protected abstract T timedOut();

  /** Returns how many waiting calls this one counts as. */
  protected int weight() {
    return 1;
  }

  /** Reports large data that this wait holds to {@link WaitingCalls.Ticket#retain}. */
  protected void retain(WaitingCalls.Ticket registration) {}

  /** Reserves capacity to wait, ahead of work that must not run if the wait would be rejected. */
  protected final WaitingCalls.Ticket reserve() {
    if (ticket == null) {
      ticket = queries.waiting().enter(call, weight());
      retain(ticket);
    }
    return ticket;
  }

  /**
   * Starts waiting. The timeout is shortened by a random jitter, so that polls that start together
   * do not end together.
   */
  public final Uni<T> start(Duration timeout) {
    return Uni.createFrom()
        .completionStage(
            () -> {
              WaitingCalls.Ticket registration = reserve();
              call.markWaited(timeout);
              if (Vertx.currentContext() == loop) {
                runUnlessEnded(() -> park(registration, timeout));
              } else {
                onLoop(() -> park(registration, timeout));
              }
              return result;
            })
        .onCancellation()
        .invoke(() -> onLoop(this::end));
  }

  private void park(WaitingCalls.Ticket registration, Duration timeout) {
    double jitter = ThreadLocalRandom.current().nextDouble(RequestLimits.WAIT_JITTER);
    timer =
        loop.owner()
            .setTimer(Math.max(1, (long) (timeout.toMillis() * (1 - jitter))), fired -> timeOut());
    await();
    registration.whenDraining(() -> onLoop(this::timeOut));
  }

  protected final State latest() {
    return queries.store().local();
  }

  protected final void watch(WatchPoint point, long afterRevision) {
    CompletableFuture<Changes> watch =
        queries.store().changes(point.scope(), point.path(), afterRevision);
    watches.add(watch);
    var unused =
        watch.whenComplete(
            (changes, error) ->
                onLoop(
                    () -> {
                      if (watches.removeIf(each -> each == watch)) {
                        changed(point, watch.join());
                      }
                    }));
  }

  protected final void unwatchAll() {
    watches.forEach(watch -> watch.cancel(false));
    watches.clear();
  }

  /** Times out soon after the session ends. No watch fires for a session that owns no nodes. */
  protected final void endWithSession(long session) {
    if (sessionTimer < 0) {
      sessionTimer =
          loop.owner()
              .setPeriodic(
                  SESSION_CHECK_MILLIS,
                  fired -> {
                    if (!latest().sessions().containsKey(session)) {
                      timeOut();
                    }
                  });
    }
  }

  /** Continues with a result that arrives on the event loop, unless the wait has ended by then. */
  protected final <V> void then(Uni<V> step, Consumer<V> next) {
    step.subscribe().with(value -> runUnlessEnded(() -> next.accept(value)), this::fail);
  }

  protected final void finish(T value) {
    complete(() -> result.complete(value));
  }

  private void fail(Throwable error) {
    complete(() -> result.completeExceptionally(error));
  }

  private void complete(Runnable deliver) {
    if (!ended) {
      end();
      try {
        call.reauthorize();
        deliver.run();
      } catch (RuntimeException denied) {
        result.completeExceptionally(denied);
      }
    }
  }

  private void timeOut() {
    runUnlessEnded(() -> finish(timedOut()));
  }

  private void onLoop(Runnable step) {
    loop.runOnContext(ignored -> runUnlessEnded(step));
  }

  private void runUnlessEnded(Runnable step) {
    if (!ended) {
      try {
        step.run();
      } catch (RuntimeException failure) {
        fail(failure);
      }
    }
  }

  private void end() {
    ended = true;
    loop.owner().cancelTimer(timer);
    loop.owner().cancelTimer(sessionTimer);
    if (ticket != null) {
      ticket.release();
    }
    unwatchAll();
  }
}

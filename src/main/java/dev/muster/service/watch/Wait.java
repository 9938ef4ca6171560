package dev.muster.service.watch;

import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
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
  private final ContextInternal loop;
  private final List<CompletableFuture<?>> watches = new ArrayList<>(1);
  private @Nullable UniEmitter<? super T> result;
  private WaitingCalls.@Nullable Ticket ticket;
  private @Nullable Future<?> timer;
  private long sessionTimer = -1;
  private boolean ended;

  protected Wait(BlockingQueries queries, Call call) {
    this.queries = queries;
    this.call = call;
    this.loop = (ContextInternal) queries.vertx().getOrCreateContext();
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
        .<T>emitter(emitter -> {
          WaitingCalls.Ticket registration = reserve();
          call.markWaited(timeout);
          result = emitter;
          nowOrOnLoop(() -> park(registration, timeout));
        })
        .onCancellation()
        .invoke(() -> onLoop(this::end));
  }

  private void park(WaitingCalls.Ticket registration, Duration timeout) {
    await();
    registration.whenAccessChanges(() -> onLoop(this::accessChanged));
    Runnable timeOut = () -> onLoop(this::timeOut);
    // A wait with watches first handles the changes that are already queued for it.
    call.whenGroupWaitsEnd(watches.isEmpty() ? () -> nowOrOnLoop(this::expire) : timeOut);
    if (call.isEntry() || ended) {
      return; // An entry ends with the wait of its request.
    }
    double jitter = ThreadLocalRandom.current().nextDouble(RequestLimits.WAIT_JITTER);
    long millis = Math.max(1, (long) (timeout.toMillis() * (1 - jitter)));
    // A Vert.x timer would also be registered in maps that all event loops share.
    timer = loop.nettyEventLoop().schedule(timeOut, millis, TimeUnit.MILLISECONDS);
    registration.whenDraining(timeOut);
  }

  final BlockingQueries queries() {
    return queries;
  }

  protected final State latest() {
    return queries.store().local();
  }

  protected final void watch(WatchPoint point, long afterRevision) {
    watch(
        queries.store().changes(point.scope(), point.path(), afterRevision),
        changes -> changed(point, changes));
  }

  /** Passes a future's result to a handler on the event loop, unless it is unwatched by then. */
  protected final <V> void watch(CompletableFuture<V> watch, Consumer<V> handler) {
    watches.add(watch);
    // Unlike whenComplete, handle creates no exception for a cancelled watch.
    var _ =
        watch.handle((value, error) -> {
          if (!watch.isCancelled()) {
            onLoop(() -> fired(watch, handler));
          }
          return value;
        });
  }

  private <V> void fired(CompletableFuture<V> watch, Consumer<V> handler) {
    if (watches.removeIf(each -> each == watch)) {
      handler.accept(watch.join());
    }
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
    complete(emitter -> emitter.complete(value));
  }

  private void fail(Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : null;
    complete(emitter -> emitter.fail(cause == null ? error : cause));
  }

  private void complete(Consumer<UniEmitter<? super T>> deliver) {
    if (!ended) {
      end();
      call.delayReports(
          WaitingCalls.reportDelayMillis(queries.waiting().count(), ThreadLocalRandom.current()));
      UniEmitter<? super T> emitter = Objects.requireNonNull(result);
      try {
        call.reauthorize();
        deliver.accept(emitter);
      } catch (RuntimeException denied) {
        emitter.fail(denied);
      }
    }
  }

  /** Ends a wait that is now denied, as its timeout would. Its result is then the denial. */
  protected void accessChanged() {
    try {
      call.reauthorize();
    } catch (MusterException denied) {
      expire();
    }
  }

  private void timeOut() {
    runUnlessEnded(this::expire);
  }

  /** Ends the wait at its timeout or at a shutdown. */
  protected void expire() {
    finish(timedOut());
  }

  private void nowOrOnLoop(Runnable step) {
    if (Vertx.currentContext() == loop) {
      runUnlessEnded(step);
    } else {
      onLoop(step);
    }
  }

  private void onLoop(Runnable step) {
    queries.tasksOf(loop.nettyEventLoop()).execute(() -> loop.emit(step, this::runUnlessEnded));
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
    if (timer != null) {
      timer.cancel(false);
    }
    if (sessionTimer >= 0) {
      loop.owner().cancelTimer(sessionTimer);
    }
    if (ticket != null) {
      ticket.release();
    }
    unwatchAll();
  }
}

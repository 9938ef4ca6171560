package dev.muster.service.watch;

import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits without holding a thread. It releases everything on completion, timeout,
 * cancellation and shutdown. After {@link #start}, it runs on a single event loop.
 */
public abstract class Wait<T> {
  private final BlockingQueries queries;
  private final Call call;
  private final ContextInternal loop;
  private Duration timeout = Duration.ZERO;
  private @Nullable UniEmitter<? super T> result;
  private WaitingCalls.@Nullable Ticket ticket;
  private @Nullable Future<?> timer;
  private volatile boolean ended;

  Wait(BlockingQueries queries, Call call) {
    this.queries = queries;
    this.call = call;
    this.loop = (ContextInternal) queries.vertx().getOrCreateContext();
  }

  /** Takes the first step, which ends in a result or in {@link #park}. */
  protected abstract void begin();

  /** Ends the wait at its timeout or at a shutdown. */
  protected abstract void expire();

  /** Gives up whatever the wait still watches. It is called once, however the wait ends. */
  protected abstract void release();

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

  /** Runs the wait when the result is subscribed to, which must happen only once. */
  public final Uni<T> start(Duration waitFor) {
    timeout = waitFor;
    return Uni.createFrom()
        .<T>emitter(emitter -> {
          result = emitter;
          emitter.onTermination(() -> {
            if (!ended) {
              onLoop(this::end);
            }
          });
          if (Vertx.currentContext() == loop) {
            runUnlessEnded(this::begin);
          } else {
            onLoop(this::begin);
          }
        });
  }

  /**
   * Counts the call as waiting and starts its timeout, unless that has been done. The timeout is
   * shortened by a random jitter, so that polls that start together do not end together.
   */
  final void park() {
    if (timer == null) {
      WaitingCalls.Ticket registration = reserve();
      call.markWaited(timeout);
      registration.whenAccessChanges(() -> onLoop(this::accessChanged));
      Runnable timeOut = () -> onLoop(this::expire);
      double jitter = ThreadLocalRandom.current().nextDouble(RequestLimits.WAIT_JITTER);
      long millis = Math.max(1, (long) (timeout.toMillis() * (1 - jitter)));
      // A Vert.x timer would also be registered in maps that all event loops share.
      timer = loop.nettyEventLoop().schedule(timeOut, millis, TimeUnit.MILLISECONDS);
      registration.whenDraining(timeOut);
    }
  }

  final boolean hasEnded() {
    return ended;
  }

  final BlockingQueries queries() {
    return queries;
  }

  protected final State latest() {
    return queries.store().local();
  }

  /** Continues with a result that arrives on the event loop, unless the wait has ended by then. */
  protected final <V> void then(Uni<V> step, Consumer<V> next) {
    step.subscribe().with(value -> runUnlessEnded(() -> next.accept(value)), this::fail);
  }

  /** Ends the wait with a result, or with a denial if the caller has lost its rights meanwhile. */
  protected final void finish(T value) {
    complete(true, emitter -> emitter.complete(value));
  }

  /** Like {@link #finish}, if the caller has been authorized in this step. */
  final void finishAuthorized(T value) {
    complete(false, emitter -> emitter.complete(value));
  }

  final void fail(Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : null;
    complete(timer != null, emitter -> emitter.fail(cause == null ? error : cause));
  }

  private void complete(boolean reauthorizes, Consumer<UniEmitter<? super T>> deliver) {
    if (!ended) {
      end();
      if (timer != null) {
        call.delayReports(
            WaitingCalls.reportDelayMillis(queries.waiting().count(), ThreadLocalRandom.current()));
      }
      UniEmitter<? super T> emitter = Objects.requireNonNull(result);
      try {
        if (reauthorizes) {
          call.reauthorize();
        }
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

  /** Runs a step on the event loop, unless the wait has ended by then. Call it from any thread. */
  final void onLoop(Runnable step) {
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
    if (ticket != null) {
      ticket.release();
    }
    release();
  }
}

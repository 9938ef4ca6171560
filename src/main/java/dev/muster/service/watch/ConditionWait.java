package dev.muster.service.watch;

import dev.muster.service.Call;
import dev.muster.store.watch.Changes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Waits for a condition of the state that has no version, such as a caller's turn for a lock. */
public abstract class ConditionWait<T> extends Wait<T> {
  private static final long SESSION_CHECK_MILLIS = 500;

  private @Nullable Trigger trigger;
  private long sessionTimer = -1;

  protected ConditionWait(BlockingQueries queries, Call call) {
    super(queries, call);
  }

  /** Tests the condition, and calls {@link #finish} or {@link #watch}. */
  protected abstract void await();

  /** Handles a change. Nothing is watched any more. */
  protected void changed() {
    await();
  }

  /** Returns the result of a timeout or a shutdown. */
  protected abstract T timedOut();

  @Override
  protected final void begin() {
    park();
    await();
  }

  protected final void watch(WatchPoint point, long afterRevision) {
    watch(point, afterRevision, any -> true);
  }

  protected final void watch(
      WatchPoint point, long afterRevision, Predicate<Changes.Batch> isRelevant) {
    Trigger current = trigger;
    if (current == null) {
      Trigger created = new Trigger();
      var _ =
          created.handle((changed, failure) -> {
            onLoop(() -> fired(created, failure));
            return changed;
          });
      current = created;
      trigger = created;
    }
    current.on(queries().store(), point, afterRevision, isRelevant);
  }

  private void fired(Trigger fired, @Nullable Throwable failure) {
    if (trigger == fired) {
      trigger = null;
      if (failure == null) {
        changed();
      } else {
        fail(failure);
      }
    }
  }

  /** Times out soon after the session ends. No watch fires for a session that owns no nodes. */
  protected final void endWithSession(long session) {
    if (sessionTimer < 0) {
      sessionTimer =
          queries()
              .vertx()
              .setPeriodic(
                  SESSION_CHECK_MILLIS,
                  fired -> {
                    if (!latest().sessions().containsKey(session)) {
                      onLoop(this::expire);
                    }
                  });
    }
  }

  @Override
  protected void expire() {
    finish(timedOut());
  }

  @Override
  protected final void release() {
    if (sessionTimer >= 0) {
      queries().vertx().cancelTimer(sessionTimer);
    }
    Trigger current = trigger;
    trigger = null;
    if (current != null) {
      current.cancel(false);
    }
  }
}

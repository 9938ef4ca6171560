package dev.muster.service.watch;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the watches of one request until one of them has a result, or until the timeout. A plain GET
 * is a poll of one watch that does not wait.
 *
 * <p>The request's own watch yields the poll's result or failure. A batch poll also has entries,
 * each of which has a call and a result of its own.
 */
final class Poll<T> extends Wait<Versioned<T>> {
  private final Watch<T> own;
  private final List<Watch<byte[]>> entries;
  private final List<Watch<?>> all;

  /** Whether the poll awaits a state or a worker. It goes on by itself afterwards. */
  private boolean isBusy;

  private boolean isExpired;

  Poll(BlockingQueries queries, Watch<T> own, List<Watch<byte[]>> entries) {
    super(queries, own.call);
    this.own = own;
    this.entries = entries;
    this.isExpired = own.options.timeout().isZero();
    this.all = new ArrayList<>(1 + entries.size());
    all.add(own);
    all.addAll(entries);
  }

  @Override
  protected void begin() {
    Uni<?> prepared = null;
    long minRevision = 0;
    for (Watch<?> watch : all) {
      Uni<?> step = watch.join(this);
      if (step != null) {
        prepared = prepared == null ? step : prepared.replaceWith(step);
      }
      minRevision = Math.max(minRevision, watch.options.minRevision());
    }
    State local = latest();
    if (prepared == null && !own.options.linearizable() && local.revision() >= minRevision) {
      advance(local);
    } else {
      Uni<State> state = reach(minRevision);
      await(prepared == null ? state : Workers.resumeOnEventLoop(prepared).replaceWith(state));
    }
  }

  /** An entry whose version this node does not reach in time fails alone, when it is compared. */
  private Uni<State> reach(long minRevision) {
    return queries()
        .storedState(own.call, own.options)
        .call(state ->
            queries()
                .atLeast(own.call, state, minRevision)
                .onFailure(failure -> Errors.of(failure).code() == ErrorCode.REVISION_NOT_REACHED)
                .recoverWithNull());
  }

  private void await(Uni<?> step) {
    isBusy = true;
    then(
        step,
        done -> {
          isBusy = false;
          resume();
        });
  }

  /** Goes on after any pause, during which the caller may have lost a right. */
  private void resume() {
    if (!isBusy) {
      own.call.reauthorize();
      entries.forEach(Watch::reauthorize);
      advance(latest());
    }
  }

  /** Compares the watches that are due, and then responds or waits. */
  private void advance(State state) {
    boolean responds = isExpired;
    for (Watch<?> watch : all) {
      if (watch.isDue() && own.error() == null && !watch.compareInline(state)) {
        await(watch.compareOnWorker());
        return;
      }
      responds |= watch.hasResult();
    }
    if (responds) {
      respond(state);
    } else {
      park();
      all.forEach(watch -> watch.await(queries().groups()));
    }
  }

  private void respond(State state) {
    for (Watch<?> watch : all) {
      if (own.error() == null) {
        watch.refresh(state);
      }
    }
    own.markSent();
    Versioned<T> result = own.result();
    entries.forEach(Watch::markSent);
    finishAuthorized(result);
  }

  /** Fails if an entry's value would not fit in the response. Nothing then counts as delivered. */
  void requireRoom(Watch<?> building) {
    long bytes = 0;
    for (Watch<byte[]> entry : entries) {
      bytes += entry.hasResult() && entry.error() == null ? entry.result().get().length : 0;
    }
    if (building != own && bytes >= RequestLimits.CONTENTS_BYTES_MAX) {
      throw new MusterException(
          ErrorCode.TOO_MANY_REQUESTS,
          "The response has no room for this result. Poll again, or read it with a GET.");
    }
  }

  /** Goes on after a watch has become due, or fails. Runs on any thread. */
  void wake(@Nullable Throwable failure) {
    onLoop(failure == null ? this::resume : () -> fail(failure));
  }

  @Override
  protected int weight() {
    return own.query.weight() + entries.size();
  }

  @Override
  protected void retain(WaitingCalls.Ticket ticket) {
    own.query.retain(ticket);
  }

  /** A query can need more rights than its operation, such as those on each layer. */
  @Override
  protected void accessChanged() {
    all.forEach(Watch::markDue);
    resume();
  }

  /** A comparison on a worker is awaited, because it may record a delivery. */
  @Override
  protected void expire() {
    isExpired = true;
    resume();
  }

  @Override
  protected void release() {
    all.forEach(Watch::end);
  }
}

package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Long-polls an effective configuration. Unlike {@link SinglePoll} it treats the ETag as opaque,
 * since an aborted canary returns to an earlier one. Holds no thread; thread-safe.
 */
final class EffectivePoll {
  private static final byte[] EMPTY =
      Texts.utf8("{\"layers\":[],\"ignored\":[],\"properties\":[]}");

  /** A decoded response, with its raw form for the cache. */
  record Version(EffectiveConfig config, Snapshot raw) {
    static Version of(long revision, byte[] json) {
      return new Version(
          EffectiveConfig.decode(json, false),
          new Snapshot(revision, revision, "application/json", json));
    }
  }

  /**
   * The outcome of polling so far.
   *
   * @param version the latest version received
   * @param failure why the latest request failed, if it did
   */
  record State(@Nullable Version version, @Nullable MusterException failure) {}

  private final Muster.Parts parts;
  private final String path;
  private final boolean hasRequiredItems;
  private final Runnable onChange;
  private final Backoff backoff;
  private @Nullable State state;
  private @Nullable Version version;
  private @Nullable String etag;
  private Timer.Task pending = () -> {};
  private boolean closed;

  EffectivePoll(Muster.Parts parts, EffectiveQuery query, Runnable onChange) {
    this.parts = parts;
    this.path = query.path(parts.namespace(), parts.labels());
    this.hasRequiredItems = query.hasRequiredItems();
    this.onChange = onChange;
    this.backoff = new Backoff(parts.random(), Limits.BACKOFF_MAX_MILLIS);
  }

  synchronized @Nullable State state() {
    return state;
  }

  /** Records a failure if there is no response yet, without cancelling the request. */
  synchronized void markOverdue() {
    if (state == null) {
      publish(
          new MusterException(
              MusterException.UNAVAILABLE,
              "No server responded within " + Limits.FIRST_ANSWER_MILLIS_MAX + " ms"));
    }
  }

  synchronized void poll() {
    if (closed) {
      return;
    }
    Call call = Call.get(path);
    if (etag != null) {
      call = call.withHeader("If-None-Match", etag).waiting(parts.pollWaitSeconds());
    }
    long startMillis = parts.timer().nowMillis();
    CompletableFuture<Answer> response = parts.calls().round(call);
    pending = () -> response.cancel(true);
    var unused =
        response
            .thenAcceptAsync(answer -> received(answer, startMillis), parts.io())
            .exceptionallyAsync(
                failure -> {
                  failed(Futures.asMuster(failure));
                  return null;
                },
                parts.io());
  }

  private synchronized void received(Answer answer, long startMillis) {
    Version before = version;
    boolean isEmpty = Resource.isOutsideOfAnyNamespace(answer) && !hasRequiredItems;
    if (answer.status() == 200 || isEmpty) {
      Answer.demandNotOlder(answer.revision(), before == null ? 0 : before.raw().asOf());
      Version latest = Version.of(answer.revision(), isEmpty ? EMPTY : answer.body());
      if (before == null || !before.config().equals(latest.config())) {
        version = latest;
      }
      publish(null);
    } else if (answer.status() != 304 || etag == null) {
      throw answer.exception(Outcome.NOT_DONE);
    }
    String previousTag = etag;
    etag = isEmpty ? null : answer.headers().firstValue("ETag").orElse(null);
    boolean hasWaited = parts.timer().nowMillis() - startMillis >= Limits.IDLE_POLL_MILLIS_MIN;
    if (etag != null && (hasWaited || !etag.equals(previousTag))) {
      backoff.reset();
      poll();
    } else {
      pause(Limits.IDLE_POLL_MILLIS_MIN);
    }
  }

  private synchronized void failed(MusterException failure) {
    if (!closed) {
      etag = null; // An unconditional request detects recovery without waiting for a change.
      pause(failure.retryAfterMillis());
      publish(failure);
    }
  }

  private void publish(@Nullable MusterException failure) {
    state = new State(version, failure);
    parts.io().execute(onChange);
  }

  private void pause(long minMillis) {
    if (!closed) {
      pending = parts.timer().after(backoff.nextMillis(minMillis), this::poll);
    }
  }

  synchronized void close() {
    closed = true;
    pending.cancel();
  }
}

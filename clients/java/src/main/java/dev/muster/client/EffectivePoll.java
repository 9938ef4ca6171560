package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Long-polls an effective configuration. Unlike {@link SinglePoll} it treats the ETag as opaque,
 * since aborting a canary rollout restores an earlier ETag. Holds no thread; thread-safe.
 */
final class EffectivePoll {
  private static final byte[] EMPTY =
      Texts.utf8("{\"layers\":[],\"ignored\":[],\"properties\":[]}");

  /** A decoded response, with its raw form for the cache. */
  record Version(EffectiveConfig config, ResourceSnapshot raw) {
    static Version of(long revision, byte[] json) {
      return new Version(
          EffectiveConfig.decode(json, false),
          new ResourceSnapshot(revision, revision, "application/json", json));
    }
  }

  /**
   * The outcome of polling so far.
   *
   * @param version the latest version received
   * @param failure why the latest request failed, if it did
   */
  record State(@Nullable Version version, @Nullable MusterException failure) {}

  private final Muster.ClientContext context;
  private final String path;
  private final boolean hasRequiredItems;
  private final Runnable onChange;
  private final Backoff backoff;
  private @Nullable State state;
  private @Nullable Version version;
  private @Nullable String etag;
  private Timer.Task pending = () -> {};
  private boolean closed;

  EffectivePoll(Muster.ClientContext context, EffectiveQuery query, Runnable onChange) {
    this.context = context;
    this.path = query.path(context.namespace(), context.labels());
    this.hasRequiredItems = query.hasRequiredItems();
    this.onChange = onChange;
    this.backoff = new Backoff(context.random(), Limits.BACKOFF_MAX_MILLIS);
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
      call = call.withHeader("If-None-Match", etag).waiting(context.pollWaitSeconds());
    }
    long startMillis = context.timer().nowMillis();
    CompletableFuture<ApiResponse> response = context.calls().tryEachServer(call);
    pending = () -> response.cancel(true);
    var unused =
        response
            .thenAcceptAsync(reply -> onResponse(reply, startMillis), context.io())
            .exceptionallyAsync(
                failure -> {
                  onFailure(Futures.toMusterException(failure));
                  return null;
                },
                context.io());
  }

  private synchronized void onResponse(ApiResponse response, long startMillis) {
    Version before = version;
    boolean isEmpty = Resource.isUnknownNamespace(response) && !hasRequiredItems;
    if (response.status() == 200 || isEmpty) {
      CallExecutor.requireNotOlder(response.revision(), before == null ? 0 : before.raw().asOf());
      Version latest = Version.of(response.revision(), isEmpty ? EMPTY : response.body());
      if (before == null || !before.config().equals(latest.config())) {
        version = latest;
      }
      publish(null);
    } else if (response.status() != 304 || etag == null) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    }
    String previousTag = etag;
    etag = isEmpty ? null : response.headers().firstValue("ETag").orElse(null);
    boolean hasWaited = context.timer().nowMillis() - startMillis >= Limits.IDLE_POLL_MILLIS_MIN;
    if (etag != null && (hasWaited || !etag.equals(previousTag))) {
      backoff.reset();
      poll();
    } else {
      pause(Limits.IDLE_POLL_MILLIS_MIN);
    }
  }

  private synchronized void onFailure(MusterException failure) {
    if (!closed) {
      etag = null; // An unconditional request detects recovery without waiting for a change.
      pause(failure.retryAfterMillis());
      publish(failure);
    }
  }

  private void publish(@Nullable MusterException failure) {
    state = new State(version, failure);
    context.io().execute(onChange);
  }

  private void pause(long minMillis) {
    if (!closed) {
      pending = context.timer().after(backoff.nextMillis(minMillis), this::poll);
    }
  }

  synchronized void close() {
    closed = true;
    pending.cancel();
  }
}

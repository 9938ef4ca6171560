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

  /**
   * A decoded response, with its raw form for the cache.
   *
   * @param isMarked whether the response was marked as a canary. No layer shows a canary that
   *     deletes an item
   */
  record Version(EffectiveConfig config, ResourceSnapshot raw, boolean isMarked) {
    static Version of(ApiResponse response, byte[] json) {
      long revision = response.revision();
      return new Version(
          EffectiveConfig.decode(json, false),
          new ResourceSnapshot(response.cluster(), revision, revision, "application/json", json),
          response.headers().firstValue("Muster-Rollout").isPresent());
    }

    boolean isCanary() {
      return isMarked || config.layers().stream().anyMatch(EffectiveConfig.Layer::isCanary);
    }

    /** Compares two versions, whether they come from a server or from the cache. */
    boolean hasValuesOf(@Nullable Version other) {
      return other != null && config.hasValuesOf(other.config);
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
  private final EmptyCluster emptyCluster;
  private final String path;
  private final boolean hasRequiredItems;
  private final Runnable onChange;
  private final Backoff backoff;
  private @Nullable State state;
  private @Nullable Version version;
  private @Nullable String etag;

  /** The version in the disk cache, until a server has sent one. */
  private @Nullable ResourceSnapshot cached;

  private Timer.Task pending = () -> {};
  private boolean closed;

  EffectivePoll(
      Muster.ClientContext context,
      EmptyCluster emptyCluster,
      EffectiveQuery query,
      Runnable onChange) {
    this.context = context;
    this.emptyCluster = emptyCluster;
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

  /** Publishes the current state once more, as a new object. */
  synchronized void repeat() {
    if (state != null && !closed) {
      publish(state.failure());
    }
  }

  /** Starts polling. An empty cluster does not replace the cached version, if there is one. */
  synchronized void start(@Nullable ResourceSnapshot cachedVersion) {
    cached = cachedVersion;
    poll();
  }

  private synchronized void poll() {
    if (closed) {
      return;
    }
    Call call =
        etag == null || version == null
            ? Call.get(path)
            : Call.get(path)
                .withHeader("If-None-Match", etag)
                .waiting(isFailing() ? 0 : context.pollWaitSeconds())
                .inCluster(version.raw().cluster());
    long startMillis = context.timer().nowMillis();
    CompletableFuture<ApiResponse> response = context.polls().send(call.minimal());
    pending = () -> response.cancel(true);
    var unused =
        response
            .thenAcceptAsync(reply -> onResponse(call, reply, startMillis), context.io())
            .exceptionallyAsync(
                failure -> {
                  onFailure(Futures.toMusterException(failure));
                  return null;
                },
                context.io());
  }

  /** A failing watch does not wait for a change, so that it detects its recovery at once. */
  private boolean isFailing() {
    return state != null && state.failure() != null;
  }

  private synchronized void onResponse(Call call, ApiResponse response, long startMillis) {
    if (context.calls().cluster().invalidates(call, response)) {
      etag = null;
      poll();
      return;
    }
    boolean wasFailing = isFailing();
    Version before = version;
    MusterException cutOff = MusterException.ifCutOff(response);
    boolean isEmpty = Resource.isUnknownNamespace(response) && !hasRequiredItems;
    if (response.status() == 200 || isEmpty) {
      boolean continues = before != null && before.raw().cluster().equals(response.cluster());
      CallExecutor.requireNotOlder(
          response.revision(), before != null && continues ? before.raw().asOf() : 0);
      Version latest = Version.of(response, isEmpty ? EMPTY : response.body());
      requireNoWipe(before == null ? cached : before.raw(), latest);
      // Only the default namespace is created on first use. Another one is misspelt or deleted.
      if (isEmpty && !context.namespace().equals(MusterBuilder.NAMESPACE_DEFAULT)) {
        throw MusterException.from(response, Outcome.NOT_DONE);
      }
      if (before == null || !continues || !before.config().equals(latest.config())) {
        version = latest;
        cached = null;
      }
      publish(cutOff);
    } else if (response.status() != 304 || etag == null) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    } else if (cutOff != null || wasFailing) {
      publish(cutOff);
    }
    String previousTag = etag;
    etag = isEmpty ? null : response.headers().firstValue("ETag").orElse(null);
    boolean hasWaited = context.timer().nowMillis() - startMillis >= Limits.IDLE_POLL_MILLIS_MIN;
    if (etag != null && cutOff == null && (wasFailing || hasWaited || !etag.equals(previousTag))) {
      backoff.reset();
      poll();
    } else {
      pause(Limits.IDLE_POLL_MILLIS_MIN);
    }
  }

  /** Fails if a cluster that is still being set up would take all layers away. */
  private void requireNoWipe(@Nullable ResourceSnapshot known, Version latest) {
    if (known != null
        && latest.config().layers().isEmpty()
        && !EffectiveConfig.decode(known.content(), true).layers().isEmpty()
        && emptyCluster.keeps(EmptyCluster.Kind.ITEMS, known, latest.raw()).getNow(true)) {
      throw EmptyCluster.failure(path);
    }
  }

  private synchronized void onFailure(MusterException failure) {
    if (!closed) {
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
      pending = context.polls().retry(backoff, minMillis, this::poll);
    }
  }

  synchronized void close() {
    closed = true;
    pending.cancel();
  }
}

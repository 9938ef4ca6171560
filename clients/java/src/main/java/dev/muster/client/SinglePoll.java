package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Watches one resource with consecutive long polls. Holds no thread; thread-safe. */
final class SinglePoll {
  private final WatchedResource watched;
  private final Resource resource;
  private final CallExecutor calls;
  private final Polls polls;
  private final Timer timer;
  private final Backoff backoff;
  private final Executor io;
  private final int waitSeconds;
  private @Nullable CompletableFuture<ApiResponse> inFlight;
  private Timer.@Nullable Task retryTask;
  private long polledMillis;
  private boolean closed;

  SinglePoll(WatchedResource watched, Muster.ClientContext context) {
    this.watched = watched;
    this.resource = watched.resource();
    this.calls = context.calls();
    this.polls = context.polls();
    this.timer = context.timer();
    this.backoff = new Backoff(context.random(), Limits.BACKOFF_MAX_MILLIS);
    this.io = context.io();
    this.waitSeconds = context.pollWaitSeconds();
  }

  synchronized void close() {
    closed = true;
    if (retryTask != null) {
      retryTask.cancel();
    }
    if (inFlight != null) {
      inFlight.cancel(true);
    }
  }

  /** Sends one poll. Sends outside the lock, because the request may fail synchronously. */
  private void send(WatchedResource.Cursor cursor, String cluster) {
    synchronized (this) {
      if (closed) {
        return;
      }
      polledMillis = timer.nowMillis();
    }
    Call call = cursor.asOf() < 0 ? toCall(cursor) : toCall(cursor).inCluster(cluster);
    CompletableFuture<ApiResponse> poll = polls.send(call);
    synchronized (this) {
      inFlight = poll;
      if (closed) {
        poll.cancel(true);
      }
    }
    var unused =
        poll.whenComplete((response, failure) -> {
          if (response != null && calls.cluster().invalidates(call, response)) {
            poll();
          } else {
            onResponse(cursor, response, failure);
          }
        });
  }

  private Call toCall(WatchedResource.Cursor cursor) {
    return cursor.etag() == WatchedResource.Cursor.UNKNOWN_ETAG
        ? Call.get(resource.path())
        : Call.poll(resource.path(), cursor.etag(), cursor.isCurrent() ? waitSeconds : 0);
  }

  /** Schedules another poll on every path, or the watch would stop silently. */
  private void onResponse(
      WatchedResource.Cursor cursor, @Nullable ApiResponse response, @Nullable Throwable error) {
    try {
      if (response == null) {
        onFailure(Futures.toMusterException(error));
      } else {
        onResponse(cursor, response);
      }
    } catch (Throwable e) {
      onUnusableResponse(Futures.toMusterException(e));
    }
  }

  private void onResponse(WatchedResource.Cursor cursor, ApiResponse response) {
    if (response.status() == 200) {
      var unused =
          resource
              .reader()
              .read(response, () -> Long.MAX_VALUE)
              .thenAccept(snapshot -> onSnapshot(cursor, response, snapshot, true))
              .exceptionally(error -> {
                onResponse(cursor, null, error);
                return null;
              });
    } else if (response.status() == 304) {
      CallExecutor.requireNotOlder(response.revision(), cursor.asOf());
      boolean hasChanges = watched.confirmUnchanged(cursor.etag(), response.etag(), response);
      // A shared poll also ends for the news of other watches, and then brings a newer ETag.
      pollAgain(hasChanges || response.etag() > cursor.etag(), true);
    } else if (Resource.isUnknownNamespace(response)) {
      onSnapshot(
          cursor,
          response,
          ResourceSnapshot.absent(response.cluster(), response.revision()),
          false);
    } else {
      onFailure(MusterException.from(response, MusterException.Outcome.NOT_DONE));
    }
  }

  private void onSnapshot(
      WatchedResource.Cursor cursor,
      ApiResponse response,
      ResourceSnapshot snapshot,
      boolean mayWait) {
    try {
      CallExecutor.requireNotOlder(snapshot.asOf(), cursor.asOf());
      pollAgain(watched.update(snapshot, mayWait, MusterException.ifCutOff(response)), mayWait);
    } catch (MusterException e) {
      onUnusableResponse(e);
    }
  }

  private void pollAgain(boolean hasChanges, boolean mayWait) {
    synchronized (this) {
      boolean tooSoon = timer.nowMillis() - polledMillis < Limits.IDLE_POLL_MILLIS_MIN;
      if (!mayWait || (!hasChanges && tooSoon)) {
        pause(Limits.IDLE_POLL_MILLIS_MIN);
        return;
      }
      if (hasChanges) {
        backoff.reset();
      }
    }
    poll();
  }

  /**
   * Polls for the next change, after a bounded wait for the listeners. The poll's ETag tells the
   * servers that this client has applied the list, which lets a draining instance shut down.
   */
  void poll() {
    String cluster = calls.cluster().identity();
    WatchedResource.Cursor cursor = watched.cursor(cluster);
    CompletableFuture<@Nullable Void> delivered = cursor.delivery().done();
    long leftMillis =
        cursor.delivery().sinceMillis() + Limits.LISTENERS_MILLIS_MAX - timer.nowMillis();
    if (delivered.isDone() || leftMillis <= 0) {
      send(cursor, cluster);
      return;
    }
    CompletableFuture<@Nullable Void> timedOut = new CompletableFuture<>();
    Timer.Task timeout;
    synchronized (this) {
      if (closed) {
        return;
      }
      timeout = timer.after(leftMillis, () -> timedOut.complete(null));
      retryTask = timeout;
    }
    var unused =
        CompletableFuture.anyOf(delivered, timedOut)
            .handleAsync(
                (any, failure) -> {
                  timeout.cancel();
                  send(cursor, cluster);
                  return null;
                },
                io);
  }

  private synchronized void onFailure(MusterException failure) {
    pause(failure.retryAfterMillis()); // Observers of the failure must find the retry scheduled.
    watched.markFailed(failure);
  }

  private synchronized void onUnusableResponse(MusterException failure) {
    pause(failure.retryAfterMillis());
    watched.recordUnusableResponse(failure);
  }

  private synchronized void pause(long atLeastMillis) {
    if (!closed) {
      retryTask = polls.retry(backoff, atLeastMillis, this::poll);
    }
  }
}

package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Watches up to {@link Limits#BATCH_ITEMS_MAX} items with consecutive long polls. Adding an item
 * cancels the waiting poll and starts another from the known revisions, so no change is missed.
 * Holds no thread; thread-safe.
 */
final class BatchPoll {
  private final Options options;
  private final Owner owner;
  private final Backoff backoff;
  private final Set<WatchedResource> members = new LinkedHashSet<>();
  private Phase phase = Phase.IDLE;

  /** The request being awaited or delivered. Responses to any other request are ignored. */
  private @Nullable BatchPollRequest current;

  private @Nullable CompletableFuture<ApiResponse> inFlight;
  private Timer.@Nullable Task retryTask;

  /** Whether an item was added that the current request does not include. */
  private boolean needsRestart;

  private boolean closed;

  /** The settings and dependencies that all batch polls share. */
  record Options(
      String namespace,
      CallExecutor calls,
      Polls polls,
      Timer timer,
      RandomGenerator random,
      Executor executor,
      int waitSeconds) {}

  /** Moves items between polls. Called without locks held. */
  interface Owner {
    /** Isolates an item that the servers reject, because it fails the whole batch. */
    void onRejected(WatchedResource watched, BatchPoll from, MusterException rejection);

    /** Reports that a poll for only this item succeeded. */
    void onSuccess(WatchedResource watched, BatchPoll poll);
  }

  private enum Phase {
    IDLE,
    /** The server holds the request until an item changes. */
    PARKED,
    /** A response is due immediately or is being delivered. */
    BUSY,
    PAUSING
  }

  BatchPoll(Options options, Owner owner) {
    this.options = options;
    this.owner = owner;
    this.backoff = new Backoff(options.random, Limits.BACKOFF_MAX_MILLIS);
  }

  /** Adds an item unless the batch is full. Call {@link #wake} to start polling it. */
  synchronized boolean add(WatchedResource watched) {
    return members.size() < Limits.BATCH_ITEMS_MAX && members.add(watched);
  }

  /** Removes an item and returns whether the batch is now empty. */
  synchronized boolean remove(WatchedResource watched) {
    members.remove(watched);
    return members.isEmpty();
  }

  void close() {
    CompletableFuture<ApiResponse> obsolete;
    synchronized (this) {
      closed = true;
      current = null;
      if (retryTask != null) {
        retryTask.cancel();
      }
      obsolete = inFlight;
    }
    if (obsolete != null) {
      obsolete.cancel(true);
    }
  }

  /** Restarts the poll with all items. In the BUSY phase, first lets the current request finish. */
  void wake() {
    synchronized (this) {
      if (phase == Phase.BUSY) {
        needsRestart = true;
        return;
      }
    }
    poll();
  }

  /** Starts with a backoff delay, as if a request had just been rejected. */
  void startAfterRejection(MusterException rejection) {
    BatchPollRequest rejected;
    synchronized (this) {
      rejected = newRequest(members, options.waitSeconds);
      current = rejected;
    }
    onFailure(rejected, rejection);
  }

  private BatchPollRequest newRequest(Collection<WatchedResource> items, int waitSeconds) {
    return BatchPollRequest.of(
        options.namespace,
        options.calls.cluster().identity(),
        items,
        waitSeconds,
        options.timer.nowMillis());
  }

  /** Sends the next poll. Sends outside the lock, because the request may fail synchronously. */
  private void poll() {
    BatchPollRequest request;
    CompletableFuture<ApiResponse> obsolete;
    synchronized (this) {
      if (closed || members.isEmpty()) {
        return;
      }
      request = newRequest(members, options.waitSeconds);
      current = request;
      phase = request.isLongPoll() ? Phase.PARKED : Phase.BUSY;
      needsRestart = false;
      obsolete = inFlight;
      inFlight = null;
      if (retryTask != null) {
        retryTask.cancel();
      }
    }
    if (obsolete != null) {
      obsolete.cancel(true);
    }
    var unused =
        send(request, request)
            .whenComplete((response, failure) -> onResponse(request, response, failure));
  }

  /**
   * Sends a request, and cancels it if {@code whileCurrent} is no longer the current one. After a
   * move to another cluster it starts a new poll, so that the response is ignored.
   */
  private CompletableFuture<ApiResponse> send(
      BatchPollRequest sent, BatchPollRequest whileCurrent) {
    Call call = sent.toCall();
    CompletableFuture<ApiResponse> response = options.polls.send(call, sent);
    boolean isObsolete;
    synchronized (this) {
      isObsolete = current != whileCurrent;
      if (!isObsolete) {
        inFlight = response;
      }
    }
    if (isObsolete) {
      response.cancel(true);
    }
    return response.thenApply(received -> {
      if (options.calls.cluster().invalidates(call, received) && beginDelivery(whileCurrent)) {
        poll();
      }
      return received;
    });
  }

  /**
   * Returns whether the request is still current, and if so defers new polls until delivery ends.
   */
  private synchronized boolean beginDelivery(BatchPollRequest request) {
    if (current == request) {
      phase = Phase.BUSY;
      return true;
    }
    return false;
  }

  /** Schedules another poll on every path, or the watch would stop silently. */
  private void onResponse(
      BatchPollRequest request, @Nullable ApiResponse response, @Nullable Throwable error) {
    if (!beginDelivery(request)) {
      return;
    }
    try {
      if (response == null) {
        onFailure(request, Futures.toMusterException(error));
      } else if (response.status() == 200) {
        deliver(request, response, hasChanges -> pollAgain(request, hasChanges));
      } else if (request.items().size() == 1) {
        onFailure(request, toRejection(response));
      } else {
        pollIndividually(request, 0, false, toRejection(response));
      }
    } catch (Throwable e) {
      onUnusableResponse(request, Futures.toMusterException(e));
    }
  }

  private static MusterException toRejection(ApiResponse response) {
    return MusterException.from(response, MusterException.Outcome.NOT_DONE);
  }

  /** Updates all items in parallel, because each may write to the disk cache first. */
  private void deliver(BatchPollRequest request, ApiResponse response, Consumer<Boolean> then) {
    BatchPollResponse batch = BatchPollResponse.of(response);
    CallExecutor.requireNotOlder(batch.revision(), request.minRevision());
    List<CompletableFuture<Boolean>> updates = new ArrayList<>();
    for (BatchPollRequest.Item item : request.items()) {
      ResourceSnapshot changed = batch.changed().get(item.path());
      if (changed != null
          || !batch.more()) { // A truncated response says nothing about omitted items.
        updates.add(
            CompletableFuture.supplyAsync(
                () -> deliver(item, response, changed), options.executor));
      }
    }
    var unused =
        CompletableFuture.allOf(updates.toArray(new CompletableFuture<?>[0]))
            .thenRun(() -> then.accept(updates.stream().anyMatch(CompletableFuture::join)))
            .exceptionally(e -> {
              onUnusableResponse(request, Futures.toMusterException(e));
              return null;
            });
  }

  private static boolean deliver(
      BatchPollRequest.Item item, ApiResponse response, @Nullable ResourceSnapshot changed) {
    long tag = item.cursor().etag();
    if (changed == null && tag > 0) {
      return item.watched().confirmUnchanged(tag, tag, response);
    }
    return item.watched()
        .update(
            changed != null
                ? changed
                : ResourceSnapshot.absent(response.cluster(), response.revision()),
            true,
            MusterException.ifCutOff(response));
  }

  private void pollAgain(BatchPollRequest request, boolean hasChanges) {
    synchronized (this) {
      if (current != request) {
        return;
      }
      if (hasChanges) {
        backoff.reset();
      }
      long tookMillis = options.timer.nowMillis() - request.sentMillis();
      if (!hasChanges && tookMillis < Limits.IDLE_POLL_MILLIS_MIN && !needsRestart) {
        pause(Limits.IDLE_POLL_MILLIS_MIN);
        return;
      }
    }
    if (request.items().size() == 1) {
      owner.onSuccess(request.items().get(0).watched(), this);
    }
    poll();
  }

  /**
   * Polls each item separately to find and isolate those that the servers reject. If none is
   * rejected, the batch itself was, and it is retried after a delay.
   */
  private void pollIndividually(
      BatchPollRequest request, int index, boolean foundRejected, MusterException rejection) {
    if (!beginDelivery(request)) {
      return;
    }
    if (index == request.items().size()) {
      if (foundRejected) {
        poll();
      } else {
        onUnusableResponse(request, rejection);
      }
      return;
    }
    WatchedResource watched = request.items().get(index).watched();
    BatchPollRequest single = newRequest(List.of(watched), 0);
    var unused =
        send(single, request)
            .whenComplete((response, error) -> {
              if (!beginDelivery(request)) {
                return;
              }
              try {
                if (response == null) {
                  onFailure(request, Futures.toMusterException(error));
                } else if (response.status() == 200) {
                  deliver(
                      single,
                      response,
                      hasChanges -> pollIndividually(request, index + 1, foundRejected, rejection));
                } else {
                  owner.onRejected(watched, this, toRejection(response));
                  pollIndividually(request, index + 1, true, rejection);
                }
              } catch (Throwable e) {
                onUnusableResponse(request, Futures.toMusterException(e));
              }
            });
  }

  private void onFailure(BatchPollRequest request, MusterException failure) {
    pauseAfter(request, failure, watched -> watched.markFailed(failure));
  }

  private void onUnusableResponse(BatchPollRequest request, MusterException failure) {
    pauseAfter(request, failure, watched -> watched.recordUnusableResponse(failure));
  }

  /** Schedules the retry before reporting the failure, so observers always find it scheduled. */
  private void pauseAfter(
      BatchPollRequest request, MusterException failure, Consumer<WatchedResource> notifier) {
    synchronized (this) {
      if (current != request) {
        return;
      }
      if (!needsRestart) {
        pause(failure.retryAfterMillis());
      }
      request.items().forEach(item -> notifier.accept(item.watched()));
      if (!needsRestart) {
        return;
      }
    }
    poll();
  }

  private synchronized void pause(long atLeastMillis) {
    phase = Phase.PAUSING;
    retryTask = options.polls.retry(backoff, atLeastMillis, this::poll);
  }
}

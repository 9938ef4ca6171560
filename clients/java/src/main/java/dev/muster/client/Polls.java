package dev.muster.client;

import dev.muster.client.CombinedPoll.Part;
import dev.muster.client.CombinedPoll.Share;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.HttpTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of all watches. Those that wait share one long poll. The others take {@link
 * Turns}, and all that are due go in one request. Each watch gets the response that a request of
 * its own would have had. Thread-safe.
 */
final class Polls {
  private final CallExecutor calls;
  private final BatchSupport batches;
  private final SharedLongPoll longPoll;
  private final WatchRetries retries;

  /** The reads that wait for the next turn. Guarded by this. */
  private List<Part> due = new ArrayList<>();

  Polls(CallExecutor calls, Timer timer) {
    this.calls = calls;
    this.batches = new BatchSupport(calls.cluster(), timer);
    this.longPoll = new SharedLongPoll(timer, calls.connections().usesTls(), this::exchange);
    this.retries = new WatchRetries(calls.connections(), calls.turns(), timer);
  }

  /** Sends a GET like {@link CallExecutor#tryEachServer}. Cancelling the future withdraws it. */
  CompletableFuture<ApiResponse> send(Call call) {
    return send(new Part(call, null));
  }

  /** Like {@link #send(Call)}, for a batch poll of items. */
  CompletableFuture<ApiResponse> send(Call call, BatchPollRequest items) {
    return send(new Part(call, items));
  }

  private CompletableFuture<ApiResponse> send(Part part) {
    if (part.call.waitSeconds() > 0) {
      if (!batches.isAvailable() || !part.fits(calls.cluster().identity())) {
        return calls.tryEachServer(part.call);
      }
      longPoll.add(part);
      return part.response;
    }
    longPoll.awaitRead(part);
    if (part.items != null) {
      sendAlone(part); // A new item may be forbidden, which fails a whole poll.
    } else {
      queue(part);
    }
    return part.response;
  }

  /** Schedules the next poll of a watch that has to pause for at least {@code minMillis}. */
  Timer.Task retry(Backoff backoff, long minMillis, Runnable poll) {
    return retries.schedule(backoff, minMillis, poll);
  }

  /** Replaces the open long poll, if there is one. */
  void reopen() {
    longPoll.schedule();
  }

  private void queue(Part part) {
    synchronized (this) {
      due.add(part);
      if (due.size() > 1) {
        return;
      }
    }
    var unused = calls.turns().take(Turns.PATIENCE_MILLIS, this::sendDue);
  }

  private CompletableFuture<Void> sendDue() {
    List<Part> parts;
    synchronized (this) {
      parts = due;
      due = new ArrayList<>();
    }
    parts.removeIf(part -> part.response.isDone());
    String cluster = calls.cluster().identity();
    boolean combines =
        !parts.isEmpty()
            && batches.isAvailable()
            && parts.stream().allMatch(part -> part.fits(cluster));
    List<List<Part>> requests = combines ? List.of(parts) : parts.stream().map(List::of).toList();
    return CompletableFuture.allOf(
        requests.stream().map(this::read).toArray(CompletableFuture<?>[]::new));
  }

  /** Sends parts that do not wait, and completes them. */
  private CompletableFuture<?> read(List<Part> parts) {
    return exchange(parts)
        .whenComplete((shares, failure) -> {
          if (shares == null) {
            parts.forEach(part -> part.response.completeExceptionally(failure));
          } else {
            shares.forEach(Share::deliver);
          }
        });
  }

  /** Sends one request for the parts. A part whose share has no response is sent again alone. */
  private CompletableFuture<List<Share>> exchange(List<Part> parts) {
    if (parts.size() == 1) {
      Part only = parts.get(0);
      CompletableFuture<ApiResponse> sent = calls.tryEachServer(only.call);
      return HttpTransport.cancelling(
          sent, sent.thenApply(response -> List.of(new Share(only, response, true))));
    }
    // The client may have moved since a part joined, and its ETag means nothing in another cluster.
    String cluster = calls.cluster().identity();
    if (!parts.stream().allMatch(part -> part.fits(cluster))) {
      return CompletableFuture.failedFuture(
          new MusterException(
              MusterException.UNAVAILABLE, "The servers now belong to another cluster"));
    }
    CompletableFuture<ApiResponse> sent = calls.tryEachServer(CombinedPoll.call(parts, cluster));
    return HttpTransport.cancelling(
        sent, sent.handle((response, failure) -> divide(parts, cluster, response, failure)));
  }

  private List<Share> divide(
      List<Part> parts,
      String cluster,
      @Nullable ApiResponse response,
      @Nullable Throwable failure) {
    if (response != null && !response.cluster().equals(cluster)) {
      // The refusal makes each watch start over in the cluster that the client has moved to.
      return parts.stream().map(part -> new Share(part, response, true)).toList();
    }
    if (!batches.isRefused(response, failure) && response == null) {
      throw Futures.toMusterException(failure);
    }
    List<Share> shares = CombinedPoll.split(parts, response);
    for (Share share : shares) {
      ApiResponse own = share.response();
      if (own == null) {
        sendAlone(share.part());
      } else {
        calls.cluster().observe(own.cluster(), own.revision());
      }
    }
    return shares;
  }

  private void sendAlone(Part part) {
    var unused =
        calls
            .turns()
            .take(
                Turns.PATIENCE_MILLIS,
                () ->
                    part.response.isDone()
                        ? part.response
                        : calls.tryEachServer(part.call.immediate()))
            .whenComplete(
                (response, failure) -> Futures.complete(part.response, response, failure));
  }
}

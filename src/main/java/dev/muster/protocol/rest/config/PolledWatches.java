package dev.muster.protocol.rest.config;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.rest.config.PollBody.Watch;
import dev.muster.service.Call;
import dev.muster.service.CallGroup;
import dev.muster.service.Caller;
import dev.muster.service.Errors;
import dev.muster.service.Versioned;
import dev.muster.service.config.BatchPollService.Batch;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.impl.ContextInternal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the watches of one batch poll, on its event loop, until a watch or an item has a result.
 *
 * <p>The other waits are then ended instead of cancelled, because each has a result to give: a
 * newer ETag, or content that already counts as delivered. Or they are kept for the caller's next
 * poll. A kept wait is only a trigger: when it ends, that poll reads the resource with its own
 * credentials and minimum revision.
 */
final class PolledWatches {
  private static final long UNCLAIMED_MILLIS_MAX = 5_000;

  /** An older wait is set up again, which checks its permissions and renews delivery records. */
  private static final long AGE_NANOS_MAX = Duration.ofSeconds(40).toNanos();

  /** The waits between two polls. Whoever removes a value from this map owns its waits. */
  private static final Map<Caller, Map<Watch, Read>> KEPT = new ConcurrentHashMap<>();

  private final ContextInternal loop = ContextInternal.current();
  private final Call call;
  private final CallGroup group;
  private final BiFunction<Call, Watch, Uni<HttpResult>> endpoints;
  private final UniEmitter<? super PollResponse> response;

  // Both maps have the position of a watch in the request as their key.
  private final Map<Integer, Read> open = new HashMap<>();
  private final Map<Integer, HttpResult> results = new TreeMap<>();
  private @Nullable Versioned<Batch<byte[]>> items;
  private Cancellable itemWait = () -> {};
  private boolean keepsWaits;
  private boolean isStarted;
  private boolean isEnding;
  private boolean isDone;

  /** One call of a watch's endpoint. A kept one may end on another event loop. */
  private static final class Read {
    final long startNanos = System.nanoTime();
    final Watch watch;
    final Call call;
    Cancellable running = () -> {};
    boolean isKept;
    volatile Runnable onEnd = () -> {};
    @Nullable MusterException error;
    volatile @Nullable HttpResult result;

    Read(Watch watch, Call call) {
      this.watch = watch;
      this.call = call;
    }

    void end(HttpResult own) {
      result = own;
      onEnd.run();
    }

    void fail(Throwable failure) {
      error = Errors.of(failure);
      end(ProblemDetails.result(error));
    }
  }

  PolledWatches(
      Call call,
      BiFunction<Call, Watch, Uni<HttpResult>> endpoints,
      UniEmitter<? super PollResponse> response) {
    this.call = call;
    this.group = new CallGroup(call);
    this.endpoints = endpoints;
    this.response = response;
  }

  void start(Uni<Versioned<Batch<byte[]>>> polled, List<Watch> watches, boolean keeps) {
    keepsWaits = keeps;
    response.onTermination(() -> loop.emit(ignored -> close()));
    itemWait = polled.subscribe().with(found -> loop.emit(found, this::onItems), response::fail);
    Map<Watch, Read> kept = keeps ? KEPT.remove(call.caller()) : null;
    for (int i = 0; i < watches.size() && !isDone; i++) {
      Read old = kept == null ? null : kept.remove(watches.get(i));
      await(i, old != null ? old : read(watches.get(i)));
    }
    cancel(kept);
    isStarted = true;
    advance();
  }

  private Read read(Watch watch) {
    Read read = new Read(watch, group.newEntry());
    read.running = endpoints.apply(read.call, watch).subscribe().with(read::end, read::fail);
    return read;
  }

  private void await(int index, Read read) {
    open.put(index, read);
    read.onEnd = () -> loop.emit(ignored -> collect(index, read));
    collect(index, read);
  }

  /** Takes a read's result, if it has one. A kept wait that has ended is replaced instead. */
  private void collect(int index, Read read) {
    HttpResult result = read.result;
    if (result == null || !open.remove(index, read)) {
      return;
    }
    if (read.isKept) {
      await(index, read(read.watch));
    } else if (read.error != null && read.error.code() == ErrorCode.TOO_MANY_WATCHERS) {
      response.fail(read.error); // The client should try another node.
    } else {
      group.addResult(result.body() == null ? 0 : result.body().length());
      call.include(read.call);
      results.put(index, result);
      advance();
    }
  }

  private void onItems(Versioned<Batch<byte[]>> found) {
    items = found;
    advance();
  }

  private void advance() {
    if (isStarted && !isEnding && (items != null || !results.isEmpty())) {
      isEnding = true;
      if (keepsWaits) {
        keepWaits(items != null && items.get().changed().isEmpty());
      }
      group.endWaits();
    }
    if (isEnding && !isDone && items != null && open.isEmpty()) {
      response.complete(new PollResponse(items, results.values()));
    }
  }

  /** Gives each idle watch a 304 without a revision. After a timeout, no wait stays open. */
  private void keepWaits(boolean isTimeout) {
    Map<Watch, Read> kept = new ConcurrentHashMap<>();
    open.forEach((index, read) -> {
      read.isKept = read.isKept || (!isTimeout && group.detach(read.call));
      if (read.isKept) {
        read.onEnd = () -> {};
        results.put(index, HttpResult.of(304).withEtag(read.watch.etags().get(0)));
        boolean isOld = System.nanoTime() - read.startNanos > AGE_NANOS_MAX;
        if (isTimeout || isOld || kept.putIfAbsent(read.watch, read) != null) {
          read.running.cancel();
        }
      }
    });
    open.values().removeIf(read -> read.isKept);
    Caller caller = call.caller();
    cancel(KEPT.put(caller, kept));
    Runnable expire = () -> cancel(KEPT.remove(caller, kept) ? kept : null);
    var _ = loop.nettyEventLoop().schedule(expire, UNCLAIMED_MILLIS_MAX, MILLISECONDS);
  }

  private void close() {
    isDone = true;
    itemWait.cancel();
    cancel(open);
  }

  private static void cancel(@Nullable Map<?, Read> reads) {
    if (reads != null) {
      reads.values().forEach(read -> read.running.cancel());
      reads.clear();
    }
  }
}

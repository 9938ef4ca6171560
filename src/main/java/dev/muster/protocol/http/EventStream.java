package dev.muster.protocol.http;

import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Event;
import dev.muster.store.watch.Changes;
import dev.muster.subscription.Subscription;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Streams changes to one client as server-sent events. The next batch is fetched only after the
 * last one is written, so a slow reader retains at most one batch. Confined to its event loop.
 *
 * <p>Only the last event of a revision has an {@code id:}, so a client that resumes has either seen
 * the whole revision or receives all of it again.
 */
public final class EventStream {
  private static final String COMMENT = ":\n\n";

  private final HttpServerResponse response;
  private final RoutingContext routing;
  private final Vertx vertx;
  private final Context loop;
  private final ChangeStream source;
  private final Subscription subscription;
  private final Timeouts timeouts;
  private WaitingCalls.@Nullable Ticket ticket;
  private long sentRevision;
  private long timer = -1;
  private long lastWritableMillis = System.nanoTime() / 1_000_000;
  private boolean idle = true;

  /** Whether the client has been sent an id to resume from. */
  private boolean hasSentId;

  private boolean encoding;
  private boolean closed;
  private List<Event> pending = List.of();
  private int nextIndex;
  private long batchRevision;
  private @Nullable CompletableFuture<Changes> changes;

  public EventStream(RoutingContext routing, ChangeStream source, Timeouts timeouts) {
    this.routing = routing;
    this.response = routing.response();
    this.vertx = routing.vertx();
    this.loop = vertx.getOrCreateContext();
    this.source = source;
    this.subscription = source.subscription();
    this.sentRevision = source.start();
    this.timeouts = timeouts;
  }

  /**
   * The stream's timeouts.
   *
   * @param bookmarkMillis the interval between bookmarks on an idle stream
   * @param stallMillis a client that reads nothing for this long is disconnected
   */
  public record Timeouts(long bookmarkMillis, long stallMillis) {
    public static final Timeouts DEFAULT =
        new Timeouts(RequestLimits.STREAM_BOOKMARK_MILLIS, RequestLimits.STREAM_STALL_MILLIS);
  }

  /** Starts the stream with the missed changes if they are ready, or else with a bookmark. */
  public void begin() {
    if (response.closed()) {
      releaseResources();
      return;
    }
    response.setChunked(true);
    response.closeHandler(ignored -> releaseResources());
    response.exceptionHandler(failure -> releaseResources());
    WaitingCalls.Ticket acquired;
    try {
      acquired = source.enter();
    } catch (MusterException overloaded) {
      fail(overloaded);
      return;
    }
    ticket = acquired;
    acquired.whenAccessChanges(() -> loop.runOnContext(changed -> checkAccess()));
    if (!checkAccess()) { // Access may have been revoked since authentication.
      return;
    }
    timer = vertx.setPeriodic(timeouts.bookmarkMillis, fired -> tick());
    CompletableFuture<Changes> first = source.changes(sentRevision);
    // Always write, to flush the headers: all of the first changes may be filtered out.
    write(first.isDone() ? COMMENT : bookmark(sentRevision));
    subscription.markSent(sentRevision);
    awaitChanges(first);
    acquired.whenDraining(() -> loop.runOnContext(stopping -> closeForShutdown()));
  }

  /** On shutdown, sends a bookmark if possible and closes. The client resumes on another node. */
  private void closeForShutdown() {
    if (!closed) {
      if (nextIndex >= pending.size() && !encoding && !response.writeQueueFull()) {
        write(bookmark(sentRevision));
      }
      close();
    }
  }

  private void awaitChanges(CompletableFuture<Changes> future) {
    changes = future;
    var _ =
        future.whenComplete(
            (result, error) -> loop.runOnContext(ignored -> onChanges(future, result, error)));
  }

  private void onChanges(
      CompletableFuture<Changes> future, @Nullable Changes result, @Nullable Throwable error) {
    if (closed || future != changes) {
      return;
    }
    changes = null;
    if (result instanceof Changes.Batch batch) {
      pending = batch.events();
      nextIndex = 0;
      batchRevision = batch.upTo();
      send();
    } else if (result instanceof Changes.Compacted compacted) {
      write("event: reset\ndata: {\"oldest\":" + compacted.oldest() + "}\n\n");
      close();
    } else {
      fail(error == null ? new IllegalStateException("no changes") : error);
    }
  }

  /** Sends the error and closes. The client reconnects and resumes. */
  private void fail(Throwable error) {
    String problem = json(ProblemDetails.json(Errors.of(error)));
    write("event: problem\ndata: " + problem + "\n\n");
    close();
  }

  /** Sends pending events a revision at a time, until the client's buffer is full. */
  private void send() {
    try {
      sendPending();
    } catch (RuntimeException failure) {
      if (!closed) {
        fail(failure);
      }
    }
  }

  private void sendPending() {
    source.call().reauthorize();
    while (nextIndex < pending.size()) {
      if (closed) {
        return;
      }
      if (response.writeQueueFull()) {
        response.drainHandler(drained -> {
          lastWritableMillis = System.nanoTime() / 1_000_000;
          response.drainHandler(null);
          send();
        });
        return;
      }
      List<Event> events = nextRevision();
      nextIndex += events.size();
      if (ChangeStream.contentBytes(events) > Workers.INLINE_BYTES_MAX) {
        encodeOnWorker(events);
        return;
      }
      write(encode(events));
    }
    pending = List.of();
    sentRevision = Math.max(sentRevision, batchRevision);
    subscription.markSent(sentRevision);
    if (!hasSentId) {
      write(bookmark(sentRevision)); // All missed changes were filtered out.
    }
    awaitChanges(source.changes(sentRevision));
  }

  private List<Event> nextRevision() {
    int end = nextIndex;
    while (end < pending.size()
        && pending.get(end).revision() == pending.get(nextIndex).revision()) {
      end++;
    }
    return pending.subList(nextIndex, end);
  }

  /** Encodes large contents on a worker, to keep the event loop free. */
  private void encodeOnWorker(List<Event> events) {
    encoding = true;
    vertx
        .executeBlocking(() -> encode(events), false)
        .onComplete(done ->
            loop.runOnContext(ignored -> {
              encoding = false;
              if (closed) {
                return;
              }
              if (done.failed()) {
                fail(done.cause());
                return;
              }
              write(done.result());
              send();
            }));
  }

  /** Encodes the events of one revision that this client receives; empty if there are none. */
  private String encode(List<Event> events) {
    StringBuilder text = new StringBuilder();
    int lastStart = -1;
    for (Event each : events) {
      StreamEvent event = source.describe(each);
      if (event != null) {
        lastStart = append(text, event);
        for (StreamEvent next : event.following()) {
          lastStart = append(text, next);
        }
      }
    }
    return lastStart < 0
        ? ""
        : text.insert(lastStart, "id: " + Math.max(sentRevision, events.get(0).revision()) + "\n")
            .toString();
  }

  /** Appends an event, and returns the index at which it starts. */
  private static int append(StringBuilder text, StreamEvent event) {
    int start = text.length();
    text.append("event: ").append(event.name()).append('\n');
    text.append("data: ").append(json(event.data())).append("\n\n");
    return start;
  }

  /** Closes the stream if access was revoked, and returns whether it is still open. */
  private boolean checkAccess() {
    if (!closed && !response.writeQueueFull()) { // Otherwise checked once the queue drains.
      try {
        source.call().reauthorize();
      } catch (MusterException rejected) {
        fail(rejected);
      }
    }
    return !closed;
  }

  private void tick() {
    if (closed) {
      return;
    }
    if (response.writeQueueFull()) {
      if (System.nanoTime() / 1_000_000 - lastWritableMillis > timeouts.stallMillis) {
        disconnect();
      }
      return;
    }
    lastWritableMillis = System.nanoTime() / 1_000_000;
    if (!checkAccess()) {
      return;
    }
    if (idle) {
      long current = nextIndex >= pending.size() && !encoding ? source.bookmark(sentRevision) : -1;
      if (current >= 0) {
        sentRevision = current;
        write(bookmark(sentRevision));
      } else {
        write(COMMENT);
      }
    }
    idle = true;
  }

  /** Closes immediately. Vert.x' own close would wait for pending writes. */
  private void disconnect() {
    if (routing.request().version() != HttpVersion.HTTP_2
        && routing.request().connection() instanceof ConnectionBase connection) {
      // Closing the channel itself would pass through Vert.x' handler and wait too.
      var _ = connection.channelHandlerContext().close();
    } else {
      response.reset();
    }
  }

  public static String json(Object data) {
    return new String(
        data instanceof byte[] encoded ? encoded : Json.encode(data), StandardCharsets.UTF_8);
  }

  private static String bookmark(long revision) {
    return "id: " + revision + "\nevent: bookmark\ndata: {\"revision\":" + revision + "}\n\n";
  }

  private void write(String text) {
    if (text.isEmpty()) {
      return;
    }
    idle = false;
    hasSentId |= !text.equals(COMMENT);
    response.write(Buffer.buffer(text));
  }

  private void close() {
    releaseResources();
    response.end();
  }

  private void releaseResources() {
    if (closed) {
      return;
    }
    closed = true;
    vertx.cancelTimer(timer);
    subscription.close();
    if (ticket != null) {
      ticket.release();
    }
    pending = List.of();
    CompletableFuture<Changes> waiting = changes;
    if (waiting != null) {
      waiting.cancel(false);
    }
  }
}

package dev.muster.protocol.http;

import dev.muster.core.Event;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.subscriber.Subscription;
import dev.muster.watch.Changes;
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
 * One client's stream. It pulls: the next changes are asked for when the client has taken the last
 * ones, so a slow reader costs what one batch of references costs and no more. Everything in it
 * happens on its event loop.
 *
 * <p>An {@code id:} stands on the last event of its revision only: a client that resumes by it has
 * seen all of that revision, or sees all of it again.
 */
public final class EventStream {
  private static final String COMMENT = ":\n\n";

  private final HttpServerResponse response;
  private final RoutingContext routing;
  private final Vertx vertx;
  private final Context loop;
  private final ChangeStream source;
  private final Subscription subscription;
  private final Pace pace;
  private WaitingCalls.@Nullable Ticket ticket;
  private long after;
  private long timer = -1;
  private long takenAtMillis = System.nanoTime() / 1_000_000;
  private boolean quiet = true;

  /** Whether the client knows of a revision that it has seen. */
  private boolean told;

  private boolean encoding;
  private boolean over;
  private List<Event> pending = List.of();
  private int next;
  private long upTo;
  private @Nullable CompletableFuture<Changes> changes;

  public EventStream(RoutingContext routing, ChangeStream source, Pace pace) {
    this.routing = routing;
    this.response = routing.response();
    this.vertx = routing.vertx();
    this.loop = vertx.getOrCreateContext();
    this.source = source;
    this.subscription = source.subscription();
    this.after = source.start();
    this.pace = pace;
  }

  /**
   * How long a stream is quiet, and how long its client may be.
   *
   * @param bookmarkMillis an idle stream tells how far it has seen this often
   * @param stallMillis a client that takes nothing for so long is disconnected
   */
  public record Pace(long bookmarkMillis, long stallMillis) {
    public static final Pace DEFAULT =
        new Pace(RequestLimits.STREAM_BOOKMARK_MILLIS, RequestLimits.STREAM_STALL_MILLIS);
  }

  /** Begins: with what was missed, if that is known; else with a bookmark of the beginning. */
  public void begin() {
    if (response.closed()) {
      end();
      return;
    }
    response.setChunked(true);
    response.closeHandler(closed -> end());
    response.exceptionHandler(broken -> end());
    WaitingCalls.Ticket taken;
    try {
      taken = source.enter();
    } catch (ServiceException full) {
      fail(full);
      return;
    }
    ticket = taken;
    taken.whenAccessChanges(() -> loop.runOnContext(changed -> isAdmitted()));
    if (!isAdmitted()) { // since it was let in
      return;
    }
    timer = vertx.setPeriodic(pace.bookmarkMillis, fired -> tick());
    CompletableFuture<Changes> first = source.changes(after);
    // Whatever it is, it takes the head along: none of the first changes may be for this client.
    write(first.isDone() ? COMMENT : bookmark(after));
    subscription.told(after);
    follow(first);
    taken.whenDraining(() -> loop.runOnContext(stopping -> stop()));
  }

  /** This node stops: says how far the client has seen, and ends; it resumes elsewhere. */
  private void stop() {
    if (!over) {
      if (next >= pending.size() && !encoding && !response.writeQueueFull()) {
        write(bookmark(after));
      }
      close();
    }
  }

  private void pull() {
    follow(source.changes(after));
  }

  private void follow(CompletableFuture<Changes> future) {
    changes = future;
    var unused =
        future.whenComplete((what, error) -> loop.runOnContext(back -> take(future, what, error)));
  }

  private void take(
      CompletableFuture<Changes> from, @Nullable Changes what, @Nullable Throwable error) {
    if (over || from != changes) {
      return;
    }
    changes = null;
    if (what instanceof Changes.Batch batch) {
      pending = batch.events();
      next = 0;
      upTo = batch.upTo();
      send();
    } else if (what instanceof Changes.Compacted compacted) {
      write("event: reset\ndata: {\"oldest\":" + compacted.oldest() + "}\n\n");
      close();
    } else {
      fail(error == null ? new IllegalStateException("no changes") : error);
    }
  }

  /** Says what went wrong, and ends: the client connects again, and resumes. */
  private void fail(Throwable error) {
    String problem = json(ProblemDetails.json(Errors.of(error)));
    write("event: problem\ndata: " + problem + "\n\n");
    close();
  }

  /** Sends pending events a revision at a time, until the client's buffer is full. */
  private void send() {
    try {
      sendPending();
    } catch (RuntimeException failed) {
      if (!over) {
        fail(failed);
      }
    }
  }

  private void sendPending() {
    source.call().reauthorize();
    while (next < pending.size()) {
      if (over) {
        return;
      }
      if (response.writeQueueFull()) {
        response.drainHandler(
            drained -> {
              takenAtMillis = System.nanoTime() / 1_000_000;
              response.drainHandler(null);
              send();
            });
        return;
      }
      List<Event> events = nextRevision();
      next += events.size();
      if (ChangeStream.contentBytes(events) > Workers.INLINE_BYTES_MAX) {
        encodeElsewhere(events);
        return;
      }
      write(encode(events));
    }
    pending = List.of();
    after = Math.max(after, upTo);
    subscription.told(after);
    if (!told) {
      write(bookmark(after)); // nothing that was missed was for this client: it is up to date
    }
    pull();
  }

  /** The events of the next revision. */
  private List<Event> nextRevision() {
    int end = next;
    while (end < pending.size() && pending.get(end).revision() == pending.get(next).revision()) {
      end++;
    }
    return pending.subList(next, end);
  }

  /** Large contents may be in it: not on the event loop, which has others to serve. */
  private void encodeElsewhere(List<Event> events) {
    encoding = true;
    vertx
        .executeBlocking(() -> encode(events), false)
        .onComplete(
            done ->
                loop.runOnContext(
                    back -> {
                      encoding = false;
                      if (over) {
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

  /** The events of a revision, as far as they are for this client; empty if none is. */
  private String encode(List<Event> events) {
    StringBuilder text = new StringBuilder();
    int lastStart = -1;
    for (Event each : events) {
      StreamEvent event = source.describe(each);
      if (event != null) {
        lastStart = text.length();
        text.append("event: ").append(event.name()).append('\n');
        text.append("data: ").append(json(event.data())).append("\n\n");
      }
    }
    return lastStart < 0
        ? ""
        : text.insert(lastStart, "id: " + Math.max(after, events.get(0).revision()) + "\n")
            .toString();
  }

  /** Whether it goes on; one that is not for its client any more ends. */
  private boolean isAdmitted() {
    if (!over && !response.writeQueueFull()) { // else once that has room
      try {
        source.call().reauthorize();
      } catch (ServiceException refused) {
        fail(refused);
      }
    }
    return !over;
  }

  private void tick() {
    if (over) {
      return;
    }
    if (response.writeQueueFull()) {
      if (System.nanoTime() / 1_000_000 - takenAtMillis > pace.stallMillis) {
        disconnect();
      }
      return;
    }
    takenAtMillis = System.nanoTime() / 1_000_000;
    if (!isAdmitted()) {
      return;
    }
    if (quiet) {
      long current = next >= pending.size() && !encoding ? source.bookmark(after) : -1;
      if (current >= 0) {
        after = current;
        write(bookmark(after));
      } else {
        write(COMMENT);
      }
    }
    quiet = true;
  }

  /** At once: Vert.x' own close would wait until the client has taken what is on its way. */
  private void disconnect() {
    if (routing.request().version() != HttpVersion.HTTP_2
        && routing.request().connection() instanceof ConnectionBase connection) {
      // Not the channel: its close begins where Vert.x waits, too.
      var unused = connection.channelHandlerContext().close();
    } else {
      response.reset();
    }
  }

  /** Encodes the data of an event. */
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
    quiet = false;
    told |= !text.equals(COMMENT);
    response.write(Buffer.buffer(text));
  }

  private void close() {
    end();
    response.end();
  }

  private void end() {
    if (over) {
      return;
    }
    over = true;
    vertx.cancelTimer(timer);
    subscription.leave();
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

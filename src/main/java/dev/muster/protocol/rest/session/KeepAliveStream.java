package dev.muster.protocol.rest.session;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.EventStream;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.Seconds;
import dev.muster.service.session.KeepAlive;
import dev.muster.service.watch.WaitingCalls;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Renews a session while an SSE stream is open, and sends a comment for each renewal that the
 * leader has recorded. A {@code moved} event asks the client to reconnect. Runs on one event loop.
 */
final class KeepAliveStream {
  /** The longest interval between checks for the end of the session. */
  private static final long TICK_MILLIS = 500;

  private final HttpServerResponse response;
  private final Context loop;
  private final KeepAlive session;
  private final boolean endOnClose;
  private final long renewIntervalMillis;
  private WaitingCalls.@Nullable Ticket ticket;
  private long timer = -1;
  private long renewDueMillis;
  private long writableAtMillis = nowMillis();
  private boolean closed;

  KeepAliveStream(RoutingContext routing, KeepAlive session, boolean endOnClose) {
    this.response = routing.response();
    this.loop = routing.vertx().getOrCreateContext();
    this.session = session;
    this.endOnClose = endOnClose;
    this.renewIntervalMillis =
        Math.min(RequestLimits.STREAM_BOOKMARK_MILLIS, session.ttlMillis() / 3);
    this.renewDueMillis =
        nowMillis() + renewIntervalMillis; // Opening the stream renewed the session.
  }

  void begin() {
    if (response.closed()) {
      onDisconnect();
      return;
    }
    response.setChunked(true);
    response.closeHandler(ignored -> onDisconnect());
    response.exceptionHandler(failure -> onDisconnect());
    try {
      ticket = session.registerWaitingCall();
    } catch (MusterException overloaded) {
      finish("problem", ProblemDetails.json(overloaded));
      return;
    }
    ticket.whenAccessChanges(() -> loop.runOnContext(ignored -> reauthorize()));
    if (reauthorize()) {
      timer = loop.owner().setPeriodic(Math.min(TICK_MILLIS, renewIntervalMillis), fired -> tick());
      send(
          "kept",
          Map.of(
              "session", session.sessionId(), "ttlSeconds", Seconds.ofMillis(session.ttlMillis())));
      ticket.whenDraining(() -> loop.runOnContext(ignored -> finish("moved")));
    }
  }

  private void tick() {
    long now = nowMillis();
    if (closed || session.hasEnded()) {
      finish("ended");
      return;
    }
    if (response.writeQueueFull()) {
      // Comments are tiny, so a buffer that is full for a whole TTL means a dead client.
      if (now - writableAtMillis > session.ttlMillis()) {
        onDisconnect();
        response.reset();
      }
      return;
    }
    writableAtMillis = now;
    if (now >= renewDueMillis && reauthorize()) {
      renewDueMillis = now + renewIntervalMillis;
      var _ =
          session.renew().thenAccept(recorded -> loop.runOnContext(ignored -> onRenewal(recorded)));
    }
  }

  private void onRenewal(boolean recorded) {
    if (!recorded) {
      finish(session.hasEnded() ? "ended" : "moved");
    } else if (!closed) {
      response.write(":\n\n");
    }
  }

  /** Ends the stream if its client has lost access. Returns whether it is still open. */
  private boolean reauthorize() {
    if (!closed && ticket != null && !response.writeQueueFull()) {
      try {
        ticket.reauthorize();
      } catch (RuntimeException denied) {
        finish("problem", ProblemDetails.json(Errors.of(denied)));
      }
    }
    return !closed;
  }

  private void onDisconnect() {
    if (close() && endOnClose) {
      session.endAfterDisconnect();
    }
  }

  private void finish(String event) {
    finish(event, Map.of("session", session.sessionId()));
  }

  private void finish(String event, Object data) {
    if (close()) {
      send(event, data);
      response.end();
    }
  }

  /** Releases the timer and the ticket. Returns false if the stream was already closed. */
  private boolean close() {
    boolean wasOpen = !closed;
    closed = true;
    loop.owner().cancelTimer(timer);
    if (ticket != null) {
      ticket.release();
    }
    return wasOpen;
  }

  private void send(String event, Object data) {
    response.write("event: " + event + "\ndata: " + EventStream.json(data) + "\n\n");
  }

  private static long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }
}

package dev.muster.protocol.rest.discovery;

import dev.muster.ledger.Ledger;
import dev.muster.ledger.UnavailableException;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.EventStream;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.service.RequestLimits;
import dev.muster.service.Seconds;
import dev.muster.service.ServiceException;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.session.SessionId;
import dev.muster.session.Sessions;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is itself the sign of life of a session: while it is open, this node says that it
 * has heard of it. Everything in it happens on its event loop.
 *
 * <p>It may be over for the client (who closed it, or whose connection broke), for the session
 * (which has ended), or for this node, which is about to stop: that is nothing that the client has
 * done, and ends no session. Nor does it if this node dies.
 */
public final class LeaseStream {
  /** An end of the session is told to its stream within this. */
  public static final long LOOK_MILLIS = 500;

  private static final Logger LOG = Logger.getLogger(LeaseStream.class);

  private final HttpServerResponse response;
  private final RoutingContext routing;
  private final Vertx vertx;
  private final Context loop;
  private final Ledger ledger;
  private final Sessions sessions;
  private final WaitingCalls watchers;
  private final Terms terms;
  private final long hearMillis;
  private final long commentMillis;
  private WaitingCalls.@Nullable Ticket place;
  private long timer = -1;
  private long heardAtMillis;
  private long writtenAtMillis;
  private long takenAtMillis;
  private boolean over;

  /**
   * What is kept, and how.
   *
   * @param endsOnClose whether the session is to end with the stream
   */
  record Terms(long session, long ttlMillis, boolean endsOnClose) {}

  LeaseStream(
      RoutingContext routing,
      Vertx vertx,
      Ledger ledger,
      Sessions sessions,
      WaitingCalls watchers,
      Terms terms) {
    this.routing = routing;
    this.response = routing.response();
    this.vertx = vertx;
    this.loop = vertx.getOrCreateContext();
    this.ledger = ledger;
    this.sessions = sessions;
    this.watchers = watchers;
    this.terms = terms;
    this.hearMillis = terms.ttlMillis / 3;
    this.commentMillis = Math.min(RequestLimits.STREAM_BOOKMARK_MILLIS, hearMillis);
  }

  void begin() {
    response.setChunked(true);
    response.closeHandler(closed -> closedByClient());
    response.exceptionHandler(broken -> closedByClient());
    if (response.closed()) {
      closedByClient();
      return;
    }
    WaitingCalls.Ticket taken;
    try {
      taken = watchers.enter(HttpCalls.call(routing));
    } catch (ServiceException full) {
      say(new StreamEvent("problem", ProblemDetails.json(full)));
      finish();
      return;
    }
    place = taken;
    taken.whenAccessChanges(() -> loop.runOnContext(changed -> isAdmitted()));
    if (!isAdmitted()) { // since it was let in
      return;
    }
    takenAtMillis = nowMillis();
    timer = vertx.setPeriodic(Math.min(LOOK_MILLIS, commentMillis), fired -> look());
    say(
        new StreamEvent(
            "kept",
            Map.of(
                "session", SessionId.format(terms.session),
                "ttlSeconds", Seconds.ofMillis(terms.ttlMillis))));
    hear();
    taken.whenDraining(() -> loop.runOnContext(stopping -> stop()));
  }

  private static long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** Whether it goes on; one that is not for its client any more ends. */
  private boolean isAdmitted() {
    if (!over && !response.writeQueueFull()) { // else once that has room
      try {
        Authenticator.admitAgain(routing);
      } catch (ServiceException refused) {
        say(new StreamEvent("problem", ProblemDetails.json(refused)));
        finish();
      }
    }
    return !over;
  }

  private void look() {
    if (over) {
      return;
    }
    long now = nowMillis();
    if (!ledger.local().sessions().containsKey(terms.session)) {
      say(new StreamEvent("ended", Map.of("session", SessionId.format(terms.session))));
      finish();
      return;
    }
    if (response.writeQueueFull()) {
      // Comments are tiny: whoever takes none of them for so long is not there any more.
      if (now - takenAtMillis > terms.ttlMillis) {
        closedByClient();
        response.reset();
      }
      return;
    }
    takenAtMillis = now;
    if (now - writtenAtMillis >= commentMillis) {
      if (!isAdmitted()) {
        return;
      }
      write(":\n\n");
    }
    if (now - heardAtMillis >= hearMillis) {
      hear();
    }
  }

  /** While nobody leads, nobody can hear it; the next leader gives everybody a full ttl. */
  private void hear() {
    heardAtMillis = nowMillis();
    try {
      sessions.heard(terms.session);
    } catch (UnavailableException nobodyLeads) {
      heardAtMillis -= hearMillis; // the next look tries again
    }
  }

  /** This node stops; the client connects to another one, before the session's time is over. */
  private void stop() {
    if (!over) {
      say(new StreamEvent("moved", Map.of("session", SessionId.format(terms.session))));
      finish();
    }
  }

  private void closedByClient() {
    boolean ends = !over && terms.endsOnClose && !watchers.isDraining();
    end();
    if (ends) {
      var unused =
          sessions
              .end(terms.session)
              .whenComplete(
                  (closed, failed) -> {
                    if (failed != null) {
                      LOG.debugf(
                          failed, "Could not end the session of a closed stream; it will expire");
                    }
                  });
    }
  }

  private void say(StreamEvent event) {
    write("event: " + event.name() + "\ndata: " + EventStream.json(event.data()) + "\n\n");
  }

  private void write(String text) {
    writtenAtMillis = nowMillis();
    response.write(Buffer.buffer(text));
  }

  private void finish() {
    end();
    response.end();
  }

  private void end() {
    over = true;
    vertx.cancelTimer(timer);
    WaitingCalls.Ticket taken = place;
    if (taken != null) {
      taken.release();
    }
  }
}

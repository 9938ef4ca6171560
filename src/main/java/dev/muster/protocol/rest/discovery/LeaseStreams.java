package dev.muster.protocol.rest.discovery;

import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.session.Sessions;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Set;

/** Begins the streams that keep sessions alive. */
@Singleton
public class LeaseStreams {
  /** What becomes of the session when the stream is closed. */
  public static final String ON_CLOSE = "onClose";

  private final Ledger ledger;
  private final Sessions sessions;
  private final WaitingCalls watchers;
  private final Vertx vertx;

  LeaseStreams(Ledger ledger, Sessions sessions, WaitingCalls watchers, Vertx vertx) {
    this.ledger = ledger;
    this.sessions = sessions;
    this.watchers = watchers;
    this.vertx = vertx;
  }

  /** Whether the session is to end with the stream; else it does after its time to live. */
  public static boolean endsOnClose(RoutingContext context) {
    Query query = Query.of(context, Set.of(ON_CLOSE));
    if (!Headers.wantsEvents(context)) {
      throw new ServiceException(
          ErrorCode.INVALID_HEADER, "This endpoint is a stream. Send 'Accept: text/event-stream'");
    }
    String what = query.text(ON_CLOSE);
    if (what == null || what.equals("expire")) {
      return false;
    }
    if (what.equals("end")) {
      return true;
    }
    throw ServiceException.invalidParameter(ON_CLOSE, "must be 'expire' (the default) or 'end'");
  }

  /** Answers with the stream, to a client whose right to it was looked at. */
  public HttpResult answer(
      RoutingContext context, long session, long ttlMillis, boolean endsOnClose) {
    watchers.checkCapacity(HttpCalls.call(context));
    return HttpResult.of(200, ledger.local())
        .withHeader("Cache-Control", "no-store")
        .withHeader("X-Accel-Buffering", "no")
        .withStream(
            "text/event-stream",
            routing ->
                new LeaseStream(
                        routing,
                        vertx,
                        ledger,
                        sessions,
                        watchers,
                        new LeaseStream.Terms(session, ttlMillis, endsOnClose))
                    .begin());
  }
}

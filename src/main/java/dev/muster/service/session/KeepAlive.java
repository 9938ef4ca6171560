package dev.muster.service.session;

import dev.muster.service.Call;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.session.KeptSession;
import dev.muster.store.session.SessionId;
import io.smallrye.mutiny.Uni;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/** Lets an adapter renew a session for as long as an authorized client stays connected. */
public final class KeepAlive {
  private static final Logger LOG = Logger.getLogger(KeepAlive.class);

  private final WaitingCalls waiting;
  private final Call call;
  private final KeptSession session;

  /** Creates a handle, or fails if the caller has too many waiting calls. */
  public KeepAlive(WaitingCalls waiting, Call call, KeptSession session) {
    waiting.checkCapacity(call);
    this.waiting = waiting;
    this.call = call;
    this.session = session;
  }

  public String sessionId() {
    return SessionId.format(session.id());
  }

  public long ttlMillis() {
    return session.ttlMillis();
  }

  public WaitingCalls.Ticket registerWaitingCall() {
    return waiting.enter(call);
  }

  public boolean hasEnded() {
    return session.hasEnded();
  }

  /**
   * Renews the session. Completes with false if the leader did not record the renewal, in which
   * case the client should reconnect.
   */
  public CompletableFuture<Boolean> renew() {
    return session.renew().exceptionally(unconfirmed -> false);
  }

  /** Ends the session, unless the disconnect may be due to this node shutting down. */
  public void endAfterDisconnect() {
    if (!waiting.isDraining()) {
      Uni.createFrom()
          .completionStage(session.end())
          .subscribe()
          .with(
              closed -> {},
              failure -> LOG.debug("Could not end a session; it will expire", failure));
    }
  }
}

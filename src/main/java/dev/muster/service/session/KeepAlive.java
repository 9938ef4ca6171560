package dev.muster.service.session;

import dev.muster.service.Call;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.SessionId;
import dev.muster.store.session.Sessions;
import io.smallrye.mutiny.Uni;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/** Lets an adapter renew a session for as long as an authorized client stays connected. */
public final class KeepAlive {
  private static final Logger LOG = Logger.getLogger(KeepAlive.class);

  private final ReplicatedStore store;
  private final Sessions sessions;
  private final WaitingCalls waiting;
  private final Call call;
  private final long session;
  private final long ttlMillis;

  /** Creates a handle, or fails if the caller has too many waiting calls. */
  public KeepAlive(
      ReplicatedStore store,
      Sessions sessions,
      WaitingCalls waiting,
      Call call,
      long session,
      long ttlMillis) {
    waiting.checkCapacity(call);
    this.store = store;
    this.sessions = sessions;
    this.waiting = waiting;
    this.call = call;
    this.session = session;
    this.ttlMillis = ttlMillis;
  }

  public String sessionId() {
    return SessionId.format(session);
  }

  public long ttlMillis() {
    return ttlMillis;
  }

  public WaitingCalls.Ticket registerWaitingCall() {
    return waiting.enter(call);
  }

  public boolean hasEnded() {
    return !store.local().sessions().containsKey(session);
  }

  /**
   * Renews the session. Completes with false if the leader did not record the renewal, in which
   * case the client should reconnect.
   */
  public CompletableFuture<Boolean> renew() {
    return sessions.renew(session).exceptionally(unconfirmed -> false);
  }

  /** Ends the session, unless the disconnect may be due to this node shutting down. */
  public void endAfterDisconnect() {
    if (!waiting.isDraining()) {
      Uni.createFrom()
          .completionStage(sessions.end(session))
          .subscribe()
          .with(
              closed -> {},
              failure -> LOG.debug("Could not end a session; it will expire", failure));
    }
  }
}

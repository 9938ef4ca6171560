package dev.muster.store.session;

import java.util.concurrent.CompletableFuture;

/** A session that an open stream keeps alive. Its client has been authorized. */
public interface KeptSession {
  long id();

  long ttlMillis();

  /** Returns whether the stream must tell its client that the session is gone. Does not block. */
  boolean hasEnded();

  /** Renews the session. Yields false or fails if the leader has not recorded the renewal. */
  CompletableFuture<Boolean> renew();

  /** Ends the session, because the client has disconnected. */
  CompletableFuture<?> end();
}

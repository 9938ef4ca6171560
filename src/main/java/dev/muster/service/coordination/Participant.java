package dev.muster.service.coordination;

import dev.muster.coordination.SessionEpoch;
import dev.muster.store.session.SessionId;

/** The session that a call acts for, the secret that proves its ownership, and its epoch. */
public record Participant(long session, String secret, long epochNumber) {
  SessionEpoch epoch() {
    return new SessionEpoch(session, epochNumber);
  }

  public String id() {
    return SessionId.format(session);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return id();
  }
}

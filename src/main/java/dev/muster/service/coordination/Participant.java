package dev.muster.service.coordination;

import dev.muster.store.session.SessionId;

/** The session that a call acts for, and the secret that proves its ownership. */
public record Participant(long session, String secret) {
  public String id() {
    return SessionId.format(session);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return id();
  }
}

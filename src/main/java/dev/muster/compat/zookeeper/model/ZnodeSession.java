package dev.muster.compat.zookeeper.model;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Guard;

/** A session on one connection. {@code holder} changes when another connection resumes it. */
public record ZnodeSession(long id, long holder, int timeoutMillis, Bytes password) {
  /** The result of resuming an unknown session, or with a wrong password. */
  public static final ZnodeSession EXPIRED = new ZnodeSession(0, 0, 0, Bytes.wrap(new byte[16]));

  public Guard guard() {
    return new Guard.SessionHeld(id, holder);
  }
}

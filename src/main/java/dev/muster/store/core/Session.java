package dev.muster.store.core;

import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * A client's lease, which owns ephemeral nodes and expires after its TTL without a heartbeat.
 * Heartbeats never enter the log, so the state does not hold their times.
 *
 * @param id a random positive number, never chosen by the client
 * @param owner a human-readable description
 * @param secret authorizes a caller to renew or close the session
 * @param holder identifies the connection that the session is bound to: 0 for the one that opened
 *     it, otherwise a number chosen by the one that last took it over
 */
public record Session(
    long id,
    long ttlMillis,
    String owner,
    Bytes secret,
    long openedMillis,
    long holder,
    PSortedSet<Path> ephemerals) {

  static Session opened(Command.OpenSession open, long timeMillis) {
    return new Session(
        open.id(), open.ttlMillis(), open.owner(), open.secret(), timeMillis, 0, TreePSet.empty());
  }

  Session withEphemeral(Path path) {
    return withEphemerals(ephemerals.plus(path));
  }

  Session withoutEphemeral(Path path) {
    return withEphemerals(ephemerals.minus(path));
  }

  public Session withEphemerals(PSortedSet<Path> paths) {
    return new Session(id, ttlMillis, owner, secret, openedMillis, holder, paths);
  }

  public Session withHolder(long newHolder) {
    return new Session(id, ttlMillis, owner, secret, openedMillis, newHolder, ephemerals);
  }

  Session withTtl(long newTtlMillis) {
    return new Session(id, newTtlMillis, owner, secret, openedMillis, holder, ephemerals);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "Session["
        + Long.toHexString(id)
        + ", "
        + owner
        + ", ttl "
        + ttlMillis
        + " ms, owns "
        + ephemerals.size()
        + "]";
  }
}

package dev.muster.store.core;

import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * Somebody's presence. It owns ephemeral nodes and lives as long as it is heard of within its time
 * to live; who was heard when is not in the state, for heartbeats never enter the log.
 *
 * @param id random, positive, never chosen by the client
 * @param owner a description for people
 * @param secret proves that a caller may keep the session alive or end it
 * @param holder which connection speaks for the session, where it is bound to one; a number that
 *     whoever took it over last has chosen, 0 for the one that opened it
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

  Session owning(Path path) {
    return owningAll(ephemerals.plus(path));
  }

  Session disowning(Path path) {
    return owningAll(ephemerals.minus(path));
  }

  /** With other nodes that it owns; for whoever puts a state together from what is stored. */
  public Session owningAll(PSortedSet<Path> paths) {
    return new Session(id, ttlMillis, owner, secret, openedMillis, holder, paths);
  }

  /** With another connection that speaks for it. */
  public Session heldBy(long newHolder) {
    return new Session(id, ttlMillis, owner, secret, openedMillis, newHolder, ephemerals);
  }

  /** With another time to live. */
  Session livingFor(long newTtlMillis) {
    return new Session(id, newTtlMillis, owner, secret, openedMillis, holder, ephemerals);
  }

  /** Never shows the secret. */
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

package dev.muster.client;

import java.util.Optional;

/**
 * A session's candidacy in an election. The candidate becomes leader when it reaches the front of
 * the queue, and rejoins the queue after losing leadership, until the campaign is closed or the
 * session ends. {@link #failure()} reports why it currently cannot join. Thread-safe.
 */
public interface Campaign extends Subscription {
  /** Returns the current leadership, or empty if the client does not believe that it leads. */
  Optional<Held> leadership();

  /**
   * Changes the value that this candidate publishes: immediately if it leads, otherwise when it is
   * elected. Does not block. The client retries until a server acknowledges the value or leadership
   * is lost.
   */
  void proclaim(Proclamation proclamation);

  /**
   * Gives up leadership, waits for the acknowledgement and rejoins at the end of the queue. Does
   * nothing if this candidate is not the leader.
   *
   * @throws MusterException as {@link Held#release()} does
   */
  void resign();

  /**
   * Leaves the election. A leader resigns, and its listener is notified. Does not block. Later
   * calls do nothing.
   */
  @Override
  void close();
}

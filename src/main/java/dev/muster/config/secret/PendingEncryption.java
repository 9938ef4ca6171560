package dev.muster.config.secret;

import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds one kind of stored plain text that the master key should protect. Each bean of this type is
 * used by the {@link Encryptor}, and must not depend on the store.
 *
 * <p>Unlike a migration, this work never ends: an item can become a secret, and a cluster can get
 * its master key, at any time.
 */
public interface PendingEncryption {
  /** Replaces the plain text of one record. */
  @FunctionalInterface
  interface Rewrite {
    /**
     * Adds its part of a transaction, which guards what it has read. May block on the key command.
     *
     * @throws SecretException if the master key is unavailable
     */
    void addTo(List<Guard> guards, List<Change> changes);
  }

  /**
   * Returns a rewrite for each record that still has plain text. The leader asks every second, so
   * this must be cheap if little has changed.
   *
   * @param cleanRevision the revision of an earlier state in which nothing was pending, or 0
   */
  Stream<Rewrite> find(State state, long cleanRevision);
}

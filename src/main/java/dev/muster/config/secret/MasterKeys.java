package dev.muster.config.secret;

import org.jspecify.annotations.Nullable;

/**
 * The keys that wrap data keys. They are stored outside the cluster, in each node's configuration
 * or in a key management service. Calls are rare, about once per data key and process, but may
 * block: never make them on an event loop or the Raft thread.
 */
public interface MasterKeys {
  /** The empty key ring of a cluster without secrets. */
  KeyRing NONE = new KeyRing(() -> "", null);

  /**
   * Returns the id of the key that wraps new data keys, or null if there is none. Ids are not
   * secret.
   */
  @Nullable String currentId();

  /**
   * Wraps a data key with the master key of the given id.
   *
   * @param context associated data, which must be the same when unwrapping
   * @throws SecretException if the master key is unavailable
   */
  byte[] wrap(String id, byte[] dataKey, byte[] context);

  /**
   * Unwraps a data key.
   *
   * @param id the id that the master key had when it wrapped the data key
   * @throws SecretException if the master key is unavailable, or the data key was wrapped with
   *     another key or context
   */
  byte[] unwrap(String id, byte[] wrapped, byte[] context);
}

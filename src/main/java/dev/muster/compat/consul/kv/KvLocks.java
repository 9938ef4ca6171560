package dev.muster.compat.consul.kv;

import com.fasterxml.jackson.databind.JsonNode;

/** Recognizes the keys that Consul's clients use for locking rather than for configuration. */
public final class KvLocks {
  /** The flags with which Consul's client libraries mark the keys of locks and semaphores. */
  private static final long LOCK_FLAGS = 0x2ddccbc058a50c18L;

  private static final long SEMAPHORE_FLAGS = 0xe0f69a2baa414de0L;

  private KvLocks() {}

  /**
   * Returns whether an entry of the KV API is marked, held, or has been held since its last plain
   * write.
   */
  public static boolean isLock(JsonNode entry) {
    long flags = entry.path("Flags").bigIntegerValue().longValue();
    return flags == LOCK_FLAGS
        || flags == SEMAPHORE_FLAGS
        || entry.path("LockIndex").asLong() > 0
        || !entry.path("Session").asText("").isEmpty();
  }
}

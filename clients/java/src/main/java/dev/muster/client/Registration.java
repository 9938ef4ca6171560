package dev.muster.client;

/**
 * An instance that the client keeps registered. The client renews the lease after a third of its
 * TTL, and registers again if the servers have removed the instance, for example after an outage.
 * Thread-safe.
 */
public interface Registration extends AutoCloseable {
  /** The state of a registration. */
  enum State {
    /** The instance may not be registered, because requests fail. The client keeps retrying. */
    PENDING,
    /** The last heartbeat succeeded and the lease has not expired. */
    REGISTERED,
    /**
     * Another process has since registered the same id. The client registers again once that one
     * has left.
     */
    REPLACED,
    /** Ended by {@link #close()}. */
    CLOSED
  }

  String service();

  Instance instance();

  State state();

  /**
   * Sets the instance's health, which is passing by default. Does not block. The client sends a
   * changed status immediately, and again after re-registering.
   *
   * @param output a human-readable description, truncated if it is too long
   */
  void report(Health health, String output);

  /**
   * Deregisters the instance and waits for the acknowledgement. After the close timeout, it returns
   * and leaves the lease to expire. Later calls do nothing.
   */
  @Override
  void close();
}

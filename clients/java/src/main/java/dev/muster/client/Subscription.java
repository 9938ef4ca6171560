package dev.muster.client;

import java.util.Optional;

/** An active watch that notifies a listener until it is closed. */
public interface Subscription extends AutoCloseable {
  /**
   * Returns why the last request failed, or empty if it succeeded or none has finished yet. The
   * client always retries.
   */
  Optional<MusterException> failure();

  /** Stops further callbacks. A callback in progress continues. Later calls do nothing. */
  @Override
  void close();
}

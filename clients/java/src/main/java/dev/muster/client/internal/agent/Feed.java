package dev.muster.client.internal.agent;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A resource whose versions one thread reads when it is ready for them.
 *
 * <p>A configuration becomes empty only by a deletion that the feed has seen. If its first version
 * is empty, or that of another cluster or of a namespace that was created again, the read fails.
 */
public interface Feed<T> extends AutoCloseable {
  /**
   * Returns the current version, and transfers only what has changed. Tries each server once.
   *
   * @param isLocal whether the version may be out of date, so that no quorum is needed
   */
  T read(boolean isLocal);

  /** Records that the program runs with the last version, or with a cached one if none was read. */
  default void confirm() {}

  /** Starts the long polls for {@link Agent#awaitChange}. Each returns whether it has news. */
  List<CompletableFuture<Boolean>> poll();

  @Override
  default void close() {}
}

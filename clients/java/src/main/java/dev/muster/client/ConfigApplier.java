package dev.muster.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Applies effective configurations to an application that reads some keys only when it starts. */
@FunctionalInterface
public interface ConfigApplier {
  /**
   * Applies a version as far as that is possible without a restart.
   *
   * @return all keys for which the application still uses another value than this version gives it,
   *     including removed keys and those changed by earlier versions; empty if it uses the whole
   *     version
   * @throws ConfigRejectedException if the version is invalid, in which case none of it may be
   *     applied
   */
  Set<String> apply(EffectiveConfig config);

  /**
   * Returns whether a watch that starts during a canary offers the canary at once. By default, it
   * offers the stable version first, and the canary as an update.
   *
   * <p>Such an applier may learn that a version is invalid only by failing to start. If it rejected
   * the current version in an earlier process, the watch therefore offers the cached version first.
   */
  default boolean startsOnCanary() {
    return false;
  }

  /**
   * Returns a stage that completes once the application has started. Until then, a version that
   * this applier accepts is neither cached nor reported as applied, because the start may fail.
   * Complete it with a {@link ConfigRejectedException} to report a failed start.
   */
  default CompletionStage<?> started() {
    return CompletableFuture.completedStage(true);
  }

  /**
   * Returns how long a new watch keeps trying slow or failing servers, at least, before it offers a
   * cached version.
   */
  default Duration cacheDelay() {
    return Duration.ZERO;
  }
}

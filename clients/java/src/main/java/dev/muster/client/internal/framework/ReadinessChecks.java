package dev.muster.client.internal.framework;

import dev.muster.client.RestartHandler;
import java.util.Optional;

/**
 * Lets a {@link RestartHandler} name its failing checks, for the halt of a process that has no
 * instance.
 */
public interface ReadinessChecks {
  /** Returns why the last readiness check has failed, without any secret. Does not block. */
  Optional<String> lastFailure();
}

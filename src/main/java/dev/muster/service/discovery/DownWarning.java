package dev.muster.service.discovery;

import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The warning in the response to a write that leaves a service without a serving instance. */
public final class DownWarning {
  private DownWarning() {}

  /** Returns the value of the field {@code warnings}, which is null while the service is up. */
  public static @Nullable List<String> of(State state, Path service) {
    return TrafficCounts.hasServing(state.tree().find(service))
        ? null
        : List.of("No instance of '%s' is serving in this region now.".formatted(service.name()));
  }
}

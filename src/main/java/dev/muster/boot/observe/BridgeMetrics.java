package dev.muster.boot.observe;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.bridge.follow.FollowStatus;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.RegionLag;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Registers the gauges for bridges. They read the replicated status, so every node reports the same
 * values, except that the lag is each node's own upper bound.
 */
public final class BridgeMetrics {
  private BridgeMetrics() {}

  public static void register(MeterRegistry registry, ReplicatedStore store, RegionLag lag) {
    for (Phase phase : Phase.values()) {
      Gauge.builder("muster.bridges", () -> count(store.local(), phase))
          .description("Bridges to other registries")
          .tag("state", phase.text())
          .register(registry);
    }
    copies(registry, "import", sum(store, bridge -> bridge.status().imported()));
    copies(registry, "export", sum(store, bridge -> bridge.status().exported()));
    Gauge.builder("muster.bridge.problems", sum(store, bridge -> bridge.status().problemsTotal()))
        .description("Instances that bridges cannot copy")
        .register(registry);
    Gauge.builder("muster.bridge.cleanups", sum(store, bridge -> bridge.retired().size()))
        .description("Registries from which bridges still have to remove their copies")
        .register(registry);
    Gauge.builder("muster.bridge.config.unsynced", sum(store, bridge -> unsynced(store, bridge)))
        .description("Bridges that cannot follow all of their configuration")
        .register(registry);
    Gauge.builder("muster.bridge.lag", lag::largestSeconds)
        .description("The age of the oldest configuration change that a failover could lose")
        .baseUnit("seconds")
        .register(registry);
  }

  private static int unsynced(ReplicatedStore store, Bridge bridge) {
    FollowStatus status = FollowedServers.status(store.local(), bridge);
    return status != null && status.needsAttention() ? 1 : 0;
  }

  private static void copies(MeterRegistry registry, String direction, Supplier<Number> count) {
    Gauge.builder("muster.bridge.copies", count)
        .description("Instances that bridges have copied")
        .tag("direction", direction)
        .register(registry);
  }

  private static long count(State state, Phase phase) {
    return Bridge.list(state).stream().filter(bridge -> Phase.of(state, bridge) == phase).count();
  }

  private static Supplier<Number> sum(ReplicatedStore store, ToIntFunction<Bridge> value) {
    return () -> Bridge.list(store.local()).stream().mapToInt(value).sum();
  }
}

package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out whether and where a stored bridge follows configuration. */
public final class FollowedServers {
  private FollowedServers() {}

  /** Returns whether the bridge has the setting {@code config} and is not being deleted. */
  public static boolean follows(Bridge bridge) {
    return bridge.settings().config() != null && !bridge.definition().deleted();
  }

  public static FollowPlan.Target target(State state, Bridge bridge) {
    Bridge.Definition definition = bridge.definition();
    return new FollowPlan.Target(
        bridge.namespace(),
        bridge.name(),
        definition.id() + "-" + definition.target().generation(),
        bridge.revision(),
        bridge.settings().exports() && !bridge.isRestored(state),
        region(bridge.settings()));
  }

  /** Returns what a bridge follows in another region, or null if it follows no region. */
  public static @Nullable ConfigSettings region(BridgeSettings settings) {
    return settings.type() == BridgeSettings.Type.MUSTER ? settings.config() : null;
  }

  /** Returns the targets of those bridges that follow another region. */
  static List<FollowPlan.Target> regions(State state, List<Bridge> bridges) {
    return bridges.stream()
        .filter(bridge -> follows(bridge) && region(bridge.settings()) != null)
        .map(bridge -> target(state, bridge))
        .toList();
  }

  /** Returns the status of a bridge's configuration, or null if it follows none. */
  public static @Nullable FollowStatus status(State state, Bridge bridge) {
    return follows(bridge)
        ? FollowRecord.find(state, target(state, bridge).recordId()).status(bridge.revision())
        : null;
  }
}

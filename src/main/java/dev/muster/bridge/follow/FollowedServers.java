package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.store.core.State;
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
        bridge.settings().exports() && !bridge.isRestored(state));
  }

  /** Returns the status of a bridge's configuration, or null if it follows none. */
  public static @Nullable FollowStatus status(State state, Bridge bridge) {
    return follows(bridge)
        ? FollowRecord.find(state, target(state, bridge).recordId()).status(bridge.revision())
        : null;
  }
}

package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.store.core.State;
import org.jspecify.annotations.Nullable;

/** Translates a bridge's definition for the package that follows keys. */
public final class FollowedServers {
  private FollowedServers() {}

  public static boolean follows(Bridge bridge) {
    return bridge.settings().config() != null && !bridge.definition().deleted();
  }

  public static FollowPlan.Target target(Bridge bridge) {
    Bridge.Definition definition = bridge.definition();
    return new FollowPlan.Target(
        bridge.namespace(),
        bridge.name(),
        definition.id() + "-" + definition.target().generation(),
        bridge.revision());
  }

  /** Returns the status of a bridge's configuration, or null if it follows none. */
  public static @Nullable FollowStatus status(State state, Bridge bridge) {
    return follows(bridge)
        ? FollowRecord.find(state, target(bridge).recordId()).status(bridge.revision())
        : null;
  }
}

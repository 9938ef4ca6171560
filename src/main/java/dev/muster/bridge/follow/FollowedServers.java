package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds out whether and where a stored bridge follows configuration. */
public final class FollowedServers {
  private FollowedServers() {}

  /** Returns whether the bridge has the setting {@code config} and is not being deleted. */
  public static boolean follows(Bridge bridge) {
    return bridge.settings().config() != null && !bridge.definition().deleted();
  }

  /** Returns whether the bridge {@link #follows}, and its server is another region. */
  public static boolean followsRegion(Bridge bridge) {
    return follows(bridge) && region(bridge.settings()) != null;
  }

  /** Returns the id of the bridge's {@link FollowRecord}, which changes with its server. */
  public static String recordId(Bridge bridge) {
    return bridge.definition().id() + "-" + bridge.definition().target().generation();
  }

  /** Returns the target of a bridge that {@link #follows}. */
  public static FollowPlan.Target target(State state, Bridge bridge) {
    return new FollowPlan.Target(
        bridge.namespace(),
        bridge.name(),
        recordId(bridge),
        bridge.revision(),
        bridge.settings().exports() && !bridge.isRestored(state),
        Objects.requireNonNull(bridge.settings().config()));
  }

  /** Returns what a bridge follows in another region, or null if it follows no region. */
  public static @Nullable ConfigSettings region(BridgeSettings settings) {
    return settings.type() == BridgeSettings.Type.MUSTER ? settings.config() : null;
  }

  /** Returns the targets of those bridges that follow another region. */
  static List<FollowPlan.Target> regions(State state, List<Bridge> bridges) {
    return bridges.stream()
        .filter(FollowedServers::followsRegion)
        .map(bridge -> target(state, bridge))
        .toList();
  }

  /** Returns the status of a bridge's configuration, or null if it follows none. */
  public static @Nullable FollowStatus status(State state, Bridge bridge) {
    return follows(bridge)
        ? FollowRecord.find(state, recordId(bridge)).status(bridge.revision())
        : null;
  }
}

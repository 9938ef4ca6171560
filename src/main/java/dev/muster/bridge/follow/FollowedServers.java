package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.config.secret.Credentials;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Objects;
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

  /** Decrypts a bridge's credential, which may block. */
  public static String credential(Credentials credentials, State state, Bridge bridge) {
    String encrypted = bridge.definition().target().credential();
    return credentials.decryptIfSet(
        state, bridge.namespace(), Bridge.credentialOwner(bridge.name()), encrypted);
  }

  public static RemoteKeys keys(OutboundHttp http, BridgeSettings settings, String credential) {
    List<String> prefixes = Objects.requireNonNull(settings.config()).prefixes();
    return settings.type() == BridgeSettings.Type.CONSUL
        ? new ConsulKeys(
            RemoteServer.consul(http, settings.url(), credential), settings.datacenter(), prefixes)
        : new NacosKeys(
            RemoteServer.nacos(http, settings.url(), credential),
            settings.remoteNamespace(),
            prefixes);
  }
}

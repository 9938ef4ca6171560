package dev.muster.bridge.remote;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeJobs;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.follow.FollowJob;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.config.secret.Credentials;
import dev.muster.store.core.State;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;

/** Decrypts a bridge's credential and creates the clients for the bridge's type. */
@Singleton
public class BridgeConnector implements BridgeJobs.Connector, FollowJob.Connector {
  private final Credentials credentials;
  private final Instance<ClientFactory> factories;

  BridgeConnector(Credentials credentials, Instance<ClientFactory> factories) {
    this.credentials = credentials;
    this.factories = factories;
  }

  @Override
  public RemoteRegistry registry(State state, Bridge bridge, Bridge.Target target) {
    return registry(target.settings(), decrypt(state, bridge, target));
  }

  /** Returns the registry client for settings that need not be stored. */
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return factory(settings).registry(settings, credential);
  }

  @Override
  public RemoteKeys keys(State state, Bridge bridge) {
    BridgeSettings settings = bridge.settings();
    String credential = decrypt(state, bridge, bridge.definition().target());
    // A promoted standby follows nothing, but still compares all items.
    return settings.config() == null
        ? factory(settings).keys(settings, List.of(), credential)
        : keys(settings, credential);
  }

  /** Returns the key client for settings that need not be stored, but must have a config. */
  public RemoteKeys keys(BridgeSettings settings, String credential) {
    List<String> prefixes = Objects.requireNonNull(settings.config()).prefixes();
    return factory(settings).keys(settings, prefixes, credential);
  }

  private String decrypt(State state, Bridge bridge, Bridge.Target target) {
    return credentials.decryptIfSet(
        state, bridge.namespace(), Bridge.credentialOwner(bridge.name()), target.credential());
  }

  private ClientFactory factory(BridgeSettings settings) {
    return factories.stream()
        .filter(factory -> factory.type() == settings.type())
        .findFirst()
        .orElseThrow();
  }
}

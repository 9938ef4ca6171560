package dev.muster.bridge.service;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeScheduler;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.config.secret.Credentials;
import dev.muster.store.core.State;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;

/** Decrypts a bridge's credential and creates the client for its type. */
@Singleton
public class BridgeConnector implements BridgeScheduler.Connector {
  private final Credentials credentials;
  private final Instance<RemoteRegistry.Factory> factories;

  BridgeConnector(Credentials credentials, Instance<RemoteRegistry.Factory> factories) {
    this.credentials = credentials;
    this.factories = factories;
  }

  @Override
  public RemoteRegistry open(State state, Bridge bridge, Bridge.Target target) {
    String credential =
        credentials.decryptIfSet(
            state, bridge.namespace(), Bridge.credentialOwner(bridge.name()), target.credential());
    return open(target.settings(), credential);
  }

  RemoteRegistry open(BridgeSettings settings, String credential) {
    return factories.stream()
        .filter(factory -> factory.type() == settings.type())
        .findFirst()
        .orElseThrow()
        .open(settings, credential);
  }
}

package dev.muster.bridge;

import dev.muster.bridge.consul.ConsulKeys;
import dev.muster.bridge.consul.ConsulRemote;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeJobs;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.eureka.EurekaRemote;
import dev.muster.bridge.follow.FollowJob;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.bridge.kubernetes.KubernetesClients;
import dev.muster.bridge.muster.MusterKeys;
import dev.muster.bridge.muster.MusterRemote;
import dev.muster.bridge.nacos.NacosKeys;
import dev.muster.bridge.nacos.NacosRemote;
import dev.muster.config.secret.Credentials;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.State;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.List;

/** Decrypts a bridge's credential and creates the clients for its type, without connecting. */
@Singleton
public class BridgeConnector implements BridgeJobs.Connector, FollowJob.Connector {
  private final Credentials credentials;
  private final OutboundHttp http;

  /** Created at its first use, because it needs the store, whose leader jobs need this class. */
  private final Provider<KubernetesClients> kubernetes;

  BridgeConnector(
      Credentials credentials, OutboundHttp http, Provider<KubernetesClients> kubernetes) {
    this.credentials = credentials;
    this.http = http;
    this.kubernetes = kubernetes;
  }

  @Override
  public RemoteRegistry registry(State state, Bridge bridge, Bridge.Target target) {
    return registry(target.settings(), decrypt(state, bridge, target));
  }

  /** Returns the registry client for settings that need not be stored. */
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return switch (settings.type()) {
      case CONSUL -> new ConsulRemote(server(settings, credential), settings, credential.isEmpty());
      case EUREKA -> new EurekaRemote(server(settings, credential), settings);
      case NACOS -> new NacosRemote(server(settings, credential), credential, settings);
      case MUSTER -> new MusterRemote(server(settings, credential), settings.remoteNamespace());
      case KUBERNETES -> kubernetes.get().registry(settings, credential);
    };
  }

  @Override
  public RemoteKeys keys(State state, Bridge bridge) {
    return keys(bridge.settings(), decrypt(state, bridge, bridge.definition().target()));
  }

  /** Returns the key client for settings that need not be stored. */
  public RemoteKeys keys(BridgeSettings settings, String credential) {
    // A promoted standby follows nothing, but still compares all items.
    List<String> prefixes = settings.config() == null ? List.of() : settings.config().prefixes();
    RemoteServer server = server(settings, credential);
    return switch (settings.type()) {
      case CONSUL -> new ConsulKeys(server, settings.datacenter(), prefixes);
      case NACOS -> new NacosKeys(server, credential, settings.remoteNamespace(), prefixes);
      case MUSTER ->
          new MusterKeys(server, settings.remoteNamespace(), prefixes, settings.followsAccess());
      case EUREKA, KUBERNETES ->
          throw new UnsupportedOperationException(
              settings.type().text() + " stores no configuration");
    };
  }

  private RemoteServer server(BridgeSettings settings, String credential) {
    RemoteServer server =
        switch (settings.type()) {
          case CONSUL -> RemoteServer.consul(http, settings.url(), credential);
          case EUREKA -> RemoteServer.eureka(http, settings.url(), credential);
          case NACOS -> RemoteServer.nacos(http, settings.url());
          case MUSTER, KUBERNETES -> RemoteServer.withToken(http, settings.url(), credential);
        };
    return server.trusting(settings.caCertificate());
  }

  private String decrypt(State state, Bridge bridge, Bridge.Target target) {
    return credentials.decryptIfSet(
        state, bridge.namespace(), Bridge.credentialOwner(bridge.name()), target.credential());
  }
}

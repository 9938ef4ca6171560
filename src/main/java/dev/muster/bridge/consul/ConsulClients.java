package dev.muster.bridge.consul;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.bridge.remote.ClientFactory;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteServer;
import jakarta.inject.Singleton;
import java.util.List;

/** Creates a bridge's clients for Consul. */
@Singleton
final class ConsulClients implements ClientFactory {
  private final OutboundHttp http;

  ConsulClients(OutboundHttp http) {
    this.http = http;
  }

  @Override
  public BridgeSettings.Type type() {
    return BridgeSettings.Type.CONSUL;
  }

  @Override
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return new ConsulRemote(server(settings, credential), settings, credential.isEmpty());
  }

  @Override
  public RemoteKeys keys(BridgeSettings settings, List<String> prefixes, String credential) {
    return new ConsulKeys(server(settings, credential), settings.datacenter(), prefixes);
  }

  private RemoteServer server(BridgeSettings settings, String credential) {
    return RemoteServer.consul(http, settings.url(), credential).trusting(settings.caCertificate());
  }
}

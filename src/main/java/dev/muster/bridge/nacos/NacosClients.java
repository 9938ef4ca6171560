package dev.muster.bridge.nacos;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.bridge.remote.ClientFactory;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteServer;
import jakarta.inject.Singleton;
import java.util.List;

/** Creates a bridge's clients for Nacos. */
@Singleton
final class NacosClients implements ClientFactory {
  private final OutboundHttp http;

  NacosClients(OutboundHttp http) {
    this.http = http;
  }

  @Override
  public BridgeSettings.Type type() {
    return BridgeSettings.Type.NACOS;
  }

  @Override
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return new NacosRemote(server(settings, credential), settings);
  }

  @Override
  public RemoteKeys keys(BridgeSettings settings, List<String> prefixes, String credential) {
    return new NacosKeys(server(settings, credential), settings.remoteNamespace(), prefixes);
  }

  private RemoteServer server(BridgeSettings settings, String credential) {
    return RemoteServer.nacos(http, settings.url(), credential).trusting(settings.caCertificate());
  }
}

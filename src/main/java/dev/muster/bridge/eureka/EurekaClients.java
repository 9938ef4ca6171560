package dev.muster.bridge.eureka;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.remote.ClientFactory;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteServer;
import jakarta.inject.Singleton;

/** Creates a bridge's clients for Eureka. */
@Singleton
final class EurekaClients implements ClientFactory {
  private final OutboundHttp http;

  EurekaClients(OutboundHttp http) {
    this.http = http;
  }

  @Override
  public BridgeSettings.Type type() {
    return BridgeSettings.Type.EUREKA;
  }

  @Override
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return new EurekaRemote(
        RemoteServer.eureka(http, settings.url(), credential).trusting(settings.caCertificate()),
        settings);
  }
}

package dev.muster.bridge.muster;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.bridge.remote.ClientFactory;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteServer;
import jakarta.inject.Singleton;
import java.util.List;

/** Creates a bridge's clients for another Muster cluster. */
@Singleton
final class MusterClients implements ClientFactory {
  private final OutboundHttp http;

  MusterClients(OutboundHttp http) {
    this.http = http;
  }

  @Override
  public BridgeSettings.Type type() {
    return BridgeSettings.Type.MUSTER;
  }

  @Override
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return new MusterRemote(server(settings, credential), settings.remoteNamespace());
  }

  @Override
  public RemoteKeys keys(BridgeSettings settings, List<String> prefixes, String credential) {
    return new MusterKeys(
        server(settings, credential),
        settings.remoteNamespace(),
        prefixes,
        settings.followsAccess());
  }

  private RemoteServer server(BridgeSettings settings, String credential) {
    return RemoteServer.withToken(http, settings.url(), credential)
        .trusting(settings.caCertificate());
  }
}

package dev.muster.bridge.kubernetes;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.remote.ClientFactory;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteServer;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;

/** Creates a bridge's client for Kubernetes. */
@Singleton
final class KubernetesClients implements ClientFactory {
  private final OutboundHttp http;
  private final ServiceAccount account;
  private final EffectiveConfigs configs;

  /**
   * The node's settings name its own API server, so the list of allowed addresses does not apply.
   */
  private final OutboundHttp ownCluster =
      OutboundHttp.pooled(OutboundPolicy.of("0.0.0.0/0", "::/0"));

  KubernetesClients(OutboundHttp http, ServiceAccount account, EffectiveConfigs configs) {
    this.http = http;
    this.account = account;
    this.configs = configs;
  }

  @Override
  public BridgeSettings.Type type() {
    return BridgeSettings.Type.KUBERNETES;
  }

  @Override
  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    if (settings.url().isEmpty()) {
      return new KubernetesRemote(() -> account.connect(ownCluster), settings, configs);
    }
    RemoteServer server =
        RemoteServer.withToken(http, settings.url(), credential).trusting(settings.caCertificate());
    return new KubernetesRemote(() -> server, settings, configs);
  }

  @PreDestroy
  void close() {
    ownCluster.close();
  }
}

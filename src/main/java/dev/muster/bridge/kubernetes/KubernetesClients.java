package dev.muster.bridge.kubernetes;

import dev.muster.audit.AuditLog;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.secret.TextCipher;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.Throttle;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.util.function.Supplier;

/** Creates a bridge's client for Kubernetes. */
@Singleton
public final class KubernetesClients {
  private final OutboundHttp http;
  private final ServiceAccount account;
  private final EffectiveConfigs configs;
  private final TextCipher cipher;
  private final AuditLog auditLog;
  private final ClusterClock clock;

  /**
   * The node's settings name its own API server, so the list of allowed addresses does not apply.
   */
  private final OutboundHttp ownCluster =
      OutboundHttp.pooled(OutboundPolicy.of("0.0.0.0/0", "::/0"));

  KubernetesClients(
      OutboundHttp http,
      ServiceAccount account,
      EffectiveConfigs configs,
      TextCipher cipher,
      AuditLog auditLog,
      ReplicatedStore store) {
    this.http = http;
    this.account = account;
    this.configs = configs;
    this.cipher = cipher;
    this.auditLog = auditLog;
    this.clock = store.clock();
  }

  public RemoteRegistry registry(BridgeSettings settings, String credential) {
    return new KubernetesRemote(
        server(settings, credential),
        settings,
        configs,
        cipher,
        entry -> auditLog.record(entry).join(),
        clock);
  }

  private Supplier<RemoteServer> server(BridgeSettings settings, String credential) {
    if (settings.url().isEmpty()) {
      var throttle = new Throttle();
      return () -> account.connect(ownCluster).throttledBy(throttle);
    }
    RemoteServer server =
        RemoteServer.withToken(http, settings.url(), credential).trusting(settings.caCertificate());
    return () -> server;
  }

  @PreDestroy
  void close() {
    ownCluster.close();
  }
}

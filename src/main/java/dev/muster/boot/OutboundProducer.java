package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.bridge.kubernetes.ServiceAccount;
import dev.muster.config.secret.Credentials;
import dev.muster.outbound.AllowList;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.webhook.HttpSender;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Creates the policy for outbound connections, and the clients of webhooks and bridges. */
class OutboundProducer {
  @Produces
  @Singleton
  @Startup // An invalid range stops the start, instead of failing the first request.
  OutboundPolicy policy(MusterConfig config, Config raw, AuthenticationMode authenticationMode) {
    return new OutboundPolicy(
        allowList(
            OutboundPolicy.SETTING, config.outbound().allow(), config, raw, authenticationMode));
  }

  @Produces
  @Singleton
  HttpSender webhookSender(
      OutboundPolicy policy,
      Credentials credentials,
      Instance<ClusterClock> clock) { // Lazy: it depends on this bean.
    return new HttpSender(
        policy, credentials::decrypt, () -> clock.get().millis(), HttpSender.TIMEOUT);
  }

  void close(@Disposes HttpSender sender) {
    sender.close();
  }

  @Produces
  @Singleton
  OutboundHttp bridgeHttp(OutboundPolicy policy) {
    return OutboundHttp.pooled(policy);
  }

  @Produces
  @Singleton
  ServiceAccount serviceAccount(KubernetesConfig kubernetes) {
    return new ServiceAccount(kubernetes.apiServer(), kubernetes.caFile(), kubernetes.tokenFile());
  }

  void close(@Disposes OutboundHttp http) {
    http.close();
  }

  /** Parses a setting. If it is unset, a node with only local clients allows its own machine. */
  static AllowList allowList(
      String setting,
      Optional<List<String>> ranges,
      MusterConfig config,
      Config raw,
      AuthenticationMode authenticationMode) {
    // MusterConfig cannot tell an empty value, which allows nothing, from an absent one.
    boolean unset = raw.getConfigValue(setting).getRawValue() == null;
    boolean onlyLocalClients =
        authenticationMode == AuthenticationMode.THIS_MACHINE
            && config.cluster().members().isEmpty()
            && config.access().trustedProxies().isEmpty();
    if (unset && onlyLocalClients) {
      return AllowList.thisMachine(setting); // Local clients can already reach these addresses.
    }
    try {
      return AllowList.of(setting, ranges.orElse(List.of()));
    } catch (IllegalArgumentException invalid) {
      throw StartFailures.invalidConfiguration(invalid);
    }
  }
}

package dev.muster.boot;

import dev.muster.access.identity.KubernetesIssuer;
import dev.muster.access.identity.ServiceAccountTokens;
import dev.muster.concurrent.Scheduler;
import dev.muster.store.replicated.ClusterClock;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jose4j.lang.JoseException;

/**
 * Keeps the Kubernetes cluster's signing keys current, if service account tokens are enabled. The
 * keys are polled, so that no client can make this node call the API server.
 */
@Singleton
class ServiceAccountProducer {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

  private final Scheduler refresher = new Scheduler("kubernetes-keys");

  /** The last logged outcome. Only the refresher's thread uses it. */
  private String reported = "";

  @Produces
  @Singleton
  @Startup
  Optional<ServiceAccountTokens> tokens(KubernetesConfig config, ClusterClock clock) {
    return config.audience().map(audience -> start(audience, issuer(config), clock));
  }

  void stop(@Observes ShutdownEvent event) {
    refresher.shutdownNow();
  }

  private static KubernetesIssuer issuer(KubernetesConfig config) {
    if (!"https".equals(config.apiServer().getScheme()) || config.apiServer().getHost() == null) {
      throw StartFailures.invalidConfiguration(
          "muster.kubernetes.api-server must be an https URL, but is " + config.apiServer());
    }
    return new KubernetesIssuer(
        config.apiServer(),
        readable("ca-file", config.caFile()),
        readable("token-file", config.tokenFile()));
  }

  private static Path readable(String setting, Path file) {
    if (!Files.isReadable(file)) {
      throw StartFailures.invalidConfiguration(
          "Cannot read %s (muster.kubernetes.%s). In a pod, set automountServiceAccountToken: true."
              .formatted(file, setting));
    }
    return file;
  }

  private ServiceAccountTokens start(String audience, KubernetesIssuer issuer, ClusterClock clock) {
    ServiceAccountTokens tokens = new ServiceAccountTokens(audience, clock::millis);
    refresher.execute(() -> refresh(tokens, issuer));
    refresher.repeat(REFRESH_INTERVAL, () -> refresh(tokens, issuer));
    return tokens;
  }

  /** Keeps the previous keys on failure, so that pods can sign in while the API server is down. */
  private void refresh(ServiceAccountTokens tokens, KubernetesIssuer issuer) {
    try {
      KubernetesIssuer.Keys keys = issuer.fetch();
      tokens.trust(keys);
      report(Logger.Level.INFO, "Accepting service account tokens from " + keys.issuer());
    } catch (IOException | GeneralSecurityException | JoseException | RuntimeException failure) {
      report(
          Logger.Level.WARN,
          "Cannot read the service account signing keys from %s; retrying: %s"
              .formatted(issuer.apiServer(), failure));
    }
  }

  private void report(Logger.Level level, String outcome) {
    if (!outcome.equals(reported)) {
      reported = outcome;
      LOG.log(level, outcome);
    }
  }
}

package dev.muster.spring;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The starter's settings.
 *
 * @param enabled Whether to connect to Muster. If false, the import of "muster:" is ignored.
 * @param url URLs of the cluster's nodes. List all of them for failover.
 * @param namespace Namespace of the application's items and services.
 * @param token Access token.
 * @param tokenFile File with the access token. It is read for each request, so it can be rotated.
 * @param instanceId Unique id of this instance in the service catalog. Rollouts and reports name it
 *     APPLICATION@id. Defaults to the host name and a random suffix.
 * @param labels Labels that select rollouts and variants.
 * @param cacheDirectory Directory for the last good configuration and instance lists. Defaults to
 *     one per cluster under ~/.cache/muster.
 * @param startTimeout How long startup waits for the configuration.
 */
@ConfigurationProperties("muster")
public record MusterProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<URI> url,
    @DefaultValue("default") String namespace,
    @Nullable String token,
    @Nullable Path tokenFile,
    @Nullable String instanceId,
    @DefaultValue Map<String, String> labels,
    @Nullable Path cacheDirectory,
    @DefaultValue("10s") Duration startTimeout,
    @DefaultValue Tls tls,
    @DefaultValue Registration registration,
    @DefaultValue Local local) {

  /**
   * The files for HTTPS, which are reloaded when they change.
   *
   * @param ca PEM file with the CA certificates to trust instead of the JVM's.
   * @param certificate PEM file with the client certificate.
   * @param key PEM file with the client certificate's unencrypted private key.
   */
  public record Tls(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {
    public Tls {
      if ((certificate == null) != (key == null)) {
        throw new IllegalArgumentException(
            "Set muster.tls.certificate and muster.tls.key together");
      }
    }
  }

  /**
   * How the application appears in the service catalog.
   *
   * @param enabled Whether to register the application.
   * @param service Service name. Defaults to spring.application.name.
   * @param address Address that callers use. Defaults to server.address, or else to the address
   *     that spring.cloud.inetutils selects.
   * @param port Port that callers use. Defaults to the web server's. An application without a port
   *     does not register.
   * @param zone Zone of the instance.
   * @param region Region of the instance.
   * @param version Version of the instance. Defaults to spring.application.version.
   * @param weight Relative amount of traffic. 0 gets none.
   * @param tags Tags of the instance.
   * @param metadata Metadata of the instance.
   * @param ttl How long the instance stays healthy without a heartbeat.
   * @param healthInterval Time between checks of Actuator's health.
   * @param drainTimeout How long shutdown waits for callers to stop using the instance, up to 60
   *     seconds.
   */
  public record Registration(
      @DefaultValue("true") boolean enabled,
      @Nullable String service,
      @Nullable String address,
      @Nullable Integer port,
      @DefaultValue("") String zone,
      @DefaultValue("") String region,
      @Nullable String version,
      @DefaultValue("1") int weight,
      @DefaultValue Set<String> tags,
      @DefaultValue Map<String, String> metadata,
      @DefaultValue("15s") Duration ttl,
      @DefaultValue("2s") Duration healthInterval,
      @DefaultValue("10s") Duration drainTimeout) {
    public Registration {
      if (ttl.toSeconds() < 2) {
        throw new IllegalArgumentException("muster.registration.ttl must be at least 2s");
      }
      if (healthInterval.toMillis() < 100) {
        throw new IllegalArgumentException(
            "muster.registration.health-interval must be at least 100ms");
      }
      if (drainTimeout.isNegative() || drainTimeout.toSeconds() > 60) {
        throw new IllegalArgumentException("muster.registration.drain-timeout must be 0s to 60s");
      }
    }
  }

  /**
   * A temporary server for tests.
   *
   * @param enabled Whether to start a temporary server and use it instead of muster.url.
   * @param server Path of the muster command or of the server's quarkus-run.jar.
   * @param seed Directory whose files are published as items. Defaults to src/main/muster, if that
   *     exists.
   */
  public record Local(
      @DefaultValue("false") boolean enabled,
      @DefaultValue("muster") String server,
      @Nullable String seed) {}

  /** Omits the token. */
  @Override
  public String toString() {
    return "namespace " + namespace + " at " + url;
  }
}

package dev.muster.quarkus.internal;

import io.quarkus.runtime.annotations.ConfigDocDefault;
import io.quarkus.runtime.annotations.ConfigGroup;
import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/**
 * Declares the run-time settings for Quarkus, IDEs, the Dev UI and docs/guides/quarkus.md.
 *
 * <p>The code reads the settings by name, because the config source is created before any mapping
 * and also works without Quarkus. Tests check that both have the same names and defaults. Every
 * setting is optional, because an empty value counts as unset.
 */
@ConfigRoot(phase = ConfigPhase.RUN_TIME)
@ConfigMapping(prefix = "muster")
public interface MusterRuntimeConfig {
  /**
   * Comma-separated node URLs. List all nodes for failover. If unset, Dev Services start a server
   * in dev mode and tests.
   */
  Optional<String> url();

  /** The namespace of the application's items and services. */
  @WithDefault("default")
  Optional<String> namespace();

  /**
   * The access token. It must be able to read the effective configuration and to {@code reveal} its
   * secrets.
   */
  Optional<String> token();

  /**
   * A file with the access token, instead of {@code muster.token}. It is read for each request, so
   * it can be a Kubernetes service account token.
   */
  Optional<String> tokenFile();

  /**
   * Identifies the process in rollouts and reports. A unique, stable name keeps it in the same
   * canary group across restarts.
   */
  @ConfigDocDefault("hostname, process id and a random suffix")
  Optional<String> clientName();

  /** Labels that select rollouts and variants: {@code zone=eu-1a,version=2}. */
  Optional<String> labels();

  /** Holds the last good configuration and service lists. Use one directory per cluster. */
  @ConfigDocDefault("under ~/.cache/muster, derived from muster.url")
  Optional<String> cacheDirectory();

  /**
   * A file with at least 16 random bytes that encrypt the cached secrets. Set it if the cache
   * outlives both its pod and its credential.
   */
  @ConfigDocDefault("the token, or else the client certificate's key")
  Optional<String> cacheKeyFile();

  /**
   * The application whose configuration is loaded. Without this or {@code muster.items} there is no
   * config source.
   */
  @ConfigDocDefault("with Dev Services, quarkus.application.name")
  Optional<String> app();

  /** Comma-separated items to load below, or instead of, the application's. */
  Optional<String> items();

  /**
   * File extensions of the application's items, lowest precedence first: {@code yaml,properties}.
   */
  @ConfigDocDefault("all")
  Optional<String> extensions();

  /**
   * The config source's ordinal. The default is above {@code application.properties} and {@code
   * application.yaml} (250 to 265), and below {@code .env} (295), the environment (300) and system
   * properties (400).
   */
  @WithDefault("275")
  Optional<Integer> ordinal();

  /** Start even if no configuration is available or a required item is missing. */
  @WithDefault("false")
  Optional<Boolean> optional();

  /** How long startup waits for the configuration, 1 to 600,000. */
  @WithDefault("10000")
  Optional<Long> startTimeoutMillis();

  /** Count served requests, logged errors and outgoing calls, by which Muster judges a change. */
  @WithDefault("true")
  Optional<Boolean> countRequests();

  /**
   * With {@code exit}, Muster may end the process with code 75 to apply a change. A supervisor must
   * start it again.
   */
  @WithDefault("never")
  Optional<String> restart();

  /** Whether Muster may restart the process while no other one serves. */
  @WithDefault("false")
  Optional<Boolean> restartSingle();

  /** How long the process keeps serving after it has failed its readiness for a restart. */
  @WithDefault("35s")
  Optional<String> restartDelay();

  /** How long the shutdown for a restart may take. */
  @WithDefault("30s")
  Optional<String> restartTimeout();

  /** HTTPS. */
  Tls tls();

  /** Registration. */
  Registration registration();

  /** The {@code muster.tls.*} settings. */
  @ConfigGroup
  interface Tls {
    /** A PEM file with the CA certificates to trust. */
    @ConfigDocDefault("the JVM's trust store")
    Optional<String> ca();

    /** A PEM file with the client certificate, followed by any intermediate certificates. */
    Optional<String> certificate();

    /** A PEM file with the client certificate's unencrypted private key. */
    Optional<String> key();
  }

  /** The {@code muster.registration.*} settings. */
  @ConfigGroup
  interface Registration {
    /** Register this application. */
    @ConfigDocDefault("false; with Dev Services, true")
    Optional<Boolean> enabled();

    /** The service name. */
    @ConfigDocDefault("quarkus.application.name")
    Optional<String> service();

    /**
     * The address that callers use. If the HTTP server binds to a wildcard, the default is the
     * address of the interface that routes to Muster, or of the local host name if Muster is on
     * loopback.
     */
    @ConfigDocDefault("quarkus.http.host")
    Optional<String> address();

    /**
     * The port that callers use. The default is the HTTPS port if plain HTTP is disabled or
     * redirected. Required without an HTTP server.
     */
    @ConfigDocDefault("the bound HTTP port")
    Optional<Integer> port();

    /**
     * Must be unique within the service. The discovery reference describes what happens otherwise,
     * under "One ID, two processes".
     */
    @ConfigDocDefault("address and port, as in 10.0.0.1-8080")
    Optional<String> instanceId();

    /** The {@code version} label for selectors. */
    @ConfigDocDefault("quarkus.application.version")
    Optional<String> version();

    /** The process's zone. */
    Optional<String> zone();

    /** The process's region. */
    Optional<String> region();

    /** The process's relative amount of traffic. 0 gets none. */
    @WithDefault("1")
    Optional<Integer> weight();

    /** Comma-separated tags. */
    Optional<String> tags();

    /** Comma-separated entries: {@code team=shop,tier=1}. */
    Optional<String> metadata();

    /** Named ports with an optional protocol: {@code grpc:9090/grpc,admin:9091}. */
    Optional<String> ports();

    /** The lease duration. */
    @WithDefault("15")
    Optional<Integer> ttlSeconds();

    /** How long an expired registration stays listed as critical. */
    @ConfigDocDefault("the TTL")
    Optional<Integer> graceSeconds();

    /** Report SmallRye readiness, if present. */
    @WithDefault("true")
    Optional<Boolean> readiness();

    /** Time between readiness checks, 1 to 3,600. */
    @WithDefault("2")
    Optional<Integer> readinessIntervalSeconds();

    /** Maximum wait for subscribers to confirm the drain, 0 to 60. */
    @WithDefault("10")
    Optional<Integer> drainTimeoutSeconds();
  }
}

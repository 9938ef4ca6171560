package dev.muster.spring;

import dev.muster.client.Muster;
import dev.muster.client.MusterBuilder;
import dev.muster.client.internal.cache.CacheHome;
import dev.muster.client.internal.framework.HostName;
import dev.muster.spring.config.StartupException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Builds the Java client from the settings. */
final class Clients {
  private Clients() {}

  /** Returns a builder with the namespace, name and labels, but no server or credentials. */
  static MusterBuilder named(MusterProperties settings, Environment environment) {
    MusterBuilder builder =
        Muster.builder()
            .namespace(settings.namespace())
            .clientName(clientName(settings, environment));
    // The server evaluates spring.config.activate.on-cloud-platform against this label.
    CloudPlatform platform = CloudPlatform.getActive(environment);
    if (platform != null) {
      builder.label("cloud-platform", platform.name().toLowerCase(Locale.ROOT));
    }
    settings.labels().forEach(builder::label);
    return builder;
  }

  /**
   * Returns {@code APPLICATION@id}, by which a rollout finds the client's application and instance.
   */
  private static String clientName(MusterProperties settings, Environment environment) {
    String id = settings.instanceId();
    if (id == null || id.isBlank()) {
      id =
          sanitize(
                  Optional.ofNullable(environment.getProperty("HOSTNAME"))
                      .filter(StringUtils::hasText)
                      .orElseGet(HostName::find),
                  40)
              + "-"
              + UUID.randomUUID().toString().substring(24);
    } else if (!id.matches("[\\w.:-]{1,64}")) {
      throw new StartupException(
          "muster.instance-id is invalid: " + id, "Use up to 64 letters, digits and . _ : -");
    }
    return sanitize(environment.getProperty("spring.application.name", "application"), 63)
        + "@"
        + id;
  }

  private static String sanitize(String name, int lengthMax) {
    String visible = name.replaceAll("[^\\w.-]", ".");
    return visible.substring(0, Math.min(visible.length(), lengthMax));
  }

  /**
   * Returns a client that a training run can inject, or null if the settings allow none. A build
   * usually lacks the credentials, and must leave no cache in the image, so the client has neither.
   */
  static @Nullable Muster forTraining(Environment environment) {
    try {
      MusterProperties settings =
          Binder.get(environment).bindOrCreate("muster", MusterProperties.class);
      if (!settings.enabled() || settings.url().isEmpty()) {
        return null;
      }
      MusterBuilder builder = named(settings, environment);
      settings.url().forEach(builder::server);
      return builder.build();
    } catch (BindException | IllegalArgumentException | StartupException invalid) {
      return null; // A placeholder may refer to a variable that only the deployment sets.
    }
  }

  /** Returns a client for {@code muster.url}. It has no cache if the directory is unusable. */
  static Muster forCluster(MusterProperties settings, Environment environment, Log log) {
    try {
      return authenticated(settings, environment).cacheDirectory(cacheDirectory(settings)).build();
    } catch (UncheckedIOException e) {
      log.warn("Running without a cache. Set muster.cache-directory: " + e.getMessage());
      return authenticated(settings, environment).build();
    }
  }

  private static MusterBuilder authenticated(MusterProperties settings, Environment environment) {
    MusterBuilder builder = named(settings, environment);
    settings.url().forEach(builder::server);
    String token = settings.token();
    if (token != null && !token.isBlank()) {
      if (settings.tokenFile() != null) {
        throw new IllegalArgumentException(
            "Set only one of muster.token and muster.token-file. The environment variable MUSTER_TOKEN, which the muster command also uses, sets the former.");
      }
      builder.token(token);
    } else if (settings.tokenFile() != null) {
      builder.tokenFile(settings.tokenFile());
    }
    Binder.get(environment)
        .bind("muster.cache-key-file", Path.class)
        .ifBound(builder::cacheKeyFile);
    MusterProperties.Tls tls = settings.tls();
    if (tls.ca() != null) {
      builder.caCertificates(tls.ca());
    }
    if (tls.certificate() != null && tls.key() != null) {
      builder.clientCertificate(tls.certificate(), tls.key());
    }
    return builder;
  }

  /** The default is a directory per cluster, because their revisions are not comparable. */
  private static Path cacheDirectory(MusterProperties settings) {
    if (settings.cacheDirectory() != null) {
      return settings.cacheDirectory();
    }
    byte[] cluster = new TreeSet<>(settings.url()).toString().getBytes(StandardCharsets.UTF_8);
    return CacheHome.resolve(UUID.nameUUIDFromBytes(cluster).toString());
  }
}

package dev.muster.boot;

import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Derives the settings for certificates and keys from the files in {@code muster.credentials.dir}.
 * Such a node requires authentication wherever it listens. A setting that the operator has made
 * takes precedence.
 */
public final class CredentialsDirectory implements ConfigSourceFactory {
  private static final String SETTING = "muster.credentials.dir";

  /** Below all sources of the operator's settings, and above the defaults. */
  private static final int ORDINAL = 50;

  /** Above the system properties, because it corrects one of the operator's settings. */
  private static final int CORRECTION_ORDINAL = 450;

  private static final String HTTP_HOST = "quarkus.http.host";
  private static final String PLAIN_HTTP = "quarkus.http.insecure-requests";
  private static final String HTTPS_CERTIFICATE = "quarkus.tls.key-store.pem.muster.cert";

  /**
   * Each group maps file names to settings. One file activates its whole group, so that the error
   * about a missing key or CA names the file.
   */
  private static final List<Map<String, String>> GROUPS =
      List.of(
          Map.of(
              "member.crt", "muster.cluster.tls.certificate",
              "member.key", "muster.cluster.tls.key",
              "member-ca.crt", "muster.cluster.tls.ca"),
          Map.of(
              "https.crt", HTTPS_CERTIFICATE, "https.key", "quarkus.tls.key-store.pem.muster.key"),
          Map.of("master.keys", "muster.secrets.key-file"),
          Map.of("first-token", "muster.access.first-token-file"));

  private final MemberAddress address;

  public CredentialsDirectory() {
    this(MemberAddress.SYSTEM);
  }

  CredentialsDirectory(MemberAddress address) {
    this.address = address;
  }

  @Override
  public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
    String directory = value(context, SETTING, "");
    if (directory.isEmpty()) {
      return List.of();
    }
    Map<String, String> settings = settings(Path.of(directory));
    var derived = new PropertiesConfigSource(settings, SETTING, ORDINAL);
    boolean servesOnlyHttps =
        value(context, PLAIN_HTTP, settings.getOrDefault(PLAIN_HTTP, "")).equals("disabled");
    if (servesOnlyHttps && isUnreachable(context)) {
      var everywhere = Map.of(HTTP_HOST, "0.0.0.0");
      return List.of(
          derived, new PropertiesConfigSource(everywhere, HTTP_HOST, CORRECTION_ORDINAL));
    }
    return List.of(derived);
  }

  /**
   * Returns whether the node is to serve clients at its name in the member list, which this host
   * maps to loopback. Other hosts use that name too, so the node must listen on all addresses.
   */
  private boolean isUnreachable(ConfigSourceContext context) {
    String host = value(context, HTTP_HOST, "");
    var peers = new ArrayList<>(ClusterMembers.hosts(value(context, "muster.cluster.members", "")));
    boolean isMember = peers.remove(host);
    return isMember && address.isMappedToLoopback(host, peers);
  }

  private static String value(ConfigSourceContext context, String name, String otherwise) {
    return Objects.requireNonNullElse(context.getValue(name).getValue(), otherwise);
  }

  /** Returns the settings for the files that exist. */
  static Map<String, String> settings(Path directory) {
    Map<String, String> settings = new HashMap<>();
    for (Map<String, String> group : GROUPS) {
      if (group.keySet().stream()
          .anyMatch(file -> Files.exists(directory.resolve(file), LinkOption.NOFOLLOW_LINKS))) {
        group.forEach((file, setting) -> settings.put(setting, directory.resolve(file).toString()));
      }
    }
    if (settings.containsKey(HTTPS_CERTIFICATE)) {
      settings.put(PLAIN_HTTP, "disabled");
      settings.put("quarkus.tls.reload-period", "1h");
    }
    if (!settings.isEmpty()) {
      // Any file counts, because operators delete the first token once they have replaced it.
      settings.put("muster.access.tokens-on-loopback", "true");
    }
    return settings;
  }

  /**
   * Checks that the directory supplies something.
   *
   * @throws CannotStartException if it is missing or unreadable, or has none of the files
   */
  static void check(Path directory) {
    if (settings(directory).isEmpty()) {
      throw StartFailures.invalidConfiguration(
          "%s=%s must be a directory that this user can read, with at least one of the files %s."
              .formatted(
                  SETTING,
                  directory,
                  GROUPS.stream().flatMap(group -> group.keySet().stream()).sorted().toList()));
    }
  }
}

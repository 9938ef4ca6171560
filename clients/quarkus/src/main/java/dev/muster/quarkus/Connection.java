package dev.muster.quarkus;

import dev.muster.client.Muster;
import dev.muster.client.MusterBuilder;
import dev.muster.client.internal.cache.CacheHome;
import dev.muster.quarkus.internal.DevServicesSettings;
import dev.muster.quarkus.internal.FailedStart;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;

/**
 * The settings for reaching a namespace. Equal connections share one client, which survives a live
 * reload in dev mode. Clients use only daemon threads and are closed when the JVM shuts down.
 *
 * @param servers the URLs of the cluster's nodes, at least one
 * @param token empty if the cluster does not require authentication
 * @param clientName a unique name that is stable across restarts
 * @param labels select rollouts and variants
 * @param tokenFile a file with a token that is rotated, instead of {@code token}
 * @param tls the files for HTTPS with a private CA or a client certificate
 * @param cacheKeyFile a file whose content encrypts the cached secrets, instead of the credential
 */
public record Connection(
    List<URI> servers,
    String namespace,
    Path cacheDirectory,
    Optional<String> token,
    Optional<String> clientName,
    Map<String, String> labels,
    Optional<Path> tokenFile,
    Tls tls,
    Optional<Path> cacheKeyFile) {
  /** The comma-separated server URLs. The library is inactive without this setting. */
  public static final String URL = "muster.url";

  public static final String NAMESPACE = "muster.namespace";
  public static final String TOKEN = "muster.token";
  public static final String TOKEN_FILE = "muster.token-file";
  public static final String CACHE_DIRECTORY = "muster.cache-directory";
  public static final String CACHE_KEY_FILE = "muster.cache-key-file";
  public static final String CLIENT_NAME = "muster.client-name";
  public static final String LABELS = "muster.labels";
  public static final String TLS_CA = "muster.tls.ca";
  public static final String TLS_CERTIFICATE = "muster.tls.certificate";
  public static final String TLS_KEY = "muster.tls.key";

  private static final Logger LOG = System.getLogger(Connection.class.getName());
  private static final Map<Connection, Muster> CLIENTS = new ConcurrentHashMap<>();

  private static final Map<Connection, Registrations> REGISTRATIONS = new ConcurrentHashMap<>();

  static {
    // Deregister instances as soon as the JVM begins to shut down.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  FailedStart.report();
                  REGISTRATIONS.values().forEach(Registrations::prepareForExit);
                  CLIENTS.values().forEach(Muster::close);
                },
                "muster-client-close"));
  }

  /** The PEM files with the trusted CAs and the client's certificate and key. */
  public record Tls(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {
    public static final Tls NONE = new Tls(Optional.empty(), Optional.empty(), Optional.empty());

    public Tls {
      if (certificate.isPresent() != key.isPresent()) {
        throw new IllegalArgumentException(
            TLS_CERTIFICATE + " and " + TLS_KEY + " must be set together");
      }
    }

    private void configure(MusterBuilder builder) {
      ca.ifPresent(builder::caCertificates);
      if (certificate.isPresent() && key.isPresent()) {
        builder.clientCertificate(certificate.get(), key.get());
      }
    }
  }

  public Connection {
    if (token.isPresent() && tokenFile.isPresent()) {
      throw new IllegalArgumentException(
          "Set only one of "
              + TOKEN
              + " and "
              + TOKEN_FILE
              + ". The environment variable MUSTER_TOKEN, which the muster command also uses, sets the former.");
    }
    servers = List.copyOf(servers);
    labels = Map.copyOf(labels);
  }

  /** Creates a connection without a key file for the cache. */
  public Connection(
      List<URI> servers,
      String namespace,
      Path cacheDirectory,
      Optional<String> token,
      Optional<String> clientName,
      Map<String, String> labels,
      Optional<Path> tokenFile,
      Tls tls) {
    this(
        servers,
        namespace,
        cacheDirectory,
        token,
        clientName,
        labels,
        tokenFile,
        tls,
        Optional.empty());
  }

  /** Creates a connection without a token file or TLS files. */
  public Connection(
      List<URI> servers,
      String namespace,
      Path cacheDirectory,
      Optional<String> token,
      Optional<String> clientName,
      Map<String, String> labels) {
    this(servers, namespace, cacheDirectory, token, clientName, labels, Optional.empty(), Tls.NONE);
  }

  /**
   * Reads the settings, or returns empty if no URL is set.
   *
   * @param configured returns the value of a key, or empty if it is not set
   * @throws IllegalArgumentException if a URL is invalid
   */
  public static Optional<Connection> of(Function<String, Optional<String>> configured) {
    Function<String, Optional<String>> setting = DevServicesSettings.over(configured);
    List<URI> servers = setting.apply(URL).map(Connection::servers).orElse(List.of());
    if (servers.isEmpty()) {
      return Optional.empty();
    }
    String namespace = setting.apply(NAMESPACE).orElse(MusterBuilder.NAMESPACE_DEFAULT);
    Path cache =
        setting.apply(CACHE_DIRECTORY).map(Path::of).orElseGet(() -> cacheDirectory(servers));
    return Optional.of(
        new Connection(
            servers,
            namespace,
            cache,
            setting.apply(TOKEN),
            setting.apply(CLIENT_NAME),
            labels(setting.apply(LABELS).orElse("")),
            setting.apply(TOKEN_FILE).map(Path::of),
            new Tls(
                setting.apply(TLS_CA).map(Path::of),
                setting.apply(TLS_CERTIFICATE).map(Path::of),
                setting.apply(TLS_KEY).map(Path::of)),
            setting.apply(CACHE_KEY_FILE).map(Path::of)));
  }

  /** Returns the application's connection, which the config source shares; empty without a URL. */
  public static Optional<Connection> from(Config config) {
    return of(key -> config.getOptionalValue(key, String.class).filter(value -> !value.isBlank()));
  }

  private static Map<String, String> labels(String text) {
    Map<String, String> labels = new HashMap<>();
    for (String label : text.split(",", -1)) {
      int equals = label.indexOf('=');
      if (equals > 0) {
        labels.put(label.substring(0, equals).strip(), label.substring(equals + 1).strip());
      } else if (!label.isBlank()) {
        throw new IllegalArgumentException(
            LABELS + " must be a list such as zone=eu-1a,version=2, not '" + label + "'");
      }
    }
    return labels;
  }

  private static List<URI> servers(String text) {
    return Arrays.stream(text.split(",", -1))
        .map(String::strip)
        .filter(address -> !address.isEmpty())
        .map(Connection::server)
        .toList();
  }

  private static URI server(String address) {
    try {
      return URI.create(address);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          URL + " must list URLs such as http://10.0.0.1:8080, not '" + address + "'", e);
    }
  }

  /** Returns a separate directory per cluster, because their revisions are not comparable. */
  private static Path cacheDirectory(List<URI> servers) {
    String cluster = servers.stream().map(URI::toString).sorted().reduce("", (a, b) -> a + "," + b);
    return CacheHome.resolve(
        UUID.nameUUIDFromBytes(cluster.getBytes(StandardCharsets.UTF_8)).toString());
  }

  /**
   * Returns the shared client for this connection, without sending a request. If the cache
   * directory cannot be used, logs a warning and returns a client without a cache.
   *
   * @throws IllegalArgumentException if a TLS file is unreadable or invalid
   */
  public Muster client() {
    return CLIENTS.computeIfAbsent(
        this,
        connection -> {
          LOG.log(Level.DEBUG, () -> "Creating a client for " + connection);
          try {
            return builder().cacheDirectory(cacheDirectory).build();
          } catch (UncheckedIOException e) {
            LOG.log(
                Level.WARNING,
                "Running without a cache, so this application cannot start while Muster is down. Set %s to a writable directory. Cause: %s"
                    .formatted(CACHE_DIRECTORY, e.getCause()));
            return builder().build();
          }
        });
  }

  private MusterBuilder builder() {
    MusterBuilder builder = Muster.builder().namespace(namespace);
    servers.forEach(builder::server);
    token.ifPresent(builder::token);
    tokenFile.ifPresent(builder::tokenFile);
    cacheKeyFile.ifPresent(builder::cacheKeyFile);
    clientName.ifPresent(builder::clientName);
    labels.forEach(builder::label);
    tls.configure(builder);
    return builder;
  }

  /**
   * Returns the client's registrations. Like the client, they survive a live reload, so that the
   * restarted application can replace them.
   */
  public Registrations registrations() {
    return REGISTRATIONS.computeIfAbsent(this, connection -> new Registrations(client()));
  }

  @Override
  public String toString() {
    return "namespace " + namespace + " at " + servers;
  }
}

package dev.muster.client;

import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.concurrent.SystemTimer;
import dev.muster.client.internal.concurrent.Threads;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.Connections;
import dev.muster.client.internal.transport.HttpTransport;
import dev.muster.client.internal.transport.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Muster} client. The defaults are in {@link Limits}. Not thread-safe. */
public final class MusterBuilder {

  /** The default namespace. */
  public static final String NAMESPACE_DEFAULT = "default";

  private static final int TOKEN_BYTES_MAX = 16 << 10;
  private static final Pattern LABEL_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,62}");
  private static final Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9._/:@-]{0,128}");

  private final Set<URI> servers = new LinkedHashSet<>();
  private String namespace = NAMESPACE_DEFAULT;
  private @Nullable Path cacheDirectory;
  private @Nullable Path cacheKeyFile;
  private @Nullable Path tokenFile;
  private @Nullable Executor listenerExecutor;
  private @Nullable String clientName;
  private final SortedMap<String, String> labels = new TreeMap<>();
  private @Nullable Supplier<String> token;
  private TlsFiles tls = new TlsFiles(null, null, null);
  private long connectTimeoutMillis = Limits.CONNECT_TIMEOUT_MILLIS_DEFAULT;
  private long requestTimeoutMillis = Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT;
  private long operationTimeoutMillis = Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT;
  private long closeTimeoutMillis = Limits.CLOSE_TIMEOUT_MILLIS_DEFAULT;
  private int pollWaitSeconds = Limits.POLL_WAIT_SECONDS_DEFAULT;
  private boolean reportsConfig = true;
  private @Nullable Timer timer;
  private RandomGenerator random = new java.util.Random();

  MusterBuilder() {}

  private String labels() {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  /**
   * Adds a server, such as {@code http://10.0.0.1:8080}. Include a path only if a proxy serves
   * Muster under one.
   */
  public MusterBuilder server(URI server) {
    String scheme = server.getScheme();
    if (server.getHost() == null && String.valueOf(server.getAuthority()).contains("_")) {
      throw new IllegalArgumentException(
          "the host name in '"
              + server
              + "' has an underscore, which Java's HTTP client does not accept. Use another name;"
              + " in a Docker stack, the service's name without the stack's prefix, or a network alias");
    }
    if (!("http".equals(scheme) || "https".equals(scheme)) || server.getHost() == null) {
      throw new IllegalArgumentException(
          "a server URL must look like http://10.0.0.1:8080, not '" + server + "'");
    }
    if (server.getQuery() != null || server.getFragment() != null) {
      throw new IllegalArgumentException(
          "a server URL must not have a query or fragment: " + server);
    }
    servers.add(URI.create(server.toString().replaceAll("/+$", "")));
    if (servers.size() > Limits.SERVERS_MAX) {
      throw new IllegalArgumentException("more than " + Limits.SERVERS_MAX + " servers");
    }
    return this;
  }

  /** Sets the namespace for all operations. The default is {@value #NAMESPACE_DEFAULT}. */
  public MusterBuilder namespace(String newNamespace) {
    namespace = newNamespace;
    return this;
  }

  /**
   * Sets the name that identifies this client in rollouts, delivery reports and drains: 1 to
   * {@value Limits#CLIENT_NAME_LENGTH_MAX} visible ASCII characters other than a slash, unique
   * among running clients. The default is the hostname, the process id and a random suffix. A
   * stable name, such as the pod's, keeps the client in the same canary group across restarts.
   */
  public MusterBuilder clientName(String name) {
    clientName = ClientName.validate(name);
    return this;
  }

  /**
   * Adds a label, such as the client's zone or version. Rollouts select clients by their labels.
   *
   * @param name ASCII letters, digits, {@code .}, {@code _}, {@code -} and {@code /}
   * @param value the same characters, plus {@code :} and {@code @}
   */
  public MusterBuilder label(String name, String value) {
    if (!LABEL_NAME.matcher(name).matches() || !LABEL_VALUE.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "a label must look like zone=eu-1a and use only letters, digits and . _ - / : @, not '"
              + name
              + "="
              + value
              + "'");
    }
    labels.put(name, value);
    return this;
  }

  /** Sets the bearer token that the client authenticates with. */
  public MusterBuilder token(String newToken) {
    return token(() -> newToken);
  }

  /**
   * Sets a supplier for a bearer token that is rotated.
   *
   * @param newToken called for each request, on any thread; it must return quickly
   */
  public MusterBuilder token(Supplier<String> newToken) {
    token = newToken == null ? null : () -> validateToken(newToken.get().strip());
    tokenFile = null;
    return this;
  }

  /**
   * Reads the bearer token from a file for each request, so that it can be rotated, as Kubernetes
   * does with a service account token. Requests fail with {@code invalid-token} while the file is
   * unreadable.
   */
  public MusterBuilder tokenFile(Path file) {
    token(() -> readToken(file));
    tokenFile = file;
    return this;
  }

  private static String readToken(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(TOKEN_BYTES_MAX + 1);
      if (content.length == 0 || content.length > TOKEN_BYTES_MAX) {
        throw new IOException("it must have 1 to " + TOKEN_BYTES_MAX + " bytes");
      }
      return new String(content, StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new MusterException(
          MusterException.INVALID_TOKEN, "cannot read the token file " + file + ": " + e);
    }
  }

  /**
   * Trusts the CA certificates in a PEM file instead of the JVM's trust store. The client reloads
   * the file when it changes.
   */
  public MusterBuilder caCertificates(Path pemFile) {
    tls = new TlsFiles(pemFile, tls.certificate(), tls.key());
    return this;
  }

  /**
   * Authenticates with a client certificate. The client reloads the files when they change.
   *
   * @param certificate a PEM file with the certificate, followed by any intermediate certificates
   * @param key a PEM file with the unencrypted private key, in PKCS #8, PKCS #1 or SEC 1 format
   */
  public MusterBuilder clientCertificate(Path certificate, Path key) {
    tls = new TlsFiles(tls.ca(), Objects.requireNonNull(certificate), Objects.requireNonNull(key));
    return this;
  }

  /**
   * Enables a disk cache of last known values, which the client uses during outages, including
   * after a restart. Without it, only watched values survive an outage, in memory.
   *
   * <p>The directory is created if needed, accessible only to its owner. Use it for one cluster
   * only, because the cached revisions become the minimum for later reads.
   */
  public MusterBuilder cacheDirectory(Path directory) {
    cacheDirectory = directory;
    return this;
  }

  /**
   * Sets a file with at least 16 random bytes, from which the key for the secrets in the disk cache
   * is derived. By default it is derived from the token, or else from the client certificate's key.
   * Set this if the cache outlives both its credential and its pod or the uptime of its host.
   */
  public MusterBuilder cacheKeyFile(Path file) {
    cacheKeyFile = file;
    return this;
  }

  /**
   * Sets the executor that runs listeners. The client never shuts it down. The default is a pool of
   * {@link Limits#LISTENER_THREADS} daemon threads.
   */
  public MusterBuilder listenerExecutor(Executor executor) {
    listenerExecutor = executor;
    return this;
  }

  /**
   * Sets how long the client waits for a connection before it tries the next server: by default 1
   * s. An HTTPS attempt continues meanwhile, and the first connection is used.
   */
  public MusterBuilder connectTimeout(Duration timeout) {
    connectTimeoutMillis = millis("connectTimeout", timeout);
    return this;
  }

  /** Sets the timeout of one request to one server. A long poll's wait is added to it. */
  public MusterBuilder requestTimeout(Duration timeout) {
    requestTimeoutMillis = millis("requestTimeout", timeout);
    return this;
  }

  /** Sets the timeout of one method call, including retries. */
  public MusterBuilder operationTimeout(Duration timeout) {
    operationTimeoutMillis = millis("operationTimeout", timeout);
    return this;
  }

  /** Sets how long closing waits for acknowledgements. */
  public MusterBuilder closeTimeout(Duration timeout) {
    closeTimeoutMillis = millis("closeTimeout", timeout);
    return this;
  }

  /**
   * Sets how long a server may hold a long poll: 1 to {@link Limits#POLL_WAIT_SECONDS_MAX} seconds.
   * Changes always arrive immediately. This bounds how long a dead connection goes unnoticed.
   */
  public MusterBuilder pollWait(Duration wait) {
    if (wait.toSeconds() < 1 || wait.toSeconds() > Limits.POLL_WAIT_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "pollWait must be 1 to " + Limits.POLL_WAIT_SECONDS_MAX + " seconds, not " + wait);
    }
    pollWaitSeconds = (int) wait.toSeconds();
    return this;
  }

  private static long millis(String name, Duration timeout) {
    if (timeout.toMillis() < 1 || timeout.toMillis() > Limits.TIMEOUT_MILLIS_MAX) {
      throw new IllegalArgumentException(
          name + " must be 1 to " + Limits.TIMEOUT_MILLIS_MAX + " milliseconds, not " + timeout);
    }
    return timeout.toMillis();
  }

  /** Disables delivery reports, for tests that script every request and timer. */
  MusterBuilder withoutDeliveryReports() {
    reportsConfig = false;
    return this;
  }

  /** Replaces the timer and the random generator, for tests. */
  MusterBuilder with(Timer newTimer, RandomGenerator newRandom) {
    timer = newTimer;
    random = newRandom;
    return this;
  }

  /**
   * Creates the client. Sends no request, so it succeeds even if the servers are down.
   *
   * @throws UncheckedIOException if the cache directory cannot be created or read
   * @throws IllegalArgumentException if a TLS file or the cache's key file is unreadable or
   *     invalid, or a server's URL is not HTTPS although TLS files are set
   */
  public Muster build() {
    for (URI server : servers) {
      if (!tls.isEmpty() && !server.getScheme().equals("https")) {
        throw new IllegalArgumentException(
            "a CA or client certificate requires https:// URLs, not " + server);
      }
    }
    return build(labels());
  }

  /**
   * Creates the client of the {@code muster} command. This is not a supported API.
   *
   * @param allLabels replaces the labels, and is left to the servers to validate
   * @param prefersLocal whether its feeds always read without a quorum
   * @param tokenSource the file that the token's supplier reads, if any
   */
  public Agent buildAgent(String allLabels, boolean prefersLocal, @Nullable Path tokenSource) {
    tokenFile = tokenSource;
    return new DefaultAgent(build(allLabels), prefersLocal);
  }

  private Muster build(String allLabels) {
    if (servers.isEmpty()) {
      throw new IllegalArgumentException(
          "at least one server is required, for example http://10.0.0.1:8080");
    }
    ApiPaths.namespace(namespace);
    SystemTimer ownTimer = timer == null ? new SystemTimer() : null;
    Timer usedTimer = ownTimer == null ? timer : ownTimer;
    if (usedTimer == null) {
      throw new AssertionError("no timer was configured or created");
    }
    DiskCache cache = null;
    if (cacheDirectory != null) {
      try {
        Path credentialFile = cacheKeyFile != null ? null : token == null ? tls.key() : tokenFile;
        cache =
            new DiskCache(
                cacheDirectory, CacheCredential.of(cacheKeyFile, token, tls), credentialFile);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot use the cache directory " + cacheDirectory, e);
      }
    }
    List<URI> addresses = new ArrayList<>(servers);
    Executor io = Threads.pool("muster-client-io", Limits.IO_THREADS);
    String usedName = clientName == null ? ClientName.unique() : clientName;
    HttpTransport http =
        new HttpTransport(io, usedTimer, connectTimeoutMillis, usedName, allLabels, token, tls);
    addresses.forEach(http::prepare);
    if (cache != null) {
      cache.followCredential(usedTimer, io);
    }
    CallExecutor calls =
        new CallExecutor(
            http,
            new Connections(addresses, usedTimer, random, connectTimeoutMillis),
            usedTimer,
            random,
            requestTimeoutMillis);
    RequestReports requests = new RequestReports(namespace, usedName, usedTimer);
    http.setInterceptor(requests);
    Executor listeners =
        listenerExecutor == null
            ? Threads.pool("muster-client-listener", Limits.LISTENER_THREADS)
            : listenerExecutor;
    return new Muster(
        new Muster.ClientContext(
            namespace,
            calls,
            new Polls(calls, usedTimer),
            requests,
            cache,
            usedTimer,
            ownTimer,
            random,
            io,
            listeners,
            usedName,
            allLabels,
            reportsConfig,
            operationTimeoutMillis,
            closeTimeoutMillis,
            pollWaitSeconds));
  }

  /** Validates a token here, because the JDK client would include it in its error message. */
  private static String validateToken(String token) {
    if (!token.chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw new MusterException(
          MusterException.INVALID_TOKEN,
          "the token must contain only visible ASCII characters; check for a line"
              + " break or a space");
    }
    return token;
  }
}

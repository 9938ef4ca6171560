package dev.muster.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Settings of a client; the defaults are those of {@link Limits}. Used by one thread. */
public final class MusterBuilder {
  /** The namespace where none is named. */
  public static final String NAMESPACE_DEFAULT = "default";

  private static final Pattern LABEL_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,62}");
  private static final Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9._/:@-]{0,128}");

  private final Set<URI> servers = new LinkedHashSet<>();
  private String namespace = NAMESPACE_DEFAULT;
  private @Nullable Path cacheDirectory;
  private @Nullable Executor listenerExecutor;
  private @Nullable String clientName;
  private final SortedMap<String, String> labels = new TreeMap<>();
  private @Nullable Supplier<String> token;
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
   * Adds a server: {@code http://10.0.0.1:8080}, without a path, or with the one under which a
   * proxy has Muster.
   */
  public MusterBuilder server(URI server) {
    String scheme = server.getScheme();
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

  /** The namespace of all items and services of this client; {@value #NAMESPACE_DEFAULT}. */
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
    clientName = ClientName.checked(name);
    return this;
  }

  /**
   * Says something of this client, such as its zone or its version: operators give some clients a
   * new configuration first, and pick them by it.
   *
   * @param name letters, digits, {@code .}, {@code _}, {@code -} and {@code /} of ASCII
   * @param value the same, and {@code :} and {@code @}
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

  /** The token that servers let this client in by. */
  public MusterBuilder token(String newToken) {
    return token(() -> newToken);
  }

  /**
   * As {@link #token(String)}, for one that is replaced from time to time.
   *
   * @param newToken asked at each request, on any thread; shall not take long
   */
  public MusterBuilder token(Supplier<String> newToken) {
    token = newToken;
    return this;
  }

  /**
   * Where the last known contents are kept for times when no server answers, also for the next
   * start of this program. It is made where it does not exist, readable by its owner only, and
   * belongs to one cluster: what this cluster told is the least that will be read. Without it,
   * contents outlast an outage in memory only, as far as they are listened to.
   */
  public MusterBuilder cacheDirectory(Path directory) {
    cacheDirectory = directory;
    return this;
  }

  /**
   * Runs the listeners; by default {@link Limits#LISTENER_THREADS} daemon threads do. It is not
   * shut down by the client.
   */
  public MusterBuilder listenerExecutor(Executor executor) {
    listenerExecutor = executor;
    return this;
  }

  /** To connect to one server. */
  public MusterBuilder connectTimeout(Duration timeout) {
    connectTimeoutMillis = millis("connectTimeout", timeout);
    return this;
  }

  /** One request to one server; for long polls, on top of their wait. */
  public MusterBuilder requestTimeout(Duration timeout) {
    requestTimeoutMillis = millis("requestTimeout", timeout);
    return this;
  }

  /** One call of a method, with all of its retries. */
  public MusterBuilder operationTimeout(Duration timeout) {
    operationTimeoutMillis = millis("operationTimeout", timeout);
    return this;
  }

  /** How long closing may take. */
  public MusterBuilder closeTimeout(Duration timeout) {
    closeTimeoutMillis = millis("closeTimeout", timeout);
    return this;
  }

  /**
   * How long a server may wait with the answer to a long poll: 1 to {@link
   * Limits#POLL_WAIT_SECONDS_MAX} seconds. Changes are told at once; this bounds how long a
   * connection that died silently goes unnoticed.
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

  /** For tests that script every request and timer. */
  MusterBuilder withoutReports() {
    reportsConfig = false;
    return this;
  }

  /** For tests: the client's time and its dice. */
  MusterBuilder with(Timer newTimer, RandomGenerator newRandom) {
    timer = newTimer;
    random = newRandom;
    return this;
  }

  /**
   * Makes the client. Nothing is asked of any server yet, so this works while none is there.
   *
   * @throws UncheckedIOException if the cache directory cannot be made or read
   */
  public Muster build() {
    if (servers.isEmpty()) {
      throw new IllegalArgumentException(
          "at least one server is required, for example http://10.0.0.1:8080");
    }
    Paths.namespace(namespace);
    SystemTimer ownTimer = timer == null ? new SystemTimer() : null;
    Timer usedTimer = ownTimer == null ? timer : ownTimer;
    if (usedTimer == null) {
      throw new AssertionError("one of both is there");
    }
    DiskCache cache = null;
    if (cacheDirectory != null) {
      try {
        cache = new DiskCache(cacheDirectory);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot use the cache directory " + cacheDirectory, e);
      }
    }
    List<URI> addresses = new ArrayList<>(servers);
    Executor io = Threads.pool("muster-client-io", Limits.IO_THREADS);
    String usedName = clientName == null ? ClientName.unique() : clientName;
    Http http = new Http(io, usedTimer, connectTimeoutMillis, usedName, labels(), token);
    Calls calls =
        new Calls(
            http,
            new Servers(addresses, usedTimer, random),
            usedTimer,
            random,
            requestTimeoutMillis);
    Executor listeners =
        listenerExecutor == null
            ? Threads.pool("muster-client-listener", Limits.LISTENER_THREADS)
            : listenerExecutor;
    return new Muster(
        new Muster.Parts(
            namespace,
            calls,
            cache,
            usedTimer,
            ownTimer,
            random,
            io,
            listeners,
            usedName,
            labels(),
            reportsConfig,
            operationTimeoutMillis,
            closeTimeoutMillis,
            pollWaitSeconds));
  }
}

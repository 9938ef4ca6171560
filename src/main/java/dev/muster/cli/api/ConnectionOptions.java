package dev.muster.cli.api;

import dev.muster.client.MusterBuilder;
import dev.muster.client.internal.Log;
import dev.muster.client.internal.agent.Agent;
import dev.muster.file.TextFiles;
import dev.muster.format.edit.EnvText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that select a cluster and a namespace. */
public final class ConnectionOptions {
  @Option(
      names = "--context",
      scope = ScopeType.INHERIT,
      paramLabel = "CONTEXT",
      description = "A saved cluster. Default: MUSTER_CONTEXT, or the current one in a terminal.")
  @Nullable String contextName;

  @Option(
      names = "--url",
      scope = ScopeType.INHERIT,
      paramLabel = "URLS",
      description = "Comma-separated servers. Default: MUSTER_URL or http://127.0.0.1:8080.")
  public @Nullable String urls;

  @Option(
      names = {"-n", "--namespace"},
      scope = ScopeType.INHERIT,
      paramLabel = "NAMESPACE",
      description = "Default: MUSTER_NAMESPACE, the context's, or 'default'.")
  public @Nullable String namespace;

  @Option(
      names = "--token-file",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "File with an API token. Default: the token in MUSTER_TOKEN.")
  public @Nullable Path tokenFile;

  @Option(
      names = "--ca-file",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "PEM certificates to trust. Default: MUSTER_CA_FILE.")
  public @Nullable String caFile;

  @Option(
      names = "--local",
      scope = ScopeType.INHERIT,
      description = "Read without a quorum. The result may miss acknowledged writes.")
  boolean local;

  /** Whether a person runs the command. Otherwise it must name its cluster. */
  public boolean followsCurrentContext;

  private final Map<String, String> environment;
  private final RequestTrail trail = new RequestTrail();
  private boolean hasChosenContext;
  private @Nullable ClusterContext context;

  public ConnectionOptions(Map<String, String> environment) {
    this.environment = environment;
  }

  public ApiClient open() throws IOException {
    token(); // Fails now if the file is unreadable.
    ApiClient api = new ApiClient(servers(), this::currentToken, caFile(), local);
    api.trail = trail;
    return api;
  }

  /**
   * Opens the Java client, for a command that acts for a program.
   *
   * @param builder has the settings that only this command needs
   * @param log gets the client's messages
   */
  public Agent openAgent(MusterBuilder builder, List<String> labels, Consumer<String> log)
      throws IOException {
    Log.redirect(log);
    builder
        .namespace(namespace())
        .connectTimeout(ApiClient.CONNECT_TIMEOUT)
        .requestTimeout(Duration.ofSeconds(10));
    servers().forEach(builder::server);
    Optional.ofNullable(caFile()).ifPresent(builder::caCertificates);
    if (token().isPresent()) {
      builder.token(() -> Objects.toString(currentToken(), ""));
    }
    return builder.buildAgent(String.join(",", labels), local, tokenFile);
  }

  /** Returns what the opened clients have sent. */
  public RequestTrail trail() {
    return trail;
  }

  /** Returns the name of the context from which the command has taken settings, if any. */
  public synchronized Optional<String> usedContext() {
    return Optional.ofNullable(context).map(ClusterContext::name);
  }

  /** Returns the options with which another command in the same shell reaches this cluster. */
  public List<String> asOptions() {
    return Stream.of(
            usedContext().map(name -> "--context=" + name),
            Optional.ofNullable(urls).map(given -> "--url=" + given),
            Optional.ofNullable(tokenFile).map(given -> "--token-file=" + given),
            Optional.ofNullable(caFile).map(given -> "--ca-file=" + given))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Chooses the context only once, so that a running command never changes its cluster. */
  private synchronized Optional<ClusterContext> context() {
    if (!hasChosenContext) {
      try {
        context = ContextChoice.of(this).orElse(null);
      } catch (IOException e) {
        throw CliException.of(e);
      }
      hasChosenContext = true;
    }
    return Optional.ofNullable(context);
  }

  private @Nullable String currentToken() {
    try {
      return token().orElse(null);
    } catch (IOException e) {
      throw CliException.of(e);
    }
  }

  public List<URI> servers() {
    return parseServers(
        context()
            .map(ClusterContext::url)
            .or(() -> setting(urls, "MUSTER_URL"))
            .orElse("http://127.0.0.1:8080"));
  }

  /** Parses comma-separated URLs. */
  public static List<URI> parseServers(String urls) {
    return Stream.of(urls.split(",", -1)).map(ConnectionOptions::server).toList();
  }

  /** Reads the token. A context never gets the variable's, which may be another cluster's. */
  public Optional<String> token() throws IOException {
    Optional<ClusterContext> chosen = context();
    Path file = tokenFile != null ? tokenFile : chosen.map(ClusterContext::tokenFile).orElse(null);
    if (file != null) {
      return Optional.of(TextFiles.read(file).strip());
    }
    return chosen.isPresent() ? Optional.empty() : setting(null, "MUSTER_TOKEN").map(String::strip);
  }

  public @Nullable Path caFile() {
    Optional<ClusterContext> chosen = context();
    return caFile == null && chosen.isPresent()
        ? chosen.get().caFile()
        : setting(caFile, "MUSTER_CA_FILE").map(Path::of).orElse(null);
  }

  public String namespace() {
    return setting(namespace, "MUSTER_NAMESPACE")
        .or(() -> context().map(ClusterContext::namespace))
        .orElse("default");
  }

  /** Starts a request for something in the selected namespace. */
  public ApiRequest request(String method, String... segments) {
    return new ApiRequest(method, "namespaces", namespace()).appendPath(segments);
  }

  /** Starts a request for an item, whose name may have folders. */
  public ApiRequest itemRequest(String method, String collection, String item) {
    return request(method, collection).appendPath(item.split("/", -1));
  }

  /** Returns an environment variable, even if it is empty. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name));
  }

  /**
   * Looks up a referenced key in the environment, as written and then in upper case. Muster's own
   * variables are left out, because they hold credentials.
   */
  public Optional<String> referencedVariable(String key) {
    String name = EnvText.variable(key);
    return name.startsWith("MUSTER_") ? Optional.empty() : variable(key).or(() -> variable(name));
  }

  public Optional<String> setting(@Nullable String option, String variable) {
    return option != null
        ? Optional.of(option)
        : variable(variable).filter(value -> !value.isEmpty());
  }

  private static URI server(String url) {
    if (!url.strip().matches("https?://[^\\s?#]+")) {
      throw new CliException("'" + url + "' is not a server URL such as http://127.0.0.1:8080.");
    }
    return URI.create(url.strip());
  }
}

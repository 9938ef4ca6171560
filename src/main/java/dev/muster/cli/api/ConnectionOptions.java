package dev.muster.cli.api;

import dev.muster.file.TextFiles;
import dev.muster.format.edit.EnvText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that select a cluster and a namespace. */
public final class ConnectionOptions {
  @Option(
      names = "--url",
      scope = ScopeType.INHERIT,
      paramLabel = "URLS",
      description = "Comma-separated servers. Default: MUSTER_URL or http://127.0.0.1:8080.")
  @Nullable String urls;

  @Option(
      names = {"-n", "--namespace"},
      scope = ScopeType.INHERIT,
      paramLabel = "NAME",
      description = "Default: MUSTER_NAMESPACE or 'default'.")
  @Nullable String namespace;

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
  @Nullable String caFile;

  @Option(
      names = "--local",
      scope = ScopeType.INHERIT,
      description = "Read without a quorum. The result may miss acknowledged writes.")
  boolean local;

  private final Map<String, String> environment;

  public ConnectionOptions(Map<String, String> environment) {
    this.environment = environment;
  }

  public ApiClient open() throws IOException {
    token(); // Fails now if the file is unreadable.
    return new ApiClient(servers(), this::currentToken, caFile(), local);
  }

  private @Nullable String currentToken() {
    try {
      return token().orElse(null);
    } catch (IOException e) {
      throw CliException.of(e);
    }
  }

  public List<URI> servers() {
    return Stream.of(setting(urls, "MUSTER_URL").orElse("http://127.0.0.1:8080").split(",", -1))
        .map(ConnectionOptions::server)
        .toList();
  }

  public Optional<String> token() throws IOException {
    return setting(tokenFile == null ? null : TextFiles.read(tokenFile), "MUSTER_TOKEN")
        .map(String::strip);
  }

  public @Nullable Path caFile() {
    return setting(caFile, "MUSTER_CA_FILE").map(Path::of).orElse(null);
  }

  public String namespace() {
    return setting(namespace, "MUSTER_NAMESPACE").orElse("default");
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

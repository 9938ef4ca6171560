package dev.muster.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.file.TextFiles;
import dev.muster.format.Wildcards;
import dev.muster.migration.compare.ComparedServer;
import dev.muster.migration.compare.ComparisonPlan;
import dev.muster.migration.compare.ComparisonReport;
import dev.muster.migration.compare.MusterNamespace;
import dev.muster.migration.compare.ServerComparison;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code compare} has for every protocol. */
final class CompareOptions {
  @Option(
      names = "--with",
      required = true,
      paramLabel = "URL",
      description = "The old server, as its clients address it.")
  String url = "";

  @Option(
      names = "--with-credentials-file",
      paramLabel = "FILE",
      description =
          "File with the old server's USER:PASSWORD, token or Apollo APP:SECRET lines."
              + " Default: the text in MUSTER_WITH_CREDENTIALS.")
  @Nullable Path credentialsFile;

  @Option(
      names = "--with-ca-file",
      paramLabel = "FILE",
      description = "PEM certificates to trust for the old server.")
  @Nullable Path caFile;

  @Option(
      names = "--only",
      paramLabel = "PATTERN",
      description = "Compare only this application, key or service. * matches any text.")
  List<String> only = new ArrayList<>();

  @Option(names = "--exclude", paramLabel = "PATTERN", description = "Skip what matches.")
  List<String> excluded = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The time limit of each request. Default: 30.")
  int timeoutSeconds = 30;

  @Option(names = "--show-secrets", description = "Do not mask values.")
  boolean showSecrets;

  /** The option that gave the URL, for messages. */
  String urlOption = "--with";

  /** The path of a URL that has none. */
  String defaultPath = "";

  /** Returns the URLs of the old server's peers, without credentials. */
  List<URI> baseUrls() {
    return parseUrls().stream()
        .map(given ->
            URI.create(
                given.getScheme()
                    + "://"
                    + given.getRawAuthority().replaceFirst(".*@", "")
                    + (given.getRawPath().matches("/?") ? defaultPath : given.getRawPath())))
        .toList();
  }

  ComparedServer old() {
    return new ComparedServer(
        "The old server", baseUrls(), ApiClient.client(caFile), timeout(), _ -> Map.of());
  }

  /** Returns the old server's credentials from the file, the URL or the environment. */
  String credentials(ConnectionOptions connection) throws IOException {
    String inUrl = parseUrls().get(0).getRawUserInfo();
    String given =
        credentialsFile != null
            ? TextFiles.read(credentialsFile)
            : inUrl == null ? null : URLDecoder.decode(inUrl.replace("+", "%2B"), UTF_8);
    return connection.setting(given, "MUSTER_WITH_CREDENTIALS").orElse("").strip();
  }

  MusterNamespace muster(ConnectionOptions connection) throws IOException {
    Map<String, String> headers = new HashMap<>(Map.of("Muster-Client", "muster-compare"));
    connection.token().ifPresent(token -> headers.put("Authorization", "Bearer " + token));
    return new MusterNamespace(
        new ComparedServer(
            "Muster",
            connection.servers(),
            ApiClient.client(connection.caFile()),
            timeout(),
            _ -> headers),
        connection.namespace());
  }

  /** Plans a comparison of the two servers. */
  interface Planner {
    ComparisonPlan plan(ComparedServer old, String credentials, MusterNamespace muster);
  }

  ComparisonReport compare(ConnectionOptions connection, Terminal terminal, Planner planner)
      throws IOException {
    return ServerComparison.run(
        planner.plan(old(), credentials(connection), muster(connection)),
        exclusions(),
        showSecrets,
        (done, total) -> terminal.progress("Comparing", done, total));
  }

  private Predicate<String> exclusions() {
    return only.isEmpty() ? anyOf(excluded) : anyOf(excluded).or(anyOf(only).negate());
  }

  private static Predicate<String> anyOf(List<String> patterns) {
    return name -> patterns.stream().anyMatch(pattern -> Wildcards.matches(pattern, name));
  }

  private Duration timeout() {
    if (timeoutSeconds < 1) {
      throw new CliException("--timeout must be at least 1.");
    }
    return Duration.ofSeconds(timeoutSeconds);
  }

  private List<URI> parseUrls() {
    return Stream.of(url.split(", ?(?=https?://)")).map(this::parseUrl).toList();
  }

  /** Parses a URL. An error does not quote it, because it may have a password. */
  private URI parseUrl(String text) {
    var invalid =
        new CliException(
            urlOption
                + " must be a URL such as http://127.0.0.1:8888, without a query, or a comma-separated list of them."
                + " Percent-encode any credentials in it.");
    try {
      URI parsed = new URI(text);
      if (!text.matches("https?://[^?#]+")
          || parsed.getHost() == null
          || parsed.getRawPath().matches(".*[@,].*")) {
        throw invalid;
      }
      return parsed;
    } catch (URISyntaxException e) {
      throw invalid;
    }
  }
}

package dev.muster.cli.reader;

import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.format.edit.EnvText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code muster sync} and {@code muster run} read for a program. */
public final class ReaderOptions {
  @Option(
      names = "--profile",
      paramLabel = "PROFILES",
      description = "Comma-separated profiles of the application.")
  public @Nullable String profile;

  @Option(
      names = "--env-prefix",
      paramLabel = "PREFIX",
      description = "The start of each environment variable's name, such as APP_.")
  public String envPrefix = "";

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "A label for variants and rollouts. Can be repeated.")
  public List<String> labels = new ArrayList<>();

  public String validEnvPrefix() {
    return EnvText.requirePrefix(envPrefix, rule -> new CliException("--env-prefix " + rule + "."));
  }

  /** Adds the headers by which rollouts select a client. */
  public ApiRequest identify(ApiRequest request, String client) {
    return request.header("Muster-Client", client).header("Muster-Labels", joinedLabels());
  }

  /** Starts a request for an application's effective configuration. */
  public ApiRequest effective(ConnectionOptions connection, String app, String client) {
    return identify(connection.request("GET", "effective", app), client)
        .param("profile", profile)
        .param("labels", joinedLabels());
  }

  private @Nullable String joinedLabels() {
    return labels.isEmpty() ? null : String.join(",", labels);
  }
}

package dev.muster.cli.reader;

import dev.muster.cli.api.CliException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.format.edit.EnvText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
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

  /**
   * Follows an application's effective configuration.
   *
   * @param resolves whether the server resolves references, and so fails a canary with a cycle
   */
  public Agent.Configuration effective(
      Agent agent, String app, List<String> envFiles, boolean resolves) {
    return agent.effective(
        app,
        Map.of(
            "profile", Objects.toString(profile, ""),
            "envFiles", String.join(",", envFiles),
            "resolve", Boolean.toString(resolves)));
  }

  List<String> profiles() {
    return profile == null
        ? List.of()
        : Stream.of(profile.split(",", -1)).map(String::strip).toList();
  }
}

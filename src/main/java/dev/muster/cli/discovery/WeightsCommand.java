package dev.muster.cli.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "weights", description = "Show or replace a service's weight rules.")
public final class WeightsCommand implements Callable<Integer> {
  private static final Pattern RULE = Pattern.compile("(\\d{1,9})(?::(.+))?");

  @Parameters(index = "0", paramLabel = "SERVICE")
  String service = "";

  @Parameters(
      index = "1..*",
      paramLabel = "WEIGHT[:SELECTOR]",
      description =
          "As in 10:version=2.1, or 90 for all instances. The first matching rule applies.")
  List<String> rules = new ArrayList<>();

  @Option(
      names = "--clear",
      description = "Delete the rules, so that the instances' own weights apply.")
  boolean clear;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public WeightsCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (clear && !rules.isEmpty()) {
      throw new CliException("--clear cannot be combined with rules.");
    }
    ApiRequest request =
        clear || !rules.isEmpty()
            ? connection
                .request("PUT", "services", service, "weights")
                .json(Map.of("weights", rules.stream().map(WeightsCommand::parse).toList()))
            : connection.request("GET", "services", service);
    JsonNode settings = connection.open().json(request);
    JsonNode weights = settings.path("weights");
    terminal.result(
        settings,
        weights.isEmpty()
            ? service + " has no weight rules."
            : Terminal.table(weights, "weight", "where"));
    return 0;
  }

  private static Map<String, Object> parse(String rule) {
    Matcher parts = RULE.matcher(rule);
    if (!parts.matches()) {
      throw new CliException(
          "'" + rule + "' is no weight rule. Write it as 10:version=2.1, or 90.");
    }
    return Map.of(
        "weight",
        Integer.valueOf(parts.group(1)),
        "where",
        Objects.requireNonNullElse(parts.group(2), ""));
  }
}

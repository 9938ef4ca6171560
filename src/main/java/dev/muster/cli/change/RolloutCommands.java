package dev.muster.cli.change;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.config.CharsetOption;
import dev.muster.cli.config.ConfigCommands;
import dev.muster.cli.output.SecretMask;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AllowOption;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.CheckOptions;
import dev.muster.cli.plan.LossNotice;
import dev.muster.cli.wait.ProgressText;
import dev.muster.cli.wait.WaitOptions;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "rollout",
    description = "Give new content to some processes first, as a canary.",
    footer = "%nA command on an item of a change request acts on all of the request's items.")
public record RolloutCommands(ConnectionOptions connection, Terminal terminal) {
  /** The clients that get the canary, and when the rollout halts. */
  static final class Targeting {
    @Option(names = "--steps", description = "Percentages and delays, as in 5:10m,25:1h,100.")
    @Nullable String steps;

    @Option(names = "--percent", description = "The percentage of clients.")
    @Nullable String percent;

    @Option(names = "--where", description = "A selector of client labels, as in zone=a.")
    @Nullable String where;

    @Option(names = "--clients", description = "Comma-separated names of processes.")
    @Nullable String clients;

    @Option(names = "--addresses", description = "Comma-separated addresses or ranges.")
    @Nullable String addresses;

    @Option(names = "--count", description = "Pick this many of the watching clients.")
    @Nullable Integer count;

    @Mixin CheckOptions checks = new CheckOptions();

    ApiRequest applyTo(ApiRequest request) {
      return checks
          .applyTo(request)
          .param("steps", steps)
          .param("percent", percent)
          .param("where", where)
          .param("clients", clients)
          .param("addresses", addresses)
          .param("count", count);
    }
  }

  @Command(description = "List the rollouts in progress.")
  void list() throws IOException {
    var all =
        connection.open().listVisible("rollouts", () -> connection.request("GET", "rollouts"));
    terminal.list(all, "name", "request", "state", "percent", "nextAt", "why");
  }

  @Command(description = "Show a rollout's progress. Exits with 3 if it is halted.")
  int status(@Parameters(paramLabel = "ITEM") String item, @Mixin SecretMask mask)
      throws IOException {
    var response = connection.open().send(connection.itemRequest("GET", "rollouts", item));
    JsonNode status = ApiClient.json(response);
    if (mask.appliesTo(response)) {
      SecretMask.maskRollout(status);
    }
    ObjectNode rollout = status.path("rollout").deepCopy();
    rollout.set("clients", status.get("targets"));
    terminal.result(
        status,
        Terminal.details(
                rollout,
                "name",
                "request",
                "state",
                "why",
                "percent",
                "steps",
                "nextAt",
                "where",
                "clients",
                "addresses",
                "service",
                "untried",
                "bake",
                "retest",
                "requests")
            + "\n"
            + Terminal.details(status, "received", "applied", "needsRestart", "failed", "revision")
            + ProgressText.use(status).stream().map("\n"::concat).collect(Collectors.joining()));
    return rollout.path("state").asText().equals("halted") ? ExitCodes.CHECK_FAILED : 0;
  }

  @Command(
      description =
          "Start a rollout of a file as an item's new content. Without targets, the namespace's default applies.")
  int start(
      @Parameters(paramLabel = "ITEM") String item,
      @Parameters(paramLabel = "FILE", description = "The content, or - for standard input.")
          String file,
      @Mixin CharsetOption charset,
      @Mixin Targeting targeting,
      @Mixin AllowOption allow,
      @Mixin WaitOptions wait,
      @Mixin AttributionOptions attribution)
      throws IOException {
    byte[] content = ConfigCommands.bytes(file);
    if (!allow.isSet()) {
      LossNotice.show(
          connection,
          terminal,
          charset.applyTo(
              ApiClient.JSON.createObjectNode().put("item", item).put("contentBase64", content)));
    }
    ApiRequest request = allow.applyTo(targeting.applyTo(request("PUT", item, attribution)));
    JsonNode started =
        connection.open().json(charset.applyTo(request).body(BodyPublishers.ofByteArray(content)));
    terminal.result(started, "Started the rollout of " + item + ".");
    if (started.path("result").asText().equals("replaced") && !terminal.json) {
      terminal.note(
          "It replaces an unfinished rollout of this item, and starts from the beginning.");
    }
    return wait.forRollout(connection, terminal, item);
  }

  @Command(description = "Change which clients get the canary.")
  void update(
      @Parameters(paramLabel = "ITEM") String item,
      @Mixin Targeting targeting,
      @Mixin AttributionOptions attribution)
      throws IOException {
    send(targeting.applyTo(request("POST", item, attribution)), "Updated", item);
  }

  @Command(description = "Take no further steps. The canaries keep the new content.")
  void pause(@Parameters(paramLabel = "ITEM") String item, @Mixin AttributionOptions attribution)
      throws IOException {
    send(request("POST", item, attribution).param("state", "paused"), "Paused", item);
  }

  @Command(description = "Return all clients to the published content until you resume.")
  void halt(@Parameters(paramLabel = "ITEM") String item, @Mixin AttributionOptions attribution)
      throws IOException {
    send(request("POST", item, attribution).param("state", "halted"), "Halted", item);
  }

  @Command(description = "Continue a paused or halted rollout.")
  int resume(
      @Parameters(paramLabel = "ITEM") String item,
      @Option(
              names = "--requests",
              paramLabel = "judge|ignore",
              description = CheckOptions.REQUESTS)
          @Nullable String requests,
      @Mixin WaitOptions wait,
      @Mixin AttributionOptions attribution)
      throws IOException {
    send(
        request("POST", item, attribution).param("state", "running").param("requests", requests),
        "Resumed",
        item);
    return wait.forRollout(connection, terminal, item);
  }

  @Command(aliases = "promote", description = "Publish the canary to all clients now.")
  void publish(
      @Parameters(paramLabel = "ITEM") String item,
      @Option(names = "--if-revision", description = "Require the revision that 'status' printed.")
          @Nullable Long revision,
      @Mixin AllowOption allow,
      @Mixin AttributionOptions attribution)
      throws IOException {
    send(
        allow.applyTo(request("POST", item, attribution)).param("promote", true).ifMatch(revision),
        "Published",
        item);
  }

  @Command(description = "Discard the canary.")
  void abort(@Parameters(paramLabel = "ITEM") String item) throws IOException {
    send(connection.itemRequest("DELETE", "rollouts", item), "Aborted", item);
  }

  @Command(
      name = "end-bake",
      description = "End the bake time of a published change, and keep the change.")
  void endBake(
      @Parameters(paramLabel = "REVISION", description = "As listed by 'changes'.") long revision,
      @Mixin AttributionOptions attribution)
      throws IOException {
    ApiRequest request = connection.request("DELETE", "changes", Long.toString(revision), "bake");
    terminal.result(
        connection.open().json(attribution.applyTo(request)),
        "Ended the bake time of revision " + revision + ".");
  }

  private ApiRequest request(String method, String item, AttributionOptions attribution) {
    return attribution.applyTo(connection.itemRequest(method, "rollouts", item));
  }

  private void send(ApiRequest request, String verb, String item) throws IOException {
    terminal.result(connection.open().json(request), verb + " the rollout of " + item + ".");
  }
}

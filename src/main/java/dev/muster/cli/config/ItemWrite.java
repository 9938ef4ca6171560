package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AllowOption;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.LossNotice;
import dev.muster.cli.plan.PlanOptions;
import dev.muster.cli.plan.PlanText;
import dev.muster.cli.wait.WaitOptions;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Writes or deletes one item: directly, through a required canary, or as a change request.
 *
 * @param onAccepted runs once the server has accepted the change, before any wait
 */
record ItemWrite(
    ConnectionOptions connection, Terminal terminal, Options options, Runnable onAccepted) {
  ItemWrite(ConnectionOptions connection, Terminal terminal, Options options) {
    this(connection, terminal, options, () -> {});
  }

  static final class Options {
    @Option(names = "--review", description = PlanOptions.REVIEW)
    boolean review;

    @Option(
        names = "--steps",
        paramLabel = "none",
        description = "Publish at once, even if the namespace requires a canary.")
    @Nullable String steps;

    @Option(
        names = "--bake",
        paramLabel = "0s",
        description = "Decline the namespace's bake time. Without --review, also its canary.")
    @Nullable String bake;

    @Mixin AllowOption allow = new AllowOption();

    @Mixin WaitOptions wait = new WaitOptions();

    @Mixin AttributionOptions attribution = new AttributionOptions();

    /** Returns these options for a change of several items. */
    PlanOptions toPlan(boolean dryRun) {
      return PlanOptions.of(dryRun, review, steps, bake, allow, wait);
    }
  }

  /**
   * Publishes an item's whole content, and returns the exit code.
   *
   * @param secret whether to make the item a secret. A secret stays one in any case
   * @param revision the revision that the item must have
   */
  int put(
      String item,
      byte[] content,
      @Nullable String type,
      CharsetOption charset,
      boolean secret,
      @Nullable Long revision)
      throws IOException {
    ApiRequest direct =
        connection
            .itemRequest("PUT", "configs", item)
            .param("secret", secret ? true : null)
            .header("Content-Type", type)
            .ifMatch(revision)
            .body(BodyPublishers.ofByteArray(content));
    ObjectNode change =
        ApiClient.JSON
            .createObjectNode()
            .put("item", item)
            .put("contentBase64", content)
            .put("contentType", type)
            .put("secret", secret ? true : null)
            .put("base", revision);
    return run(charset.applyTo(direct), charset.applyTo(change));
  }

  /**
   * Makes the change and returns the exit code.
   *
   * @param direct the request that publishes it at once
   * @param change the same change as an entry of a change request
   */
  int run(ApiRequest direct, ObjectNode change) throws IOException {
    if (options.steps != null) {
      if (!options.steps.equals("none")) {
        throw new CliException(
            "--steps must be 'none' here. For other steps, use 'muster rollout start'.");
      }
      change.putObject("rollout").put("steps", options.steps);
    }
    if (options.review) {
      return propose(change);
    }
    if (options.bake == null && !options.allow.isSet()) { // A kill switch must not wait.
      LossNotice.show(connection, terminal, change);
    }
    JsonNode written;
    try {
      written =
          PlanOptions.sendReviewable(
              connection.open(), withOptions(direct).param("steps", options.steps));
    } catch (CliException failure) {
      if (failure.hasCode("canary-needed")) {
        return rollOut(change);
      }
      throw failure;
    }
    onAccepted.run();
    print(terminal, written);
    return options.wait.forRevision(connection, terminal, written.path("revision").asLong());
  }

  static void print(Terminal terminal, JsonNode written) {
    terminal.result(
        written,
        "%s %s (revision %s)"
            .formatted(
                written.path("name").asText(),
                written.path("result").asText(),
                written.path("revision")));
  }

  private int rollOut(ObjectNode change) throws IOException {
    long number = connection.open().json(proposal(change)).path("number").asLong();
    // The version keeps this from publishing what somebody else has edited into the request.
    ApiRequest start = request("POST", number).param("action", "publish").param("version", 1);
    try {
      terminal.result(
          connection.open().json(options.allow.applyTo(options.attribution.applyTo(start))),
          "The namespace requires a canary. Change request " + number + " is rolling out.");
    } catch (CliException failure) {
      terminal.note("The change is saved as change request " + number + ".");
      throw failure;
    }
    onAccepted.run();
    return options.wait.forRequest(connection, terminal, number);
  }

  private int propose(ObjectNode change) throws IOException {
    JsonNode opened = connection.open().json(proposal(change));
    onAccepted.run();
    long number = opened.path("number").asLong();
    terminal.result(opened, PlanText.opened(number));
    try {
      JsonNode plan = connection.open().json(request("GET", number));
      plan.path("warnings").forEach(warning -> terminal.warn(warning.asText()));
    } catch (CliException unreadable) {
      terminal.note("Its consequences were not checked: " + unreadable.getMessage());
    }
    return options.wait.forRequest(connection, terminal, number);
  }

  private ApiRequest proposal(ObjectNode change) {
    return withOptions(connection.request("POST", "change-requests"))
        .json(Map.of("changes", List.of(change)));
  }

  private ApiRequest request(String method, long number) {
    return connection.request(method, "change-requests", Long.toString(number));
  }

  private ApiRequest withOptions(ApiRequest request) {
    return options.allow.applyTo(options.attribution.applyTo(request)).param("bake", options.bake);
  }
}

package dev.muster.cli.change;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.HarmText;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AllowOption;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.ForceOption;
import dev.muster.cli.plan.PlanOptions;
import dev.muster.cli.plan.PlanText;
import dev.muster.cli.wait.ChangeWait;
import dev.muster.cli.wait.FollowUpOptions;
import dev.muster.cli.wait.ProgressText;
import dev.muster.cli.wait.WaitOptions;
import dev.muster.error.SuggestedCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "request",
    description = "Review, publish, wait for and roll back change requests.",
    footer = "%nOpen a change request with --review on apply, promote or config rollback.")
public record RequestCommands(ConnectionOptions connection, Terminal terminal) {
  private static final String VERSION =
      "The version that you reviewed, as printed by 'request show'.";

  @Command(description = "List open change requests, newest first.")
  void list(@Option(names = "--all", description = "Include closed requests.") boolean all)
      throws IOException {
    var requests =
        connection
            .open()
            .listVisible(
                "requests",
                "before",
                () ->
                    connection.request("GET", "change-requests").param("open", all ? null : true));
    terminal.list(
        requests, "number", "state", "outcome", "version", "author", "modified", "message");
  }

  @Command(
      description =
          "Show a request's diffs, approvals and comments, and what prevents its publication.")
  void show(@Parameters(paramLabel = "NUMBER") long number) throws IOException {
    JsonNode view = connection.open().json(request("GET", number));
    List<String> lines = new ArrayList<>();
    lines.add(
        Terminal.details(
            view.path("request"),
            "number",
            "state",
            "outcome",
            "version",
            "author",
            "message",
            "allowed",
            "bake",
            "at",
            "missed"));
    view.path("request")
        .path("approvals")
        .forEach(each -> lines.add("Approved by " + each.path("by").asText()));
    view.path("changes")
        .valueStream()
        .filter(change -> change.hasNonNull("rollout"))
        .findFirst()
        .ifPresent(change -> lines.add("canary: " + change.path("rollout")));
    if (view.at("/request/outcome").asText().equals("rolling-out")) {
      lines.add(ProgressText.of(connection.namespace(), progress(number)));
    }
    view.path("changes").forEach(change -> lines.add(describe(change)));
    lines.addAll(PlanText.applications(view));
    if (!view.path("comments").isEmpty()) {
      lines.add(Terminal.table(view.path("comments"), "at", "by", "action", "message"));
    }
    if (view.hasNonNull("why") && !view.path("blocked").asText().equals("harmful-change")) {
      lines.add(
          "Cannot be published yet: " + HarmText.withoutParameters(view.path("why").asText()));
    }
    if (view.hasNonNull("harms")) {
      lines.add(HarmText.ofRequest(view.path("harms")));
    }
    if (view.path("changes").valueStream().anyMatch(change -> change.path("moved").asBoolean())) {
      lines.add(
          "Outdated: run %s before approving. A rebase resets approvals."
              .formatted(SuggestedCommand.in(connection.namespace(), "request rebase " + number)));
    }
    terminal.result(view, String.join("\n", lines));
  }

  private static String describe(JsonNode change) {
    List<String> lines = new ArrayList<>();
    lines.add(
        (change.path("delete").asBoolean() ? "delete " : "publish ")
            + change.path("item").asText());
    if (change.path("moved").asBoolean()) {
      lines.add("  The item has changed since the request was made.");
    }
    for (JsonNode field : change.path("differs")) {
      String name = field.asText();
      lines.add(
          "  " + name + " becomes " + change.path(name.equals("type") ? "contentType" : name));
    }
    if (change.path("secret").asBoolean()) {
      lines.add("  The content is secret.");
    }
    lines.add(change.path("unified").asText(""));
    return String.join("\n", lines).stripTrailing();
  }

  @Command(description = "Approve a version of a request.")
  void approve(
      @Parameters(paramLabel = "NUMBER") long number,
      @Option(names = "--version", required = true, paramLabel = "N", description = VERSION)
          long version,
      @Mixin AttributionOptions attribution)
      throws IOException {
    send(action("approve", number, attribution).param("version", version), "Approved");
  }

  @Command(description = "Withdraw your approval.")
  void unapprove(
      @Parameters(paramLabel = "NUMBER") long number, @Mixin AttributionOptions attribution)
      throws IOException {
    send(action("unapprove", number, attribution), "Withdrew your approval of");
  }

  @Command(description = "Close a request without publishing it. Requires a message.")
  void reject(
      @Parameters(paramLabel = "NUMBER") long number,
      @Option(names = "--version", required = true, paramLabel = "N", description = VERSION)
          long version,
      @Mixin AttributionOptions attribution)
      throws IOException {
    send(action("reject", number, attribution).param("version", version), "Rejected");
  }

  @Command(description = "Add the message as a comment.")
  void comment(
      @Parameters(paramLabel = "NUMBER") long number, @Mixin AttributionOptions attribution)
      throws IOException {
    send(action("comment", number, attribution), "Commented on");
  }

  @Command(description = "Base a request on the current items. It loses its approvals.")
  void rebase(
      @Parameters(paramLabel = "NUMBER") long number,
      @Mixin AllowOption allow,
      @Mixin AttributionOptions attribution)
      throws IOException {
    send(allow.applyTo(action("rebase", number, attribution)), "Rebased");
  }

  @Command(description = "Publish a request, or start its canary.")
  int publish(
      @Parameters(paramLabel = "NUMBER") long number,
      @Option(
              names = "--at",
              paramLabel = "TIME",
              description = "Schedule it, as in 2027-01-31T06:00:00Z.")
          @Nullable String at,
      @Option(names = "--force", description = "Publish during a freeze. Requires admin.")
          boolean force,
      @Mixin AllowOption allow,
      @Mixin WaitOptions wait,
      @Mixin AttributionOptions attribution)
      throws IOException {
    JsonNode result =
        connection
            .open()
            .json(
                allow
                    .applyTo(action("publish", number, attribution))
                    .param("at", at)
                    .param("force", force ? true : null));
    terminal.result(
        result,
        (at == null ? publicationVerb(number) : "Scheduled") + " change request " + number + ".");
    return wait.forRequest(connection, terminal, number);
  }

  /**
   * Says whether a request reached all clients or started a canary, which its response does not.
   */
  private String publicationVerb(long number) throws IOException {
    try {
      return progress(number).path("state").asText().equals("published")
          ? "Published"
          : "Started the canary of";
    } catch (CliException unreadable) {
      // The write has succeeded, but the caller may lack read permission.
      return "Published, or started the canary of,";
    }
  }

  @Command(
      name = "wait",
      description =
          "Wait until all clients get a request's change. Exits with 3 if it halts, is paused or ends unpublished.")
  int await(
      @Parameters(paramLabel = "NUMBER") long number,
      @Option(names = "--timeout", paramLabel = "SECONDS", description = WaitOptions.TIMEOUT)
          @Nullable Integer timeoutSeconds,
      @Mixin FollowUpOptions followUp)
      throws IOException {
    return new ChangeWait(connection, terminal, timeoutSeconds).with(followUp).forRequest(number);
  }

  @Command(description = "Roll back everything that a request published, in one transaction.")
  int rollback(
      @Parameters(paramLabel = "NUMBER") long number,
      @Mixin PlanOptions plan,
      @Mixin ForceOption force,
      @Mixin AttributionOptions attribution)
      throws IOException {
    JsonNode progress = progress(number);
    if (progress.path("rolledBack").asBoolean()) {
      throw new CliException("Change request " + number + " is already rolled back.");
    }
    if (!progress.hasNonNull("publishedRevision")) {
      throw new CliException(
          progress.hasNonNull("rollout")
              ? "Change request %d is still a canary. Discard it with %s."
                  .formatted(
                      number, ProgressText.command(connection.namespace(), "abort", progress))
              : "Change request %d is %s and has no recorded revision to roll back."
                  .formatted(number, progress.path("state").asText()));
    }
    ApiRequest request =
        connection
            .request("POST", "rollback")
            .param("revision", progress.path("publishedRevision"));
    return force.run(attribution.applyTo(request), each -> plan.run(connection, terminal, each));
  }

  @Command(description = "Withdraw a request.")
  void withdraw(
      @Parameters(paramLabel = "NUMBER") long number, @Mixin AttributionOptions attribution)
      throws IOException {
    send(attribution.applyTo(request("DELETE", number)), "Withdrew");
  }

  private JsonNode progress(long number) throws IOException {
    return connection.open().json(ChangeWait.progressRequest(connection, number).linearizable());
  }

  private ApiRequest request(String method, long number) {
    return connection.request(method, "change-requests", Long.toString(number));
  }

  private ApiRequest action(String action, long number, AttributionOptions attribution) {
    return attribution.applyTo(request("POST", number).param("action", action));
  }

  private void send(ApiRequest request, String verb) throws IOException {
    JsonNode result = connection.open().json(request);
    terminal.result(result, verb + " change request " + result.path("number") + ".");
  }
}

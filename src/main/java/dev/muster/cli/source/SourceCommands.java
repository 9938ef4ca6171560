package dev.muster.cli.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AllowOption;
import dev.muster.cli.plan.PlanText;
import dev.muster.cli.wait.ChangeWait;
import dev.muster.cli.wait.WaitOptions;
import dev.muster.error.SuggestedCommand;
import dev.muster.file.TextFiles;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "source", description = "Make a namespace follow Git.")
public record SourceCommands(ConnectionOptions connection, Terminal terminal) {

  /** A dry run, and the check of a first sync, respond after fetching every repository. */
  private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(5);

  private static final Set<String> STOPPED = Set.of("failed", "blocked", "halted", "rejected");

  @Command(description = "Set the source, and wait for the result of its first sync.")
  int set(
      @Parameters(paramLabel = "FILE", description = "The source's settings, as JSON.") Path file,
      @Option(names = "--dry-run", description = "Only list what the first sync would change.")
          boolean dryRun,
      @Mixin AllowOption allow)
      throws IOException {
    ApiRequest request =
        dryRun
            ? connection.request("POST", "source", "preview")
            : connection.request("PUT", "source");
    allow
        .applyTo(request)
        .timeout(FETCH_TIMEOUT)
        .header("Content-Type", "application/json")
        .body(BodyPublishers.ofString(TextFiles.read(file)));
    JsonNode result = connection.open().json(request);
    if (dryRun) {
      terminal.result(result, plan(result));
      terminal.problems(result);
      return 0;
    }
    terminal.note("Stored the settings. Waiting for their first sync.");
    JsonNode source;
    try {
      source = firstSync();
    } catch (CliException failure) {
      if (!failure.hasCode("inapplicable-change")) {
        throw failure;
      }
      // The source of a standby is dormant until that region is promoted.
      terminal.result(result, String.valueOf(failure.getMessage()));
      return 0;
    }
    print(source);
    return source.path("state").asText().equals("syncing") ? ExitCodes.CHECK_FAILED : 0;
  }

  /** Returns the source once its sync has ended or the time is up. Throws if the sync fails. */
  private JsonNode firstSync() throws IOException {
    var waiter = new ChangeWait(connection, terminal, (int) FETCH_TIMEOUT.toSeconds());
    JsonNode source = connection.open().json(connection.request("POST", "source", "sync"));
    while (source.path("state").asText().equals("syncing") && waiter.pause()) {
      source = ApiClient.json(waiter.read(() -> connection.request("GET", "source")));
    }
    if (STOPPED.contains(source.path("state").asText())) {
      print(source);
      throw new CliException("The first sync did not succeed.");
    }
    return source;
  }

  private static String plan(JsonNode preview) {
    var text = new StringBuilder();
    for (String action : List.of("create", "replace", "delete")) {
      preview.path(action + "d").forEach(item -> text.append(action + " " + item.asText() + "\n"));
    }
    PlanText.restarts(
            preview.path("mayRestart").valueStream(),
            preview.path("downDuringRestart").valueStream())
        .forEach(line -> text.append(line + "\n"));
    return text
        + "Plan of commit %s, not applied. Unchanged items: %s"
            .formatted(preview.path("commit").asText(), preview.path("unchanged"));
  }

  @Command(
      description = "Show the source's status. Exits with 3 if a commit has failed or is stopped.")
  int status() throws IOException {
    JsonNode source = connection.open().json(connection.request("GET", "source"));
    print(source);
    return STOPPED.contains(source.path("state").asText()) ? ExitCodes.CHECK_FAILED : 0;
  }

  @Command(
      description = {
        "Sync now. Exits with 3 if not all clients have the newest commit yet, or a label does not.",
        "With --wait or --commit, only that push counts, and not the changes of other teams."
      })
  int sync(
      @Option(names = "--reapply", description = "Apply the commit even if it is not new.")
          boolean reapply,
      @Option(
              names = "--commit",
              description =
                  "The pushed commit, or 'newest'. With --wait in a clone of the source, the default is the one that is checked out.")
          @Nullable String commit,
      @Mixin AllowOption allow,
      @Mixin WaitOptions wait)
      throws IOException {
    var checkout = new Checkout(connection);
    String pushed = commit == null && wait.isRequested() ? checkout.commit() : commit;
    String fallback = wait.isRequested() ? PushWait.NEWEST : null;
    JsonNode source;
    try {
      source = trigger(reapply, pushed != null ? pushed : fallback, allow, wait);
    } catch (CliException failure) {
      if (commit != null || pushed == null || !failure.hasCode("not-found")) {
        throw failure;
      }
      source = connection.open().json(connection.request("GET", "source"));
      boolean isLabel = source.path("servedLabels").findValuesAsText("fetched").contains(pushed);
      if (!isLabel && checkout.isCloneOf(source)) {
        terminal.note(
            "Commit %s is checked out. To wait for the source's newest instead, pass --commit newest."
                .formatted(pushed));
        throw failure;
      }
      terminal.note(
          "The checkout is a label or another repository. Following the source's newest commit.");
      pushed = null;
      // What was allowed for a label's commit is not meant for the source's own.
      source = trigger(false, fallback, isLabel ? new AllowOption() : allow, wait);
    }
    if (wait.isRequested()) {
      var waiter = new ChangeWait(connection, terminal, wait.timeoutSeconds);
      source =
          new PushWait(connection, waiter)
              .follow(source, pushed != null ? pushed : PushWait.NEWEST);
      if (wait.followUp.isAnySet()
          && isSynced(source)
          && wait.followUp.forCommit(connection, waiter, source.path("followed").asText()) != 0) {
        return ExitCodes.CHECK_FAILED;
      }
      if (source.path("state").asText().equals("halted")) {
        terminal.note("If the commit is at fault, push a fix or a revert, which replaces it.");
      }
    }
    print(source);
    List<JsonNode> behind =
        source.path("servedLabels").valueStream().filter(label -> !isSynced(label)).toList();
    for (JsonNode label : behind) {
      terminal.note(
          "Label '%s' is %s. %s says why."
              .formatted(
                  label.path("label").asText(),
                  label.path("state").asText(),
                  SuggestedCommand.in(label.path("namespace").asText(), "source status")));
    }
    return isSynced(source) && (behind.isEmpty() || pushed != null) ? 0 : ExitCodes.CHECK_FAILED;
  }

  /** With {@code --wait}, a halt is reported in the same way however soon it has happened. */
  private JsonNode trigger(
      boolean reapply, @Nullable String commit, AllowOption allow, WaitOptions wait)
      throws IOException {
    ApiClient api = connection.open();
    try {
      return api.json(
          allow
              .applyTo(connection.request("POST", "source", "sync"))
              .param("reapply", reapply)
              .param("commit", commit));
    } catch (CliException failure) {
      if (wait.isRequested() && failure.hasCode("sync-failed")) {
        JsonNode source = api.json(connection.request("GET", "source").param("commit", commit));
        if (source.path("state").asText().equals("halted") && source.hasNonNull("request")) {
          return source;
        }
      }
      throw failure;
    }
  }

  private static boolean isSynced(JsonNode sourceOrLabel) {
    return sourceOrLabel.path("state").asText().equals("synced");
  }

  @Command(description = "Stop following Git, and keep the items.")
  void delete() throws IOException {
    terminal.result(
        connection.open().json(connection.request("DELETE", "source")), "Deleted the source.");
  }

  private void print(JsonNode source) {
    ObjectNode summary = source.deepCopy();
    summary.set("commit", source.at("/commit/id"));
    summary.set("error", source.at("/error/message"));
    JsonNode labels = source.path("servedLabels");
    JsonNode changes = source.path("changes");
    terminal.result(
        source,
        Terminal.details(
                summary,
                "url",
                "ref",
                "followed",
                "state",
                "commit",
                "request",
                "error",
                "driftCount")
            + (changes.isEmpty()
                ? ""
                : "\n\n"
                    + Terminal.table(changes, "state", "request", "items", "overtakes", "reason"))
            + (labels.isEmpty()
                ? ""
                : "\n\n" + Terminal.table(labels, "label", "state", "namespace")));
    terminal.problems(source);
  }
}

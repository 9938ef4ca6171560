package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "source", description = "Make a namespace follow Git.")
record SourceCommands(ConnectionOptions connection, Terminal terminal) {

  /** A dry run responds only after it has fetched every repository. */
  private static final Duration DRY_RUN_TIMEOUT = Duration.ofMinutes(5);

  @Command(description = "Set the source. Its first sync deletes the items that have no file.")
  void set(
      @Parameters(paramLabel = "FILE", description = "The source's settings, as JSON.") Path file,
      @Option(names = "--dry-run", description = "Only list what the first sync would change.")
          boolean dryRun)
      throws IOException {
    ApiRequest request =
        dryRun
            ? connection.request("POST", "source", "preview").timeout(DRY_RUN_TIMEOUT)
            : connection.request("PUT", "source");
    request
        .header("Content-Type", "application/json")
        .body(BodyPublishers.ofByteArray(Files.readAllBytes(file)));
    JsonNode result = connection.open().json(request);
    terminal.result(
        result,
        dryRun ? plan(result) : "Saved. 'muster source sync' shows the result of the sync.");
    terminal.problems(result);
  }

  private static String plan(JsonNode preview) {
    var text = new StringBuilder();
    for (String action : List.of("create", "replace", "delete")) {
      preview.path(action + "d").forEach(item -> text.append(action + " " + item.asText() + "\n"));
    }
    return text
        + "Plan of commit %s, not applied. Unchanged items: %s"
            .formatted(preview.path("commit").asText(), preview.path("unchanged"));
  }

  @Command(description = "Show the source's status.")
  void status() throws IOException {
    print(connection.open().json(connection.request("GET", "source")));
  }

  @Command(
      description =
          "Sync now. Exits with 3 if not all clients have the newest commit yet, or a label does not.")
  int sync(
      @Option(names = "--reapply", description = "Apply the commit even if it is not new.")
          boolean reapply,
      @Mixin WaitOptions wait)
      throws IOException {
    JsonNode source =
        connection
            .open()
            .json(connection.request("POST", "source", "sync").param("reapply", reapply));
    if (wait.isRequested() && source.hasNonNull("request")) {
      int exitCode = wait.forRequest(connection, terminal, source.path("request").asLong());
      // The request may have left out files that were stopped earlier.
      source = connection.open().json(connection.request("GET", "source").linearizable());
      if (exitCode != 0) {
        if (source.path("state").asText().equals("halted")) {
          terminal.note("If the commit is at fault, push a fix or a revert, which replaces it.");
        }
        return exitCode;
      }
    }
    print(source);
    List<JsonNode> behind =
        source.path("servedLabels").valueStream().filter(label -> !isSynced(label)).toList();
    for (JsonNode label : behind) {
      terminal.note(
          "Label '%s' is %s. 'muster source status -n %s' says why."
              .formatted(
                  label.path("label").asText(),
                  label.path("state").asText(),
                  label.path("namespace").asText()));
    }
    return isSynced(source) && behind.isEmpty() ? 0 : Cli.EXIT_CHECK_FAILED;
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
    terminal.result(
        source,
        Terminal.details(summary, "url", "ref", "state", "commit", "request", "error", "driftCount")
            + (labels.isEmpty()
                ? ""
                : "\n\n" + Terminal.table(labels, "label", "state", "namespace")));
    terminal.problems(source);
  }
}

package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows a published change until every process uses it, or until that needs a person. */
record AdoptionWait(ConnectionOptions connection, Terminal terminal, ChangeWait waiter) {
  /** Waits for the change that a revision has published, and returns the exit code. */
  int forRevision(long revision) {
    return follow("revision " + revision, revision);
  }

  /** Waits after a write that has changed nothing, so that a retried pipeline cannot just pass. */
  int forAllItems() {
    return follow("the published configuration", null);
  }

  private int follow(String subject, @Nullable Long revision) {
    while (true) {
      JsonNode adoption =
          ApiClient.json(
              waiter.read(() -> connection.request("GET", "adoption").param("revision", revision)));
      String state = adoption.path("state").asText();
      waiter.note(describe(subject, adoption));
      if (state.equals("pending")) {
        if (waiter.pause()) {
          continue;
        }
        waiter.noteTimeout();
      }
      terminal.result(adoption, "");
      return state.equals("applied") ? 0 : Cli.EXIT_CHECK_FAILED;
    }
  }

  private static String describe(String subject, JsonNode adoption) {
    String headline =
        switch (adoption.path("state").asText()) {
          case "applied" -> "Every process uses " + subject + ".";
          case "unused" -> "No running process was seen to use " + subject + ".";
          case "overridden" ->
              "Every process overrides a key that "
                  + subject
                  + " changes, so none uses its new value.";
          case "rejected" -> "A process rejects its configuration.";
          case "stopped" -> "The restarts for " + subject + " do not go on by themselves.";
          case "rolled-back" -> "The change was rolled back.";
          default ->
              "Processes that use %s: %s of %s%s."
                  .formatted(
                      subject,
                      adoption.path("using"),
                      adoption.path("processes"),
                      adoption.has("filtered") ? " that you may see" : "");
        };
    List<String> lines = new ArrayList<>(List.of(headline));
    for (JsonNode process : adoption.path("pending")) {
      lines.add(
          "  %s: %s"
              .formatted(
                  process.path(process.has("instance") ? "instance" : "client").asText(),
                  process.path("status").asText()));
      process.findValuesAsText("failure").forEach(failure -> lines.add("    " + failure));
      KeyText.ofProcess(process).forEach(line -> lines.add("    " + line));
    }
    if (!adoption.at("/restarts/applications").isEmpty()) {
      lines.add(RestartText.of(adoption.path("restarts")));
    }
    return String.join("\n", lines);
  }
}

package dev.muster.cli.wait;

import static java.util.function.Predicate.not;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.KeyText;
import dev.muster.cli.output.ProcessText;
import dev.muster.cli.output.RestartText;
import dev.muster.cli.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
    List<String> shown = List.of();
    while (true) {
      JsonNode adoption =
          ApiClient.json(
              waiter.read(() -> connection.request("GET", "adoption").param("revision", revision)));
      String state = adoption.path("state").asText();
      List<String> parts = describe(subject, adoption);
      if (state.equals("pending")) {
        note(parts.stream().filter(not(Set.copyOf(shown)::contains)).toList());
        shown = parts;
        if (waiter.pause()) {
          continue;
        }
        waiter.noteTimeout();
      }
      note(parts);
      terminal.result(adoption, "");
      return state.equals("applied") ? 0 : ExitCodes.CHECK_FAILED;
    }
  }

  private void note(List<String> parts) {
    if (!parts.isEmpty()) {
      waiter.note(String.join("\n", parts));
    }
  }

  /** Returns the parts that change separately: a headline, each process, and the restarts. */
  private List<String> describe(String subject, JsonNode adoption) {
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
          case "needs-build" ->
              "Some values are fixed by a build. Deploy one that has the new values, or roll back.";
          case "rolled-back" -> "The change was rolled back.";
          default ->
              "Running processes that use %s: %s of %s%s."
                  .formatted(
                      subject,
                      adoption.path("using"),
                      adoption.path("processes"),
                      adoption.has("filtered") ? " that you may see" : "");
        };
    List<String> parts = new ArrayList<>(List.of(headline));
    adoption.path("pending").forEach(process -> parts.add(describe(process)));
    if (!adoption.at("/restarts/applications").isEmpty()) {
      parts.addAll(
          RestartText.of(connection.namespace(), adoption.path("restarts")).lines().toList());
    }
    return parts;
  }

  private static String describe(JsonNode process) {
    String name = ProcessText.name(process);
    List<String> lines =
        new ArrayList<>(List.of("  " + name + ": " + process.path("status").asText()));
    lines.addAll(process.findValuesAsText("failure"));
    lines.addAll(KeyText.ofProcess(process));
    return String.join("\n    ", lines);
  }
}

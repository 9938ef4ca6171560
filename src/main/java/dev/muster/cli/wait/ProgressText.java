package dev.muster.cli.wait;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.output.KeyText;
import dev.muster.cli.output.ProcessText;
import dev.muster.error.SuggestedCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the progress of a change request, or of an item's rollout that has no request. */
public final class ProgressText {
  static final String LAST_STEP = "No automatic step follows.";

  private static final int NAMES_MAX = 10;

  private ProgressText() {}

  public static String of(String namespace, JsonNode progress) {
    List<String> lines =
        new ArrayList<>(List.of(headline(namespace, progress) + nextStep(progress)));
    lines.addAll(reason(progress));
    if (progress.path("rollout").has("percent")) {
      lines.add("Results so far:");
      lines.addAll(clients(progress));
      lines.addAll(failures(progress));
    }
    lines.addAll(use(progress));
    lines.addAll(outlook(namespace, progress, end -> "before " + end.asText()));
    return String.join("\n", lines);
  }

  static String headline(String namespace, JsonNode progress) {
    String subject =
        progress.has("number")
            ? "Change request " + progress.path("number")
            : "The rollout of " + progress.at("/rollout/name").asText();
    return subject + " " + describeState(namespace, progress);
  }

  private static String nextStep(JsonNode progress) {
    JsonNode rollout = progress.path("rollout");
    if (!progress.path("state").asText().equals("running")) {
      return "";
    }
    if (rollout.hasNonNull("nextAt")) {
      return " Next step: %s%% at %s."
          .formatted(rollout.path("next"), rollout.path("nextAt").asText());
    }
    return rollout.hasNonNull("next") ? "" : " " + LAST_STEP;
  }

  static List<String> reason(JsonNode progress) {
    JsonNode rollout = progress.path("rollout");
    String label = rollout.path("waiting").asBoolean() ? "Waiting: " : "Reason: ";
    return rollout.hasNonNull("why") ? List.of(label + rollout.path("why").asText()) : List.of();
  }

  static List<String> failures(JsonNode progress) {
    JsonNode failures = progress.path("failures");
    return failures.isEmpty() ? List.of() : List.of(ProcessText.table(failures, "item", "reason"));
  }

  /** Says how many processes use the change, and what keeps the canaries from using it. */
  public static List<String> use(JsonNode progress) {
    return Stream.of(List.of(share(progress)), KeyText.ofRollout(progress), restarts(progress))
        .flatMap(List::stream)
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /** Returns an empty string after a halt, or if the server names no processes. */
  static String share(JsonNode progress) {
    int processes = total(progress, "processes");
    int using = total(progress, "using");
    return processes == 0 || isHalted(progress)
        ? ""
        : "In use by %d of %d %s."
            .formatted(using, processes, processes == 1 ? "process" : "processes");
  }

  private static int total(JsonNode progress, String field) {
    return progress
        .path("applications")
        .valueStream()
        .mapToInt(each -> each.path(field).asInt())
        .sum();
  }

  static List<String> restarts(JsonNode progress) {
    String label =
        isHalted(progress) ? "Running the change until a restart: " : "Waiting for a restart: ";
    return Stream.concat(
            line(label, progress, "restart"),
            line("Running the change until Muster has restarted them: ", progress, "restarting"))
        .toList();
  }

  private static Stream<String> line(String label, JsonNode progress, String field) {
    String names =
        names(
            progress
                .path("applications")
                .valueStream()
                .flatMap(each -> each.path(field).valueStream()));
    return names.isEmpty() ? Stream.empty() : Stream.of(label + names);
  }

  private static String names(Stream<JsonNode> processes) {
    List<String> all = processes.map(JsonNode::asText).distinct().toList();
    return all.size() <= NAMES_MAX
        ? String.join(", ", all)
        : String.join(", ", all.subList(0, NAMES_MAX))
            + " and "
            + (all.size() - NAMES_MAX)
            + " more";
  }

  private static boolean isHalted(JsonNode progress) {
    return progress.at("/rollout/state").asText().equals("halted");
  }

  /**
   * Says what may follow a publication, a pause or a halt.
   *
   * @param deadline words the end of the bake time
   */
  static List<String> outlook(
      String namespace, JsonNode progress, Function<JsonNode, String> deadline) {
    List<String> lines = new ArrayList<>();
    String state = progress.path("state").asText();
    if (state.equals("published") && !progress.path("rolledBack").asBoolean()) {
      lines.addAll(afterPublication(progress, deadline));
    }
    if (state.equals("halted") || state.equals("paused")) {
      lines.add(
          "Continue with %s, or discard the change with %s."
              .formatted(
                  command(namespace, "resume", progress), command(namespace, "abort", progress)));
    }
    if (state.equals("halted")) {
      lines.add("A corrected change can also take its place.");
    }
    return lines;
  }

  /** Suggests a subcommand of {@code muster rollout} for the change. */
  public static String command(String namespace, String action, JsonNode progress) {
    String item = SuggestedCommand.operand(progress.at("/rollout/name").asText());
    return SuggestedCommand.in(namespace, "rollout " + action + " " + item);
  }

  private static String describeState(String namespace, JsonNode progress) {
    JsonNode rollout = progress.path("rollout");
    String state = progress.path("state").asText();
    if (progress.path("rolledBack").asBoolean()) {
      return "was published and then rolled back.";
    }
    return switch (state) {
      case "open" ->
          "is open. It waits for "
              + SuggestedCommand.in(namespace, "request publish " + progress.path("number"))
              + ".";
      case "scheduled" -> "is scheduled.";
      case "running" -> "is at %s%%.".formatted(rollout.path("percent"));
      case "paused" ->
          "is paused at %s%%. Its canaries keep the change.".formatted(rollout.path("percent"));
      case "halted" -> "has halted.";
      case "published" ->
          "is published"
              + (progress.hasNonNull("publishedRevision")
                  ? " (revision " + progress.path("publishedRevision") + ")"
                  : "")
              + (progress.path("untried").asBoolean()
                  ? ", but not every application tried the canary."
                  : ".");
      default -> "was " + state + " and is not published.";
    };
  }

  private static List<String> afterPublication(
      JsonNode progress, Function<JsonNode, String> deadline) {
    List<String> lines = new ArrayList<>();
    List<String> untried =
        progress.path("untriedApplications").valueStream().map(JsonNode::asText).toList();
    if (!untried.isEmpty()) {
      lines.add("Untried: " + String.join(", ", untried));
    }
    if (progress.hasNonNull("bakeEnds")) {
      lines.add("It is rolled back if it fails " + deadline.apply(progress.path("bakeEnds")) + ".");
    }
    return lines;
  }

  /** Lists the results of each application's clients. */
  private static List<String> clients(JsonNode progress) {
    if (!progress.has("number")) {
      return List.of("  " + counts(progress, progress));
    }
    List<String> lines = new ArrayList<>();
    for (JsonNode application : progress.path("applications")) {
      String name = application.path("name").asText();
      if (!name.equals("application")) {
        lines.add("  " + name + ": " + counts(application, progress));
      } else if (application.path("received").asInt() > 0) {
        lines.add("  other clients: " + counts(application, progress));
      }
    }

    return Collections.unmodifiableList(lines);
  }

  private static String counts(JsonNode clients, JsonNode progress) {
    String awaited = progress.path("buildKeys").isEmpty() ? "a restart" : "a build or a restart";
    String counts =
        Stream.of(
                Map.entry("received", "received without a report"),
                Map.entry("applied", "applied"),
                Map.entry("needsRestart", "waiting for " + awaited),
                Map.entry("failed", "failed"),
                Map.entry("healthyCanaries", "healthy"),
                Map.entry("failedCanaries", "unhealthy"))
            .filter(count -> clients.path(count.getKey()).asInt() > 0)
            .map(count -> clients.path(count.getKey()) + " " + count.getValue())
            .collect(Collectors.joining(", "));
    return counts.isEmpty() ? "no process has tried the canary" : counts;
  }
}

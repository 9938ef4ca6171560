package dev.muster.cli.plan;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the plan or the result of an import, promotion, rollback or restore. */
public final class PlanText {
  private static final int SCREEN_LINES = 40;

  private PlanText() {}

  /** Prints a {@code Transfer} and returns the exit code, which is 3 if it has blockers. */
  public static int print(Terminal terminal, JsonNode transfer) {
    String full = String.join("\n", lines(transfer, false));
    // The details of a first import only repeat its files, once for each profile.
    boolean isBrief =
        transfer.path("replaced").asInt() + transfer.path("deleted").asInt() == 0
            && transfer.path("created").asInt() > 0
            && full.lines().count() > SCREEN_LINES;
    terminal.result(transfer, isBrief ? String.join("\n", lines(transfer, true)) : full);
    terminal.problems(transfer);
    return transfer.path("blockers").isEmpty() ? 0 : ExitCodes.CHECK_FAILED;
  }

  private static List<String> lines(JsonNode transfer, boolean isBrief) {
    List<String> lines = new ArrayList<>();
    for (JsonNode step : transfer.path("steps")) {
      if (!step.path("action").asText().equals("unchanged")) {
        lines.addAll(step(step, isBrief));
      }
    }
    for (JsonNode skipped : transfer.path("skipped")) {
      lines.add(
          "skip %s: %s".formatted(skipped.path("file").asText(), skipped.path("why").asText()));
    }
    boolean isDryRun = transfer.path("dryRun").asBoolean();
    lines.addAll(applications(transfer, isBrief));
    if (isBrief && isDryRun) {
      lines.add("New files and keys are summarized. Add --json to see them.");
    }
    String counts =
        Stream.of("created", "replaced", "deleted", "unchanged")
            .map(count -> transfer.path(count) + " " + count)
            .collect(Collectors.joining(", "));
    if (transfer.hasNonNull("request")) {
      lines.add("Proposed: " + counts);
      long request = transfer.path("request").asLong();
      lines.add(
          transfer.path("rollingOut").asBoolean()
              ? "Change request " + request + " is rolling out."
              : opened(request));
    } else {
      lines.add((isDryRun ? "Plan, not yet applied: " : "Applied: ") + counts);
    }
    for (JsonNode blocker : transfer.path("blockers")) {
      lines.add(
          "The real run would fail (%s): %s"
              .formatted(blocker.path("code").asText(), detail(blocker)));
    }
    if (isDryRun
        && transfer.path("opensRequest").asBoolean()
        && transfer.path("blockers").isEmpty()) {
      lines.add("The real run would open a change request.");
    }
    return lines;
  }

  public static String opened(long request) {
    return "Opened change request " + request + ". Nothing is published yet.";
  }

  /** Returns the message of a blocker or an error, with the option that resolves it. */
  static String detail(JsonNode problem) {
    String detail = problem.path("detail").asText();
    String item = problem.path("item").asText("");
    if (problem.path("code").asText().equals("review-needed")) {
      // The server's advice names a query parameter.
      detail =
          detail.replaceFirst(" Create a change request;.*", "")
              + " To open a change request, add --review.";
    }
    return (detail.contains(item) ? "" : item + ": ") + detail;
  }

  private static List<String> step(JsonNode step, boolean isBrief) {
    List<String> lines = new ArrayList<>();
    lines.add(
        step.path("action").asText()
            + " "
            + step.path("name").asText()
            + (step.path("canary").asBoolean() ? " (canary)" : ""));
    for (JsonNode field : step.path("metadata")) {
      lines.add(change(field.path("field").asText(), field.path("before"), field.path("after")));
    }
    if (!isBrief && !step.path("unified").asText("").isEmpty()) {
      lines.add(step.path("unified").asText().replaceFirst("\n\\z", ""));
    }
    return lines;
  }

  /** Describes the {@code applications} of a plan or a change request. */
  public static List<String> applications(JsonNode plan) {
    return applications(plan, false);
  }

  private static List<String> applications(JsonNode plan, boolean isBrief) {
    Map<String, List<JsonNode>> byName = new LinkedHashMap<>();
    for (JsonNode app : plan.path("applications")) {
      byName.computeIfAbsent(nameOf(app), first -> new ArrayList<>()).add(app);
    }
    List<String> lines = new ArrayList<>();
    byName.forEach((name, entries) -> {
      if (isBrief && entries.stream().allMatch(PlanText::onlyAddsKeys)) {
        lines.add(summary(name, entries));
      } else {
        entries.forEach(app -> lines.addAll(details(app)));
      }
    });
    lines.addAll(restarts(namesWith(plan, "mayRestart"), namesWith(plan, "downDuringRestart")));
    if (plan.path("applicationsTruncated").asBoolean()) {
      lines.add("More applications may be affected. A limit or a missing permission hides them.");
    }
    return lines;
  }

  private static Stream<JsonNode> namesWith(JsonNode plan, String flag) {
    return plan.path("applications")
        .valueStream()
        .filter(app -> app.path(flag).asBoolean())
        .map(app -> app.path("name"));
  }

  /** Names the applications that Muster may restart, and those that are down meanwhile. */
  public static List<String> restarts(Stream<JsonNode> applications, Stream<JsonNode> down) {
    String names = applications.map(JsonNode::asText).distinct().collect(Collectors.joining(", "));
    return Stream.concat(
            names.isEmpty()
                ? Stream.empty()
                : Stream.of("Muster may restart processes of " + names + "."),
            down.map(JsonNode::asText)
                .distinct()
                .map(name -> name + " has only one process, and will be down during a restart."))
        .toList();
  }

  private static boolean onlyAddsKeys(JsonNode app) {
    return !app.hasNonNull("problem")
        && app.path("keys").valueStream().noneMatch(key -> key.hasNonNull("before"));
  }

  /** Describes all profiles and variants of an application in one line. */
  private static String summary(String name, List<JsonNode> entries) {
    var keys = entries.stream().mapToInt(app -> app.path("keyCount").asInt()).summaryStatistics();
    return "Affects %s (profiles %s): %s%d %s%s%s"
        .formatted(
            name,
            entries.stream()
                .flatMap(app -> app.path("profiles").valueStream())
                .map(JsonNode::asText)
                .distinct()
                .collect(Collectors.joining(", ")),
            keys.getMin() == keys.getMax() ? "" : keys.getMin() + " to ",
            keys.getMax(),
            keys.getMax() == 1 ? "key" : "keys",
            entries.stream().allMatch(app -> app.path("secrets").isEmpty()) ? "" : " and secrets",
            entries.stream().allMatch(app -> app.path("instances").isEmpty())
                ? ""
                : ", on registered instances");
  }

  private static List<String> details(JsonNode app) {
    List<String> lines = new ArrayList<>();
    lines.add(heading(app));
    for (JsonNode key : app.path("keys")) {
      lines.add(change(key.path("key").asText(), key.path("before"), key.path("after")));
    }
    int omittedKeys = app.path("keyCount").asInt() - app.path("keys").size();
    if (omittedKeys > 0) {
      lines.add("  changed keys that are not shown: " + omittedKeys);
    }
    app.path("secrets").forEach(item -> lines.add("  the secret " + item.asText() + " changes"));
    app.path("withheld")
        .forEach(item -> lines.add("  the secret " + item.asText() + " may override these values"));
    if (app.hasNonNull("problem")) {
      lines.add("  would fail to load: " + app.path("problem").asText());
    }
    lines.add("  " + instances(app));
    return lines;
  }

  private static String nameOf(JsonNode app) {
    String name = app.path("name").asText();
    return name.equals("application") ? "applications without items of their own" : name;
  }

  private static String heading(JsonNode app) {
    Stream<String> profiles = app.path("profiles").valueStream().map(JsonNode::asText);
    return "Affects %s (profiles %s%s)"
        .formatted(
            nameOf(app),
            profiles.collect(Collectors.joining(", ")),
            app.path("labels")
                .propertyStream()
                .map(label -> "; " + label.getKey() + "=" + label.getValue().asText())
                .collect(Collectors.joining()));
  }

  private static String instances(JsonNode app) {
    int count = app.path("instanceCount").asInt();
    if (count == 0) {
      return "no registered instances";
    }
    return app.path("instances")
        .valueStream()
        .map(each -> "%s (%s)".formatted(each.path("id").asText(), each.path("address").asText()))
        .collect(
            Collectors.joining(
                ", ",
                count + (count == 1 ? " instance: " : " instances: "),
                count > app.path("instances").size() ? ", ..." : ""));
  }

  /** Formats two values as JSON strings, so that each change takes one line. */
  public static String change(String name, JsonNode before, JsonNode after) {
    return "  %s: %s -> %s"
        .formatted(
            name, before.isTextual() ? before : "(none)", after.isTextual() ? after : "(none)");
  }
}

package dev.muster.cli.migrate;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.migration.compare.ComparisonReport;
import dev.muster.migration.compare.ComparisonReport.Difference;
import dev.muster.migration.compare.ServerComparison;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats the result of {@code compare}. */
final class CompareOutput {
  private CompareOutput() {}

  static JsonNode json(ComparisonReport report) {
    ObjectNode json =
        ApiClient.JSON
            .createObjectNode()
            .put(
                "result",
                !report.isComplete()
                    ? "incomplete"
                    : report.differences().isEmpty() ? "equal" : "different")
            .put("subjects", report.subjects())
            .put("values", report.values())
            .put("excluded", report.excluded());
    report.coverage().forEach(json.putArray("coverage")::add);
    ArrayNode differences = json.putArray("differences");
    for (Difference each : report.differences()) {
      differences
          .addObject()
          .put("subject", each.subject())
          .put("key", each.key())
          .put("old", each.old())
          .put("muster", each.muster());
    }
    ArrayNode unreadable = json.putArray("unreadable");
    for (ComparisonReport.Unreadable each : report.unreadable()) {
      unreadable.addObject().put("subject", each.subject()).put("reason", each.reason());
    }
    return json;
  }

  /** Prints a difference once, below all the subjects that have it. */
  static String text(ComparisonReport report) {
    Map<List<String>, List<String>> bySubjects = new LinkedHashMap<>();
    report.differences().stream()
        .collect(
            groupingBy(
                CompareOutput::line, LinkedHashMap::new, mapping(Difference::subject, toList())))
        .forEach((line, subjects) ->
            bySubjects.computeIfAbsent(subjects, _ -> new ArrayList<>()).add(line));
    List<String> lines = new ArrayList<>();
    bySubjects.forEach((subjects, differences) -> {
      lines.addAll(subjects);
      lines.addAll(differences);
      lines.add("");
    });
    for (ComparisonReport.Unreadable each : report.unreadable()) {
      lines.add("Cannot compare " + each.subject() + ": " + each.reason());
    }
    if (lines.stream().anyMatch(line -> line.contains(ServerComparison.MASKED))) {
      lines.add("Values that may be secret are masked. --show-secrets prints them.");
    }
    lines.addAll(report.coverage());
    lines.add(
        "Subjects: %d. Values: %d. Excluded: %d. Unreadable: %d. Differences: %d."
            .formatted(
                report.subjects(),
                report.values(),
                report.excluded(),
                report.unreadable().size(),
                report.differences().size()));
    lines.add(
        report.isComplete()
            ? (report.differences().isEmpty()
                ? "Everything compared is equal."
                : "The servers differ.")
            : (report.unreadable().isEmpty()
                ? "There was nothing to compare. Check --with and --namespace."
                : "The comparison is incomplete."));
    return String.join("\n", lines);
  }

  private static String line(Difference difference) {
    if (difference.key() == null) {
      return difference.old() == null ? "  only in Muster" : "  only on the old server";
    }
    return "  %s: old %s, Muster %s"
        .formatted(difference.key(), quote(difference.old()), quote(difference.muster()));
  }

  private static String quote(@Nullable String value) {
    if (value == null) {
      return "(missing)";
    }
    return value.equals(ServerComparison.MASKED) ? value : TextNode.valueOf(value).toString();
  }
}

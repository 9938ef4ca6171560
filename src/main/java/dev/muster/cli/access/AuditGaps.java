package dev.muster.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.output.Terminal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The records in which the audit log says that others are missing. A filter would hide them. */
record AuditGaps(List<JsonNode> records) {
  private static final int PRINTED_MAX = 10;
  private static final String RETENTION = "audit.forget";
  private static final Map<String, String> CAUSES =
      Map.ofEntries(
          Map.entry("audit.gap", "stopped uncleanly, and may lack records"),
          Map.entry("audit.lose", "could not write records"),
          Map.entry("audit.leave-out", "left out denials beyond its rate limit"),
          Map.entry("audit.break", "found that a record was removed or modified"),
          Map.entry(RETENTION, "deleted its oldest records"));

  /**
   * Finds the gaps that may concern a search. A node records a gap after it has ended, so the
   * search's end does not limit them.
   *
   * @param since the start of the search, or null for the start of the log
   */
  static AuditGaps of(AuditPages pages, AuditPages.Found found, @Nullable String since) {
    JsonNode shown = found.records();
    String start = found.isCut() ? shown.path(shown.size() - 1).path("at").asText() : since;
    var search = AuditPages.request().param("action", "audit.").param("since", start);
    return new AuditGaps(
        pages
            .read(search, Integer.MAX_VALUE)
            .records()
            .valueStream()
            .filter(each -> CAUSES.containsKey(action(each)))
            // Retention takes the oldest records, which a search that was cut has not reached.
            .filter(each -> !found.isCut() || !action(each).equals(RETENTION))
            .toList());
  }

  void warn(Terminal terminal) {
    records.stream().limit(PRINTED_MAX).forEach(gap -> terminal.warn(describe(gap)));
    if (records.size() > PRINTED_MAX) {
      terminal.warn("The log has %d gaps in all. --json lists them.".formatted(records.size()));
    }
  }

  private static String describe(JsonNode gap) {
    return "Node %s %s (recorded at %s): %s"
        .formatted(
            gap.path("node").asText(),
            CAUSES.get(action(gap)),
            gap.path("at").asText(),
            gap.path("facts"));
  }

  private static String action(JsonNode record) {
    return record.path("action").asText();
  }
}

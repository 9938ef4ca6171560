package dev.muster.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.api.Points;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "audit",
    description =
        "List the cluster's audit records, newest first. Exits with 3 if a node is silent.")
public final class AuditCommand implements Callable<Integer> {
  @Option(names = "--who", description = "Part of the caller's name.")
  @Nullable String who;

  @Option(names = "--kind", description = "The kind of caller, such as token or user.")
  @Nullable String kind;

  @Option(names = "--author", description = "Part of the author that the caller has given.")
  @Nullable String author;

  @Option(names = "--from", paramLabel = "ADDRESS", description = "The caller's address.")
  @Nullable String from;

  @Option(names = "--action", description = "Part of an action, such as config.put or reveal.")
  @Nullable String action;

  @Option(
      names = "--subject",
      description = "Part of a subject or an item, or a path such as namespaces/shop.")
  @Nullable String subject;

  @Option(names = "--outcome", description = "done, refused, failed or unknown.")
  @Nullable String outcome;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "A day in UTC, a time such as 2027-01-31T14:00:00Z, or an age such as 30m.")
  @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "The last day, time or age.")
  @Nullable String until;

  @Option(names = "--limit", description = "The number of records. Default: 20.")
  int limit = 20;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public AuditCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (limit < 1) {
      throw new CliException("--limit must be at least 1.");
    }
    String start = Points.resolve(since);
    var pages = new AuditPages(connection.open());
    AuditPages.Found found = pages.read(search().param("since", start), limit);
    AuditGaps gaps = AuditGaps.of(pages, found, start);

    ObjectNode result = ApiClient.JSON.createObjectNode();
    result.set("records", found.records());
    result.put("truncated", found.isCut());
    result.putArray("gaps").addAll(gaps.records());
    pages.silentNodes().forEach(result.putArray("silentNodes")::add);
    terminal.result(result, found.records().isEmpty() ? "" : table(found.records()));

    if (found.records().isEmpty()) {
      terminal.note("No record matches.");
    } else if (found.isCut()) {
      terminal.note("There may be older records. Raise --limit, or set --until.");
    }
    gaps.warn(terminal);
    if (pages.silentNodes().isEmpty()) {
      return 0;
    }
    terminal.warn(
        "These nodes did not respond, so their records are missing: "
            + String.join(", ", pages.silentNodes()));
    return ExitCodes.CHECK_FAILED;
  }

  private ApiRequest search() {
    return AuditPages.request()
        .param("who", who)
        .param("kind", kind)
        .param("author", author)
        .param("from", from)
        .param("action", action)
        .param("subject", subject)
        .param("outcome", outcome)
        .param("until", Points.resolve(until));
  }

  private static String table(JsonNode records) {
    return Terminal.table(
        records, "at", "who", "from", "action", "outcome", "subject", "author", "message");
  }
}

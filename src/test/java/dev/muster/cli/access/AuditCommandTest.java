package dev.muster.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import dev.muster.cli.StubServer;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class AuditCommandTest extends CliFixture {
  private static final String SILENT_PAGE =
      """
      {"records": [], "next": "b", "silentNodes": ["n3"]}\
      """;
  private static final String LAST_PAGE =
      """
      {"records": [{"at": "2027-01-31T08:00:00Z", "action": "config.put"}], "silentNodes": []}\
      """;
  private static final String GAPS =
      """
      {"silentNodes": [], "records": [
        {"node": "n1", "action": "audit.gap", "facts": {"afterRevision": "7"}},
        {"node": "n2", "action": "audit.forget", "facts": {"before": "90"}},
        {"node": "n2", "action": "audit.other"}]}\
      """;

  private final List<String> gapQueries = new CopyOnWriteArrayList<>();

  @Test
  void listsTheRecordsThatMatchEveryFilter() throws IOException {
    // Earlier runs have left records for a namespace of this name.
    String since = "--since=" + Instant.now().truncatedTo(ChronoUnit.MILLIS);
    ok("config", "put", "cart.yaml", file("a", "a: 1"), "-m", "first", "--author", "ann");
    ok("config", "put", "cart.yaml", file("a", "a: 2"), "-m", "second");
    exits(1, "config", "put", "cart.yaml", file("a", "a: ["), "-m", "third");
    String subject = "--subject=namespaces/" + namespace + "/configs";

    assertEquals(List.of("second", "first"), messages(subject, since, "--outcome=done"));
    assertEquals(List.of("first"), messages(subject, since, "--author=ann", "--action=config.put"));
    assertEquals(List.of("second"), messages(subject, "--since=1h", "--outcome=done", "--limit=1"));
    for (String filter : List.of("--who=nobody", "--kind=user", "--from=::2", "--until=1h")) {
      assertEquals(List.of(), messages(subject, since, filter), filter);
    }
    Run table = ok("audit", subject, "--outcome=done", "--limit=1");
    assertTrue(
        table.out().matches("AT .*\n.* config.put +done .*cart.yaml .*second\n"), table::out);
    assertContains("older records", table.err());
    exits(1, "audit", "--since=yesterday");
    exits(1, "audit", "--limit=0");
  }

  @Test
  void followsPagesAndReportsASilentNode() throws IOException {
    try (var server = stub(SILENT_PAGE)) {
      Run text = exits(3, "audit", "--url", server.url());
      assertContains("config.put", text.out());
      assertContains("records are missing: n3", text.err());
      JsonNode json = exits(3, "audit", "--url", server.url(), "--json").json();
      assertEquals("[\"n3\"]", json.path("silentNodes").toString());
      assertFalse(json.path("truncated").asBoolean());
    }
  }

  @Test
  void reportsTheGapsThatAFilterWouldHide() throws IOException {
    try (var server = stub(LAST_PAGE)) {
      Run run = ok("audit", "--url", server.url(), "--who=ann", "--since=2027-01-30", "--json");
      assertEquals(
          List.of("audit.gap", "audit.forget"), run.json().path("gaps").findValuesAsText("action"));
      assertContains("Node n1 stopped uncleanly", run.err());
      assertEquals(List.of("action=audit.&since=2027-01-30&limit=1000"), gapQueries);
    }
  }

  @Test
  void aSearchThatIsCutAsksOnlyForTheGapsOfItsPeriod() throws IOException {
    try (var server = stub(LAST_PAGE.replace("\"silent", "\"next\": \"b\", \"silent"))) {
      JsonNode json = ok("audit", "--url", server.url(), "--limit=1", "--json").json();
      assertTrue(json.path("truncated").asBoolean());
      assertEquals(List.of("audit.gap"), json.path("gaps").findValuesAsText("action"));
      assertContains("since=2027-01-31T08:00:00Z", gapQueries.get(0));
    }
  }

  private StubServer stub(String firstPage) throws IOException {
    return new StubServer(exchange -> {
      String query = exchange.getRequestURI().getQuery();
      if (query.contains("action=audit.")) {
        gapQueries.add(query);
        StubServer.respond(exchange, GAPS);
      } else {
        StubServer.respond(exchange, query.contains("cursor=b") ? LAST_PAGE : firstPage);
      }
    });
  }

  private List<String> messages(String... filters) throws IOException {
    String[] arguments =
        Stream.concat(Stream.of("audit", "--json"), Stream.of(filters)).toArray(String[]::new);
    return ok(arguments).json().path("records").findValuesAsText("message");
  }
}

package dev.muster.cli.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cli.CliFixture;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class TimelineCommandsTest extends CliFixture {
  private String put(String item, String content) throws IOException {
    return ok("config", "put", item, file(item, content), "--json")
        .json()
        .path("revision")
        .asText();
  }

  private List<String> timeline(String... options) throws IOException {
    String[] arguments =
        Stream.concat(Stream.of("changes", "--json"), Stream.of(options)).toArray(String[]::new);
    return ok(arguments)
        .json()
        .valueStream()
        .map(change -> change.at("/items/0/name").asText() + " " + change.path("outcome").asText())
        .toList();
  }

  @Test
  void findsAndRollsBackTheSharedFileThatBrokeAnApplication() throws IOException {
    put("application.yml", "timeout: 5");
    put("cart.yml", "pool: 1");
    String good = put("pay.yml", "fee: 1");
    put("cart-prod.yml", "pool: 2");
    ok("config", "delete", "cart-prod.yml");
    put("application.yml", "timeout: 0");
    String last = put("pay.yml", "fee: 2");

    assertEquals(
        List.of("application.yml published", "cart-prod.yml published", "cart-prod.yml published"),
        timeline("--app", "cart", "--since", good));
    assertEquals(List.of("pay.yml published"), timeline("--until", good, "--limit", "1"));
    assertEquals(7, timeline("--since", "1h").size());
    assertContains(
        "-timeout: 5\n\\ No newline at end of file\n+timeout: 0",
        ok("changes", "--app", "cart", "--diff").out());
    assertContains("has no application 'crat'", exits(1, "changes", "--app", "crat").err());

    Run plan = exits(3, "rollback", "--to", good, "--app", "cart", "--dry-run");
    assertContains("--allow shared", plan.err());
    assertContains("gives 'pay' a mix", plan.err());
    assertEquals(List.of(), timeline("--since", last));

    ok("rollback", "--to", good, "--app", "cart", "--allow", "shared");
    assertEquals("timeout: 5", ok("config", "get", "application.yml").out());
    assertEquals("fee: 2", ok("config", "get", "pay.yml").out());
    assertEquals("application.yml rolled-back", timeline("--app", "cart").get(1));
    assertContains("0 replaced", ok("rollback", "--to", good, "--app", "cart").out());
  }

  @Test
  void aRenameKeepsTheHistoryAndIsUndone() throws IOException {
    put("cart.yml", "pool: 1");
    assertContains(
        "not yet applied", ok("config", "rename", "cart.yml", "b.yml", "--dry-run").out());
    assertContains("1 created", ok("config", "rename", "cart.yml", "team/my cart.yml").out());
    assertContains("FORMER-NAME", ok("config", "history", "team/my cart.yml").out());
    exits(0, "config", "diff", "team/my cart.yml", "--from", "1");
    assertContains("config history team/my\\ cart.yml", ok("config", "history", "cart.yml").err());

    var change = ok("changes", "--json").json().path(0);
    assertEquals("Rename cart.yml to team/my cart.yml", change.path("message").asText());
    ok("config", "undo", change.path("revision").asText());
    assertEquals("pool: 1", ok("config", "get", "cart.yml").out());
    exits(1, "config", "get", "team/my cart.yml");
  }

  @Test
  void aReleaseWithANegativeNumberIsRestored() throws IOException {
    put("cart.yml", "pool: 0");
    ok("config", "delete", "cart.yml");
    put("draft.yml", "pool: 1");
    put("draft.yml", "pool: 2");
    ok("config", "rename", "draft.yml", "cart.yml");
    String first = ok("config", "history", "cart.yml", "--json").json().at("/2/release").asText();

    exits(3, "config", "diff", "cart.yml", "--from", first);
    assertEquals(usedNamespace(), ok("config", "rollback", "cart.yml", first).err());
    assertEquals("pool: 1", ok("config", "get", "cart.yml").out());
  }

  @Test
  void aRollbackThatChangesNothingWarnsOfNoMix() throws IOException {
    put("cart.yml", "pool: 1");
    put("cart.yml", "pool: 2");
    put("cart-prod.yml", "timeout: 5");

    assertContains("a mix", ok("config", "rollback", "cart.yml", "1").err());
    assertEquals(usedNamespace(), ok("config", "rollback", "cart.yml", "1").err());
  }

  @Test
  void goesBackToATimeButNotToTheFutureOrNonsense() throws IOException {
    put("cart.yml", "pool: 1");
    String at = ok("changes", "--json").json().at("/0/at").asText();
    Await.until(
        "the clock has moved on", () -> Instant.now().isAfter(Instant.parse(at).plusMillis(20)));
    put("cart.yml", "pool: 0");
    ok("rollback", "--to", at);
    assertEquals("pool: 1", ok("config", "get", "cart.yml").out());
    assertContains("future", exits(1, "rollback", "--to", "2999-01-01T00:00:00Z").err());
    assertContains("was created", exits(1, "rollback", "--to", "2020-01-01T00:00:00Z").err());
    assertContains("must be a revision", exits(1, "rollback", "--to", "yesterday").err());
  }
}

package dev.muster.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cli.CliFixture;
import dev.muster.cli.StubServer;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class SearchCommandTest extends CliFixture {
  @Test
  void findsNamesLinesKeysAndAddresses() throws IOException {
    String host = "db." + namespace + ".test";
    ok("config", "put", "cart.yaml", file("a", "db:\n  url: " + host + "\n"));
    ok("config", "put", host + ".txt", file("a", (host + "\n").repeat(12)));
    ok("register", "orders", "primary", "--address", host, "--port", "5432");

    List<String> lines = ok("search", host).out().lines().toList();
    assertEquals(List.of("cart.yaml:2: url: " + host, host + ".txt"), lines.subList(0, 2));
    assertEquals(
        List.of(
            host + ".txt: further matching lines: 2",
            "orders: instance primary at " + host + ":5432"),
        lines.subList(12, lines.size()));
    assertEquals("cart.yaml", ok("search", "DB.URL", "--json").json().at("/items/0/item").asText());

    String other = namespace + "-other";
    ok("namespace", "create", other);
    assertContains("Nothing matches in namespace " + other, ok("-n", other, "search", host).err());
    assertContains(namespace + "/cart.yaml:2: ", ok("-n", other, "search", "-A", host).out());
  }

  @Test
  void continuesAfterAnEmptyPage() throws IOException {
    String first = "{\"items\": [], \"next\": \"b\"}";
    String last = "{\"items\": [{\"item\": \"late.yaml\", \"name\": {}}]}";
    try (var server =
        new StubServer(exchange ->
            StubServer.respond(
                exchange,
                exchange.getRequestURI().getQuery().contains("cursor=b") ? last : first))) {
      assertEquals("late.yaml\n", ok("search", "late", "--url", server.url()).out());
    }
  }
}

package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The items of a record, and the filters that find them. */
class AuditItemsTest extends AuditLogFixture {
  private static final String CONFIGS = "namespaces/shop/configs";

  private static AuditFilter filter(String field, String text) {
    return new AuditFilter(0, Long.MAX_VALUE, Map.of(field, text));
  }

  @Test
  void spreadsALargeChangeOverBoundedLines() throws Exception {
    List<String> items = IntStream.range(0, 10_000).mapToObj(i -> CONFIGS + "/" + i).toList();
    try (AuditLog log = open(UNLIMITED)) {
      record(log, entry(CONFIGS, "", AuditOutcome.DONE).withItems(items));
      List<String> lines = searchAll(log, AuditFilter.ALL);
      int named = 0;
      for (String line : lines) {
        assertTrue(line.length() < 2 * AuditLimits.ITEMS_CHARS_MAX);
        named += line.split(CONFIGS + "/", -1).length - 1;
      }
      assertEquals(items.size(), named);
      assertTrue(lines.get(1).contains("\"part\":\"2/" + lines.size() + "\""));
      for (int i : new int[] {0, 300, 301, 9_999}) {
        assertEquals(1, searchAll(log, filter(AuditFilter.SUBJECT, items.get(i))).size());
      }
      assertEquals("", log.verify(null).fault());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "action, reveal, 1",
    "action, SECRET., 1",
    "action, jane, 0",
    "subject, cart.yml, 1",
    "subject, WEB/cart, 1",
    "subject, \"ü\", 1",
    "subject, namespaces/shop, 1",
    "subject, namespaces/shop/, 1",
    "subject, namespaces/sho, 0",
    "subject, shop/web/cart.yml, 1",
    "subject, shop/cart.yml, 0",
    "subject, hop/web/cart.yml, 0",
    "subject, message, 0",
    "who, Jane, 1",
    "who, eve, 1",
    "who, ann, 0",
    "author, ANN, 1",
    "from, 10.0.0.17, 1",
    "from, 10.0.0.1, 0",
  })
  void matchesPartsOfNamesInAnyCase(String field, String text, int matches) throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      var done = AuditOutcome.DONE;
      var reveal =
          new AuditEntry(
              "sso:jane.doe",
              "",
              "ann",
              "10.0.0.17",
              "secret.reveal",
              "nacos",
              "message",
              done,
              null,
              0,
              Map.of());
      record(log, reveal.withItems(List.of(CONFIGS + "/web/Cart.yml", CONFIGS + "/\"Ü\"")));
      record(log, new AuditEntry("", "", "Eve", "", "a", "b", "", done, null, 0, Map.of()));
      assertEquals(matches, searchAll(log, filter(field, text)).size());
    }
  }

  @Test
  void continuesALogWhoseRecordsHaveNoItems() throws Exception {
    String released =
        """
        {"node":"n1","number":1,"at":"2027-01-01T00:00:00.000Z","action":"config.put",\
        "subject":"namespaces/shop/configs/cart.yml","outcome":"done","facts":{},"previous":""}
        """;
    Files.writeString(AuditFile.at(directory, 1, 1_798_761_600_000L).path(), released);
    try (AuditLog log = open(UNLIMITED)) {
      record(log, entry(CONFIGS, "", AuditOutcome.DONE).withItems(List.of(CONFIGS + "/cart.yml")));
      assertEquals(new ChainVerification(1, 2, "", List.of()), log.verify(null));
      assertEquals(2, searchAll(log, filter(AuditFilter.SUBJECT, "cart.yml")).size());
    }
  }
}

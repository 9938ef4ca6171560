package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests searches of one node's log, and the merging of several nodes' pages. */
@Tag("gate")
class AuditPagingTest extends AuditLogFixture {

  @Test
  void searchesByFieldAndTimeWithPaging() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      for (int i = 0; i < 10; i++) {
        record(
            log,
            entry("namespaces/" + (i % 2 == 0 ? "shop" : "shop2") + "/x", "", AuditOutcome.DONE));
        clock.addAndGet(1_000);
      }
      record(log, entry("other", "\"subject\":\"namespaces/shop\"", AuditOutcome.DONE));
      AuditFilter shop =
          new AuditFilter(0, Long.MAX_VALUE, Map.of(AuditFilter.SUBJECT, "namespaces/shop"));
      assertEquals(List.of(1L, 3L, 5L, 7L, 9L), numbers(searchAll(log, shop)));

      AuditSearchResult newest = log.search(new AuditQuery(shop, true, null, 2));
      assertEquals(List.of(9L, 7L), numbers(newest.lines()));
      AuditSearchResult rest = log.search(new AuditQuery(shop, true, newest.resumeAfter(), 9));
      assertEquals(List.of(5L, 3L, 1L), numbers(rest.lines()));
      assertNull(rest.resumeAfter());

      long start = 1_800_000_000_000L;
      AuditFilter timeRange =
          new AuditFilter(start + 2_000, start + 4_000, Map.of(AuditFilter.ACTION, "config"));
      assertEquals(List.of(3L, 4L, 5L), numbers(searchAll(log, timeRange)));
      assertEquals(
          List.of(),
          searchAll(log, new AuditFilter(0, Long.MAX_VALUE, Map.of(AuditFilter.ACTION, "delete"))));
    }
  }

  /** A page must end where a node stopped searching, because that node may have more records. */
  @Test
  void mergesPagesWithoutSkippingRecords() throws Exception {
    List<String> firstNode = lines("n1", 1, 2, 3, 4, 5, 6);
    List<String> secondNode = lines("n2", 10, 20, 30);
    List<String> collected = new ArrayList<>();
    AuditPosition before = null;
    do {
      ClusterAuditLog.MergedPage page =
          ClusterAuditLog.merge(
              List.of(searchResult(firstNode, before, 2), searchResult(secondNode, before, 2)),
              2,
              Collections.emptySortedSet());
      collected.addAll(page.lines());
      before = page.next();
    } while (before != null);
    List<Long> times = collected.stream().map(line -> positionOf(line).atMillis()).toList();
    assertEquals(List.of(30L, 20L, 10L, 6L, 5L, 4L, 3L, 2L, 1L), times);
  }

  private static AuditSearchResult searchResult(
      List<String> lines, @Nullable AuditPosition before, int max) {
    List<String> matching =
        lines.stream()
            .filter(line -> before == null || positionOf(line).compareTo(before) < 0)
            .sorted((one, other) -> positionOf(other).compareTo(positionOf(one)))
            .collect(Collectors.toList());
    return matching.size() <= max
        ? new AuditSearchResult(matching, null)
        : new AuditSearchResult(matching.subList(0, max), positionOf(matching.get(max - 1)));
  }

  @Test
  void everyFilterFieldIsWritten() {
    String line =
        AuditLine.encode(
            new AuditPosition(1, "n1", 1),
            new AuditEntry(
                "a", "token", "b", "c", "d", "e", "f", AuditOutcome.DONE, "g", 1, Map.of()),
            "");
    for (String field :
        Set.of(
            AuditFilter.WHO,
            AuditFilter.KIND,
            AuditFilter.AUTHOR,
            AuditFilter.FROM,
            AuditFilter.ACTION,
            AuditFilter.SUBJECT,
            AuditFilter.OUTCOME)) {
      assertTrue(line.contains("\"" + field + "\":\""), field);
    }
  }
}

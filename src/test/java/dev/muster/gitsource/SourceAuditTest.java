package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.PendingEvents;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The audit records of a source name the items of each commit. */
class SourceAuditTest extends SourceFixture {
  private static final String CONFIGS = "namespaces/" + NS + "/configs/";

  private List<List<String>> recordedItems() {
    return PendingEvents.of(store.local()).stream().map(AuditEntry::items).toList();
  }

  @Test
  void namesOnlyTheFilesThatACommitChanges() {
    follow("cart.yml", "a: 1", "till.yml", "a: 1");
    push("cart.yml", "a: 2");
    assertEquals(
        List.of(List.of(CONFIGS + "cart.yml", CONFIGS + "till.yml"), List.of(CONFIGS + "cart.yml")),
        recordedItems());
  }
}

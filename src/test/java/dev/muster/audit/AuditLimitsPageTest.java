package dev.muster.audit;

import static dev.muster.LimitsPage.mebibytes;
import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditLimitsPageTest {
  @Test
  void documentsLimits() {
    LimitsPage.assertTable(
        "reference/limits.md",
        "Audit log, per node",
        List.of(
            row("Text field (truncated)", number(AuditLimits.TEXT_CHARS_MAX) + " characters"),
            row("Item names per record", number(AuditLimits.ITEMS_CHARS_MAX) + " characters"),
            row(
                "Denied or failed requests recorded per address",
                number(AuditLimits.FAILURES_PER_ADDRESS_MAX) + " a minute"),
            row(
                "Denied or failed requests recorded in total",
                number(AuditLimits.FAILURES_MAX) + " a minute"),
            row(
                "Retention in days",
                number(AuditLimits.RETENTION_MIN.toDays())
                    + " to "
                    + number(AuditLimits.RETENTION_MAX.toDays())),
            row("Records scanned per page", mebibytes(AuditLimits.SEARCH_BYTES_MAX))));
  }
}

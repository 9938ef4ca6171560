package dev.muster.protocol.rest.coordination;

import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import dev.muster.audit.AuditEvents;
import dev.muster.coordination.CoordinationLimits;
import dev.muster.service.RequestLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class RecipeLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("Name, group member id", number(CoordinationLimits.NAME_LENGTH_MAX) + " characters"),
        row("Items per queue, including held items", number(CoordinationLimits.QUEUE_ITEMS_MAX)),
        row("Queue item size", kibibytes(CoordinationLimits.QUEUE_ITEM_BYTES_MAX)),
        row("Members per group", number(CoordinationLimits.GROUP_MEMBERS_MAX)),
        row("Member data", kibibytes(CoordinationLimits.MEMBER_DATA_BYTES_MAX)),
        row("Members per double barrier", number(CoordinationLimits.BARRIER_MEMBERS_MAX)),
        row("Wait per request in seconds", number(RequestLimits.WAIT_SECONDS_MAX)));
  }

  @Test
  void documentsLockLimits() {
    LimitsPage.assertTable(
        "reference/limits.md",
        "Locks, elections, semaphores",
        List.of(
            row("Name", number(CoordinationLimits.NAME_LENGTH_MAX) + " characters"),
            row("Holders, waiters (each)", number(CoordinationLimits.CONTENDERS_MAX)),
            row("Locks acquired together", number(CoordinationLimits.LOCKS_PER_CLAIM_MAX)),
            row("Fences per write", number(CoordinationLimits.FENCES_PER_WRITE_MAX)),
            row("Permits per semaphore", number(CoordinationLimits.PERMITS_MAX)),
            row("Lock delay", number(CoordinationLimits.LOCK_DELAY_MILLIS_MAX / 1_000) + " s"),
            row("Claim note", number(CoordinationLimits.NOTE_BYTES_MAX) + " bytes"),
            row("Leader proclamation", kibibytes(CoordinationLimits.PROCLAMATION_BYTES_MAX)),
            row("Wait per request in seconds", number(RequestLimits.WAIT_SECONDS_MAX)),
            row("Records of forced operations", number(AuditEvents.RECORDS_MAX))));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Counters, queues, groups, barriers", rows());
  }

  private static String kibibytes(long value) {
    return number(value >> 10) + " KiB";
  }
}

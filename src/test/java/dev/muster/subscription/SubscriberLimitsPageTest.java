package dev.muster.subscription;

import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class SubscriberLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("Client name", number(SubscriberLimits.CLIENT_LENGTH_MAX) + " characters"),
        row(
            "`User-Agent` or query identifying a subscriber (then truncated and hashed)",
            number(SubscriberLimits.TEXT_LENGTH_MAX) + " characters"),
        row("Subscribers per service", number(SubscriberLimits.PER_SERVICE_MAX)),
        row("Subscribers in total", number(SubscriberLimits.PER_NODE_MAX)),
        row(
            "Seconds a disconnected subscriber is retained",
            number(SubscriberLimits.RETENTION_MILLIS / 1_000)),
        row("Concurrent drain waits", number(SubscriberLimits.DRAIN_CHECKS_MAX)),
        row("Unconfirmed subscribers listed", number(SubscriberLimits.UNCONFIRMED_LISTED_MAX)),
        row("Tracked configuration watches", number(SubscriberLimits.LISTENERS_MAX)),
        row(
            "Items tracked between polls (shared lists count once)",
            number(SubscriberLimits.IDLE_ITEMS_MAX)),
        row("Recent reads, one per client and target", number(SubscriberLimits.READS_MAX)),
        row("Recent reads per client", number(SubscriberLimits.READS_PER_CLIENT_MAX)),
        row(
            "Recent plain lookups, one per client and service",
            number(SubscriberLimits.LOOKUPS_MAX)),
        row("Watches listed per client", number(SubscriberLimits.CLIENT_SAMPLE_MAX)));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Subscribers, per node", rows());
  }
}

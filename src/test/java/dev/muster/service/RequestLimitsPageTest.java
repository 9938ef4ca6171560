package dev.muster.service;

import static dev.muster.LimitsPage.mebibytes;
import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import dev.muster.access.AccessLimits;
import dev.muster.access.ratelimit.RequestRate;
import dev.muster.config.delivery.Watchlist;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class RequestLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("Items per batch poll", number(Watchlist.ITEMS_MAX)),
        row("Watches per batch poll", number(RequestLimits.POLL_WATCHES_MAX)),
        row("Delivery reports per request", number(RequestLimits.REPORTS_MAX)),
        row("Batch poll body", mebibytes(RequestLimits.POLL_BODY_BYTES_MAX)),
        row("Bulk instance request body", mebibytes(RequestLimits.BULK_BODY_BYTES_MAX)),
        row("Push event from a Git host", mebibytes(RequestLimits.PUSH_EVENT_BYTES_MAX)),
        row(
            "Content per batch poll or list response",
            mebibytes(RequestLimits.CONTENTS_BYTES_MAX) + ", or one item"),
        row("Content scanned per search page", mebibytes(RequestLimits.SEARCH_BYTES_MAX)),
        row("Search text", number(RequestLimits.SEARCH_CHARS_MAX) + " characters"),
        row("Concurrent key searches per node", number(RequestLimits.CONCURRENT_KEY_SEARCHES_MAX)),
        row(
            "Instances scanned per Prometheus response",
            number(RequestLimits.PROMETHEUS_INSTANCES_MAX)),
        row("Prometheus response size", mebibytes(RequestLimits.PROMETHEUS_BYTES_MAX)),
        rates("identity", RequestRate.IDENTITY_READS, RequestRate.IDENTITY_WRITES),
        rates("namespace", RequestRate.NAMESPACE_READS, RequestRate.NAMESPACE_WRITES),
        row("Rate limit burst", "the allowance for %d s", AccessLimits.BURST_SECONDS));
  }

  private static String rates(String subject, RequestRate reads, RequestRate writes) {
    return row(
        "Requests per second per node and " + subject,
        "%,d reads, %,d writes; [can be set](configuration.md#limits)",
        reads.perSecondDefault(),
        writes.perSecondDefault());
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "REST API", rows());
  }
}

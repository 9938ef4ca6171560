package dev.muster.webhook;

import static dev.muster.LimitsPage.assertTable;
import static dev.muster.LimitsPage.row;

import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.RetryAfter;
import dev.muster.outbox.ItemNames;
import dev.muster.outbox.Outbox;
import java.util.List;
import org.junit.jupiter.api.Test;

class WebhookLimitsPageTest {
  @Test
  void documentsTheLimits() {
    assertTable(
        "reference/limits.md",
        "Webhooks",
        List.of(
            row("Webhooks per namespace", "%,d", WebhookWriter.PER_NAMESPACE_MAX),
            row("URL", "%,d characters", HttpUrl.LENGTH_MAX),
            row("Pending events per webhook", "%,d", Outbox.PENDING_MAX),
            row(
                "Finished deliveries retained per webhook",
                "%1$,d delivered and %1$,d failed",
                Outbox.LOG_ENTRIES_MAX),
            row(
                "Items named in an event",
                "%,d, or %,d characters",
                ItemNames.LISTED_MAX,
                ItemNames.LISTED_LENGTH_MAX),
            row(
                "Summary, message or comment in an event (truncated)",
                "%,d characters",
                Outbox.TEXT_LENGTH_MAX),
            row("Time to respond", "%d s", HttpSender.TIMEOUT.toSeconds()),
            row("Wait for `Retry-After`", "%d minutes", RetryAfter.MAX.toMinutes()),
            row("Webhooks with a request in flight", "%,d", Dispatcher.IN_FLIGHT_MAX)));
  }
}

package dev.muster.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.State;
import org.junit.jupiter.api.Test;

class RestoredWebhooksTest {
  @Test
  void aRestoreDisablesWebhooksAndKeepsTheirSettings() {
    var fixture = new WebhookFixture();
    fixture.putWebhook("a", "config.*");
    State saved = fixture.store.local();
    assertFalse(fixture.outbox("a").isDisabled());

    State restored = saved.restoredAt(1_000, 1_000_000, ClusterRestore.pauses(saved));

    Webhook webhook = Webhook.listAll(restored).getFirst();
    assertTrue(new Outbox(restored, webhook).isDisabled());
    assertEquals(fixture.outbox("a").webhook().settings(), webhook.settings());
  }
}

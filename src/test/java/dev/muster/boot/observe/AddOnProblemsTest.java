package dev.muster.boot.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.certificate.Validity;
import dev.muster.config.JsonRecords;
import dev.muster.config.rollout.MetricServer;
import dev.muster.discovery.health.probe.Certificates;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddOnProblemsTest {
  private final WebhookFixture hooks = new WebhookFixture();

  @AfterEach
  void close() {
    hooks.store.close();
  }

  @Test
  void onlyTheWebhookWithAFullQueueIsListed() {
    hooks.putWebhook("busy");
    hooks.putWebhook("idle");
    var event = new Notification(EventType.CONFIG_PUBLISHED, "shop", "", Map.of());
    for (int i = 1; i < Outbox.PENDING_MAX; i++) {
      hooks.commit(hooks.outbox("busy").add(event));
    }
    hooks.commit(hooks.outbox("idle").add(event));
    assertEquals(List.of(), AddOnScan.alerting(hooks.store));

    hooks.commit(hooks.outbox("busy").add(event));
    assertEquals(List.of("WEBHOOK_DROPPING busy"), AddOnScan.alerting(hooks.store));
    hooks.commit(List.of(new Change.Delete(Webhook.path("shop", "busy"))));
    assertEquals(List.of(), AddOnScan.alerting(hooks.store));
  }

  @Test
  void aStoredCaIsListedBeforeAndAfterItExpires(@TempDir Path directory) throws Exception {
    var ca = Certificates.of(directory, "dns:prometheus");
    var validity = Validity.of((X509Certificate) ca.keys().getCertificate("server"));
    var server = new MetricServer("https://prometheus", "", "", ca.certificate(), 10);
    var path = MetricServer.path("shop");
    hooks.nowMillis = validity.start().toEpochMilli();
    hooks.commit(
        List.of(
            new Change.Ensure(path.parent(), NodeLifetime.persistent()),
            new Change.Put(path, JsonRecords.encode(server), Change.attributes(Map.of()))));
    assertEquals(List.of(), AddOnScan.alerting(hooks.store));
    for (int days : List.of(-3, 1)) {
      hooks.nowMillis = validity.end().plus(Duration.ofDays(days)).toEpochMilli();
      assertEquals(List.of("CA_EXPIRING Prometheus"), AddOnScan.alerting(hooks.store));
    }
  }
}

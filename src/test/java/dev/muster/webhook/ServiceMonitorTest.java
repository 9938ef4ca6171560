package dev.muster.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.leader.JobRunner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServiceMonitorTest {
  private static final Path WEB = InstanceKey.servicePath("shop", "web");

  private final WebhookFixture fixture = new WebhookFixture();
  private JobRunner monitor;

  @BeforeEach
  void start() {
    fixture.putWebhook("a", "service.*");
    changeLeader();
  }

  private void changeLeader() {
    monitor =
        fixture.lead(
            new JobRunner(
                fixture.store,
                Runnable::run,
                leadership -> new ServiceMonitor(leadership, () -> fixture.nowMillis)));
  }

  private void set(String id, Health health) {
    InstanceStatus status = InstanceStatus.none().withComponentHealth("check:a", health, "", 0);
    fixture.commit(
        List.of(
            new Change.Ensure(WEB, NodeLifetime.persistent()),
            new Change.Put(WEB.child(id), Bytes.EMPTY, status.attributes())));
  }

  private void assertEventsAfterTick(String... types) {
    monitor.tick(0);
    assertEquals(List.of(types), fixture.deliveries("a").stream().map(Delivery::type).toList());
  }

  @Test
  void reportsEachChangeOnceAcrossLeaders() {
    set("1", Health.PASSING);
    set("2", Health.PASSING);
    assertEventsAfterTick();
    set("1", Health.CRITICAL);
    assertEventsAfterTick();
    set("2", Health.WARNING);
    changeLeader();
    assertEventsAfterTick("service.down");
    changeLeader();
    assertEventsAfterTick("service.down");
    set("1", Health.PASSING);
    assertEventsAfterTick("service.down", "service.recovered");
  }

  @Test
  void reportsAVanishedServiceAndEventuallyForgetsIt() {
    set("1", Health.PASSING);
    assertEventsAfterTick();
    fixture.commit(List.of(new Change.DeleteSubtree(WEB)));
    assertEventsAfterTick("service.down");
    fixture.nowMillis += ServiceMonitor.FORGET_MILLIS;
    assertEventsAfterTick("service.down");
    set("1", Health.PASSING);
    assertEventsAfterTick("service.down");
  }

  @Test
  void givesANewServiceTimeToStart() {
    set("1", Health.CRITICAL);
    assertEventsAfterTick();
    fixture.nowMillis += ServiceMonitor.STARTUP_MILLIS;
    assertEventsAfterTick("service.down");
  }

  @Test
  void removesItsMarkersWithTheLastWebhook() {
    set("1", Health.PASSING);
    assertEventsAfterTick();
    fixture.commit(List.of(new Change.Delete(Webhook.path("shop", "a"))));
    monitor.tick(0);
    assertEquals(Map.of(), fixture.store.local().tree().find(ServiceMonitor.MARKERS).children());
  }
}

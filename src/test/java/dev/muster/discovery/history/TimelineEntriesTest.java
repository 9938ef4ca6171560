package dev.muster.discovery.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.service.timeline.EntryKind;
import dev.muster.service.timeline.ServiceEntries;
import dev.muster.service.timeline.Timeline;
import dev.muster.service.timeline.TimelineEntry;
import dev.muster.service.timeline.Undo;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a timeline makes of the services' histories, and when their entries can be undone. */
class TimelineEntriesTest extends HistoryFixture {
  private final HostMaintenance hosts = new HostMaintenance(store, statusWriter, Runnable::run);

  private void edit(String service, UnaryOperator<ServiceSettings> change) {
    new ServiceSettingsStore(Actor.attributing(store, "bob"))
        .update("shop", service, null, change)
        .join();
  }

  private void weigh(String service, int weight) {
    edit(service, old -> old.withWeights(List.of(new WeightRule(Selector.all(), weight))));
  }

  private static ServiceSettings owned(ServiceSettings old) {
    return new ServiceSettings(
        "team", "", old.metadata(), 0.5, old.protectionMaxMillis(), old.weights(), 1, false);
  }

  private void publish(String item, String text) {
    var content = new Content("application/yaml", Bytes.utf8(text));
    new DirectChanges(store)
        .put(
            "shop",
            item,
            content,
            MetadataChange.NONE,
            Publication.ANONYMOUS,
            new Precondition.None())
        .join()
        .orThrow();
  }

  private List<TimelineEntry> entries() {
    return ServiceEntries.of(store.local(), "shop", "cart");
  }

  private TimelineEntry newest() {
    advance(1_000);
    return entries().getFirst();
  }

  private @Nullable Undo undoOf(TimelineEntry entry) {
    return entries().stream()
        .filter(each -> each.revision() == entry.revision())
        .findFirst()
        .orElseThrow()
        .undo();
  }

  private static String describe(TimelineEntry entry) {
    return "%s by %s: %s -> %s"
        .formatted(entry.kind(), entry.actor(), entry.before(), entry.after());
  }

  @Test
  void aWeightRuleIsOneEntryThatStandsUntilItsFieldChanges() {
    start(1, 3);
    weigh("cart", 0);
    advance(HistoryLimits.DEGRADED_AFTER_MILLIS + 2_000);
    TimelineEntry zero = newest();
    assertEquals("WEIGHTS by bob: weights: default -> weights: 0 for all", describe(zero));
    assertEquals(new Undo.RestoreSettings("cart", null, zero.revision()), zero.undo());
    assertEquals(2, entries().size());

    edit("cart", TimelineEntriesTest::owned);
    assertNull(undoOf(zero), "the history does not show yet what has changed");
    long later = newest().revision();
    assertEquals(
        new Undo.RestoreSettings("cart", owned(ServiceSettings.DEFAULT), later), undoOf(zero));

    weigh("cart", 5);
    weigh("cart", 0);
    assertEquals("WEIGHTS by bob: weights: 5 for all -> weights: 0 for all", describe(newest()));
    assertNull(undoOf(zero), "the same value is somebody else's decision now");
  }

  @Test
  void aNewLeaderInventsNoEarlierSettings() {
    start(1, 1);
    weigh("cart", 5);
    advance(1_000);
    weigh("cart", 0);
    electLeader();

    assertEquals("SETTINGS by bob: null -> null", describe(newest()));
    assertTrue(entries().stream().allMatch(each -> each.undo() == null));
  }

  @Test
  void manyEditsDoNotPushOutAnOutage() {
    start(1, 1);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    for (int weight = 1; weight <= 150; weight++) {
      weigh("cart", weight);
    }

    assertEquals(
        "WEIGHTS by bob: weights: 149 for all -> weights: 150 for all", describe(newest()));
    assertTrue(entries().stream().anyMatch(each -> each.kind() == EntryKind.OUTAGE));
  }

  @Test
  void aDrainStandsUntilItIsCancelled() {
    start(1, 2);
    long revision = drains.begin(key(1), ANN).join().revision();
    TimelineEntry drain = newest();
    assertEquals("DRAIN by ann: serving -> drained", describe(drain));
    assertEquals(new Undo.CancelDrains("cart", Map.of("cart-1", revision)), drain.undo());

    drains.end(key(1), ANN).join();
    drains.begin(key(1), ANN).join();
    assertNull(undoOf(drain));
    assertNotNull(newest().undo());
    assertNull(undoOf(drain));
  }

  @Test
  void aMaintenanceStandsWithoutItsInstancesUntilItEnds() {
    start(1, 2);
    hosts.by("ann").begin("10.0.0.2", "new disk");
    TimelineEntry maintenance = newest();
    assertEquals("MAINTENANCE by ann: serving -> maintenance", describe(maintenance));
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    var undo = assertInstanceOf(Undo.EndMaintenance.class, undoOf(maintenance));
    assertEquals(Set.of("10.0.0.2"), undo.hosts().keySet());

    hosts.end("10.0.0.2");
    hosts.by("bob").begin("10.0.0.2", "new disk");
    assertNull(undoOf(maintenance));
    assertThrows(MusterException.class, () -> undo.hosts().forEach(hosts::end));
    assertNotNull(HostMaintenance.maintenanceReason(store.local(), "10.0.0.2"));
  }

  private List<EntryKind> kindsForOrders(String callerAddress, int untracked) {
    var consumer =
        new ServiceConsumer(
            new ClientIdentity(null, callerAddress, "", ""), new TreeSet<>(Set.of("cart")), 0);
    var consumers = new SubscriptionListing<>(List.of(consumer), 1, 0, untracked, new TreeSet<>());
    return Timeline.ofApplication(store.local(), "shop", "orders", consumers).since(0).stream()
        .map(TimelineEntry::kind)
        .toList();
  }

  @Test
  void anApplicationHasTheOutagesButNotTheDeploymentsOfTheServicesThatItAsksFor() {
    start(new InstanceKey("shop", "orders", "orders-1"), registration(100));
    start(1, 2);
    publish("orders.yml", "a: 1");
    publish("cart.yml", "a: 1");
    drains.begin(key(1), ANN).join();
    deregister(1);
    advance(HistoryLimits.AT_ONCE_MILLIS + 1_000);
    deregister(2);
    advance(1_000);

    var own = List.of(EntryKind.CHANGE, EntryKind.DEPLOYMENT);
    var all = List.of(EntryKind.OUTAGE, EntryKind.CHANGE, EntryKind.DEPLOYMENT);
    assertEquals(all, kindsForOrders("10.0.0.101", 0));
    assertEquals(own, kindsForOrders("10.0.0.102", 0));
    assertEquals(all, kindsForOrders("10.0.0.102", 1), "an unknown consumer may be one of its own");
  }

  @Test
  void pagesOfAnySizeHaveEachEntryOnce() {
    var random = new Random(1);
    for (int i = 1; i <= 200; i++) {
      if (random.nextInt(4) == 0) {
        weigh("service-" + random.nextInt(5), i);
      } else {
        publish("item-" + random.nextInt(20) + ".yml", "a: " + i);
      }
      advance(random.nextInt(3) * 250L);
    }
    advance(1_000);
    Timeline timeline = Timeline.ofNamespace(store.local(), "shop");
    List<Long> all = timeline.since(0).stream().map(TimelineEntry::revision).toList();
    assertEquals(200, all.size());
    assertEquals(all.stream().sorted().toList().reversed(), all);

    for (int limit : List.of(1, 7, 200)) {
      List<Long> paged = new ArrayList<>();
      for (Timeline.Position at = Timeline.Position.START; at != null; ) {
        Timeline.Slice slice = timeline.page(at, limit);
        slice.entries().forEach(each -> paged.add(each.revision()));
        at = slice.next();
      }
      assertEquals(all, paged);
    }
  }
}

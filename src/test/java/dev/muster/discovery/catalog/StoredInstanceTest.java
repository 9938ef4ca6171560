package dev.muster.discovery.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.replicated.LocalStore;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.OptionalLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoredInstanceTest {
  private static final InstanceKey KEY = new InstanceKey("shop", "cart", "c1");
  private static final Instance INSTANCE = Instance.of("10.0.0.1", 80);
  private static final List<CheckSpec> CHECKS = List.of(new CheckSpec.Tcp(CheckSettings.of("a")));

  private final LocalStore store = new LocalStore();

  @BeforeEach
  void register() {
    submit(new Change.Ensure(KEY.servicePath(), NodeLifetime.persistent()));
    submit(Change.Create.persistent(KEY.path(), encode(INSTANCE)));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void allReadersShareOneDecoding() {
    StoredInstance stored = StoredInstance.of(node());
    Node service = store.local().tree().find(KEY.servicePath());

    assertEquals(INSTANCE, stored.instance());
    assertSame(
        stored.instance(),
        StoredInstance.of(Selection.ALL.select(service).get(0).node()).instance());
    assertSame(stored.instance(), view().instance());
    assertSame(stored.listedJson(), view().json());
    assertSame(stored.checks(), StoredInstance.of(node().data()).checks());
  }

  @Test
  void aStatusChangeDecodesOnlyTheStatus() {
    Instance before = view().instance();
    for (Health health : List.of(Health.WARNING, Health.CRITICAL)) {
      var status = InstanceStatus.of(node()).withComponentHealth("check:a", health, "slow", 1);
      submit(new Change.SetAttributes(KEY.path(), status.attributes()));

      assertEquals(status, InstanceStatus.of(node()));
      assertSame(InstanceStatus.of(node()), InstanceStatus.of(node()));
      assertSame(before, view().instance());
    }
  }

  @Test
  void newDataIsDecodedAgain() {
    Node old = node();
    Instance before = view().instance();
    submit(new Change.SetData(KEY.path(), encode(INSTANCE.withWeight(2))));

    assertEquals(2, view().instance().weight());
    assertSame(before, StoredInstance.of(old).instance());
  }

  @Test
  void theCacheDoesNotKeepDataAlive() {
    var data = new WeakReference<>(decodeAllParts(encode(INSTANCE)));

    Awaitility.await()
        .until(() -> {
          System.gc();
          return data.refersTo(null);
        });
  }

  private static Bytes decodeAllParts(Bytes data) {
    StoredInstance stored = StoredInstance.of(data);
    assertEquals(INSTANCE, stored.instance());
    assertEquals(CHECKS, stored.checks());
    assertEquals(data, stored.json());
    return data;
  }

  @Test
  void anUnreadablePartFailsOnlyItsOwnReaders() {
    String listed = "{\"address\":\"not a host\",\"graceSeconds\":2";
    StoredInstance stored = StoredInstance.of(Bytes.utf8(listed + ",\"checks\":[{}]}"));

    assertThrows(InvalidInstanceException.class, stored::instance);
    assertThrows(InvalidInstanceException.class, stored::checks);
    assertEquals(listed + "}", stored.listedJson().utf8());
    assertEquals(OptionalLong.of(2_000), stored.graceMillis());
  }

  @Test
  void scansAreNotMisledByMetadata() {
    Instance labelled = INSTANCE.withMetadata("zone", "a").withMetadata("b", "\"checks\":[{");
    assertTrue(StoredInstance.hasChecks(node().data()));
    submit(new Change.SetData(KEY.path(), StoredInstance.encode(labelled, null, List.of(), null)));

    assertFalse(StoredInstance.hasChecks(node().data()));
    assertEquals("10.0.0.1", StoredInstance.scanAddress(node()));
    assertNull(StoredInstance.scanZone(node()));
  }

  private static Bytes encode(Instance instance) {
    return StoredInstance.encode(instance, null, CHECKS, null);
  }

  private Node node() {
    return store.local().tree().find(KEY.path());
  }

  private InstanceView view() {
    return ServiceView.at(store.local(), "shop", "cart").instance(KEY.id()).orElseThrow();
  }

  private void submit(Change change) {
    store.submit(new Command.Transact(List.of(), List.of(change))).join();
  }
}

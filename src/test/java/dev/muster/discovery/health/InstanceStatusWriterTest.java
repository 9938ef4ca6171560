package dev.muster.discovery.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.discovery.InterleavedStore;
import dev.muster.discovery.health.InstanceStatusWriter.HealthResult;
import dev.muster.discovery.health.InstanceStatusWriter.UpdateOutcome;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InstanceStatusWriterTest {
  private static final InstanceKey KEY = new InstanceKey("shop", "cart", "cart-1");
  private static final String WEB = InstanceStatus.CHECK + "web";
  private static final long NOW = 77;

  private final LocalStore local = new LocalStore();
  private final InterleavedStore store = new InterleavedStore(local);
  private final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  private final InstanceRegistry registry =
      new InstanceRegistry(
          local, new Sessions(local, heartbeats), heartbeats, AddressPolicy.NONE, () -> 0);
  private final InstanceStatusWriter statusWriter = new InstanceStatusWriter(store, () -> NOW);
  private final InstanceStatusWriter otherNode = new InstanceStatusWriter(local, () -> NOW);

  @BeforeEach
  void register() throws Exception {
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services("shop"), NodeLifetime.persistent()));
    get(local.submit(new Command.Transact(List.of(), changes)));
    get(registry.register(KEY, Registration.of("10.0.0.1", 8080)));
  }

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void writesResultOnce() throws Exception {
    assertEquals(UpdateOutcome.WRITTEN, get(statusWriter.report(result(WEB, Health.CRITICAL))));
    assertEquals(Health.CRITICAL, InstanceStatus.health(node()));
    assertEquals("own", node().attributes().get("lease"), "other attributes are unchanged");
    long revision = local.local().revision();
    assertEquals(UpdateOutcome.UNCHANGED, get(statusWriter.report(result(WEB, Health.CRITICAL))));
    assertEquals(revision, local.local().revision());
  }

  @Test
  void keepsBothConcurrentResults() throws Exception {
    store.beforeNextCommand(
        () -> otherNode.report(result(InstanceStatus.HEARTBEAT, Health.WARNING)).join());
    assertEquals(UpdateOutcome.WRITTEN, get(statusWriter.report(result(WEB, Health.CRITICAL))));
    InstanceStatus status = InstanceStatus.of(node());
    assertEquals(Health.CRITICAL, status.health(WEB));
    assertEquals(Health.WARNING, status.health(InstanceStatus.HEARTBEAT));
  }

  @Test
  void dropsResultForReplacedRegistration() throws Exception {
    HealthResult result = result(WEB, Health.CRITICAL);
    store.beforeNextCommand(() -> {
      registry.deregister(KEY, Requester.ANYONE).join();
      registry.register(KEY, Registration.of("10.0.0.1", 8080)).join();
    });
    assertEquals(UpdateOutcome.GONE, get(statusWriter.report(result)));
    assertEquals(Health.PASSING, InstanceStatus.health(node()));
    assertEquals(UpdateOutcome.GONE, get(statusWriter.report(result)));
  }

  @Test
  void changedRegistrationResetsOnlyReportedHealth() throws Exception {
    long created = created(KEY);
    String expiry = "no heartbeat for 15 s";
    get(
        statusWriter.report(
            new HealthResult(KEY, created, InstanceStatus.LEASE, Health.CRITICAL, expiry)));
    get(statusWriter.report(result(InstanceStatus.HEARTBEAT, Health.WARNING)));
    get(registry.register(KEY, Registration.of("10.0.0.2", 8080)));
    InstanceStatus status = InstanceStatus.of(node());
    assertEquals(Health.CRITICAL, status.health(InstanceStatus.LEASE));
    assertEquals(Health.PASSING, status.health(InstanceStatus.HEARTBEAT));
  }

  @Test
  void batchesManyResults() throws Exception {
    List<HealthResult> results = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      InstanceKey key = new InstanceKey("shop", "cart", "cart-x" + i);
      get(registry.register(key, Registration.of("10.0.0.1", 8080)));
      results.add(
          new HealthResult(key, created(key), InstanceStatus.HEARTBEAT, Health.CRITICAL, "silent"));
    }
    long before = local.local().revision();
    int changes = get(statusWriter.reportAll(List.of(), List.of(), results, null));
    assertEquals(300, changes);
    long transactions = local.local().revision() - before;
    assertEquals((300 + Limits.BATCH_CHANGES_MAX - 1) / Limits.BATCH_CHANGES_MAX, transactions);
    results.forEach(result ->
        assertEquals(
            Health.CRITICAL, InstanceStatus.health(find(result.key())), result.toString()));
    assertEquals(0, get(statusWriter.reportAll(List.of(), List.of(), results, null)));
  }

  @Test
  void failedFenceRejectsAllResults() throws Exception {
    Guard fence = new Guard.Exists(Path.of("/nowhere"));
    int changes =
        get(
            statusWriter.reportAll(
                List.of(fence), List.of(), List.of(result(WEB, Health.CRITICAL)), null));
    assertEquals(0, changes);
    assertEquals(Health.PASSING, InstanceStatus.health(node()));
  }

  private HealthResult result(String component, Health health) {
    return new HealthResult(KEY, created(KEY), component, health, "because");
  }

  private long created(InstanceKey key) {
    return find(key).stat().createdRevision();
  }

  private Node node() {
    return find(KEY);
  }

  private Node find(InstanceKey key) {
    Node node = local.local().tree().find(key.path());
    assertNotNull(node, key.toString());
    return node;
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(30, TimeUnit.SECONDS);
  }
}

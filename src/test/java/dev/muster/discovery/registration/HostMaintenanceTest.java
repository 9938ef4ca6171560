package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.discovery.InterleavedStore;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Interrupted and concurrent changes of a host's maintenance. */
class HostMaintenanceTest {
  private static final Path CART = InstanceKey.servicePath("default", "cart");
  private static final String HOST = "10.0.0.1";

  private final LocalStore sharedStore = new LocalStore(() -> 1_000, Runnable::run);
  private final InterleavedStore store = new InterleavedStore(sharedStore);
  private final HostMaintenance hosts =
      new HostMaintenance(store, new InstanceStatusWriter(store, () -> 1_000), Runnable::run);
  private final HostMaintenance otherNode =
      new HostMaintenance(
          sharedStore, new InstanceStatusWriter(sharedStore, () -> 1_000), Runnable::run);

  @BeforeEach
  void register() {
    write(
        new Change.Ensure(Path.of("/muster"), NodeLifetime.persistent()),
        new Change.Ensure(InstanceKey.SERVICES, NodeLifetime.persistent()),
        new Change.Ensure(CART.parent(), NodeLifetime.persistent()),
        new Change.Ensure(CART, NodeLifetime.container()));
    for (int i = 0; i < 1_200; i++) {
      write(
          new Change.Create(
              CART.child("i" + i),
              Bytes.utf8("{\"address\":\"" + HOST + "\",\"port\":1}"),
              TreePMap.empty(),
              NodeLifetime.persistent(),
              false));
    }
  }

  @AfterEach
  void close() {
    sharedStore.close();
  }

  private void write(Change... changes) {
    assertInstanceOf(
        Reply.Done.class,
        sharedStore.submitFromOtherNode(new Command.Transact(List.of(), List.of(changes))));
  }

  private long drainedCount() {
    return InstanceKey.instances(sharedStore.local().tree().find(CART)).values().stream()
        .filter(Nodes::isDrained)
        .count();
  }

  @Test
  void updatesMoreInstancesThanOneBatch() {
    assertEquals(1_200, hosts.begin(HOST, "disk").instances());
    assertEquals(1_200, drainedCount());
    assertEquals(1_200, hosts.end(HOST).instances());
    assertEquals(0, drainedCount());
  }

  @Test
  void repeatingInterruptedEndUpdatesRemainingInstances() {
    hosts.begin(HOST, "disk");
    write(
        new Change.Delete(
            HostMaintenance.ALL.child(HOST))); // As if the server died before updating instances.
    assertEquals(1_200, hosts.end(HOST).instances());
    assertEquals(0, drainedCount());
    assertThrows(MusterException.class, () -> hosts.end(HOST));
  }

  @Test
  void beginDuringEndWins() {
    hosts.begin(HOST, "disk");
    store.beforeNextCommand(() -> {}); // Lets the deletion of the host's record pass.
    store.beforeNextCommand(() -> otherNode.begin(HOST, "disk again"));
    hosts.end(HOST);
    assertEquals(1_200, drainedCount());
  }

  @Test
  void endDuringBeginWins() {
    store.beforeNextCommand(() -> {}); // Lets the write of the host's record pass.
    store.beforeNextCommand(() -> otherNode.end(HOST));
    hosts.begin(HOST, "disk");
    assertEquals(0, drainedCount());
  }
}

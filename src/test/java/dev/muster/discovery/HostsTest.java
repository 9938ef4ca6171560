package dev.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Interrupted and concurrent changes of a host's maintenance. */
class HostsTest {
  private static final Path CART = InstanceKey.servicePath("default", "cart");
  private static final String HOST = "10.0.0.1";

  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final InterleavedStore store = new InterleavedStore(log);
  private final Hosts hosts = new Hosts(store, new Verdicts(store, () -> 1_000), Runnable::run);
  private final Hosts others = new Hosts(log, new Verdicts(log, () -> 1_000), Runnable::run);

  @BeforeEach
  void register() {
    write(
        new Change.Ensure(Path.of("/muster"), Life.persistent()),
        new Change.Ensure(InstanceKey.SERVICES, Life.persistent()),
        new Change.Ensure(CART.parent(), Life.persistent()),
        new Change.Ensure(CART, Life.container()));
    for (int i = 0; i < 1_200; i++) {
      write(
          new Change.Create(
              CART.child("i" + i),
              Bytes.utf8("{\"address\":\"" + HOST + "\",\"port\":1}"),
              TreePMap.empty(),
              Life.persistent(),
              false));
    }
  }

  @AfterEach
  void close() {
    log.close();
  }

  private void write(Change... changes) {
    assertInstanceOf(
        Reply.Done.class, log.submitElsewhere(new Command.Transact(List.of(), List.of(changes))));
  }

  private long out() {
    return InstanceKey.instances(log.local().tree().find(CART)).values().stream()
        .filter(InstanceStatus::isOut)
        .count();
  }

  @Test
  void moreThanAPortionIsTold() {
    assertEquals(1_200, hosts.begin(HOST, "disk").join().instances());
    assertEquals(1_200, out());
    assertEquals(1_200, hosts.end(HOST).join().instances());
    assertEquals(0, out());
  }

  @Test
  void anEndThatDidNotGetToAllIsRepeated() {
    hosts.begin(HOST, "disk").join();
    write(
        new Change.Delete(
            Hosts.ALL.child(HOST))); // As if the server died before updating instances.
    assertEquals(1_200, hosts.end(HOST).join().instances());
    assertEquals(0, out());
    CompletionException unknown =
        assertThrows(CompletionException.class, () -> hosts.end(HOST).join());
    assertTrue(unknown.getCause() instanceof MusterException);
  }

  @Test
  void whatBeginsWhileItEndsIsOut() {
    hosts.begin(HOST, "disk").join();
    store.beforeNextCommand(() -> {}); // the deletion of the host's record
    store.beforeNextCommand(() -> others.begin(HOST, "disk again").join());
    hosts.end(HOST).join();
    assertEquals(1_200, out());
  }

  @Test
  void whatEndsWhileItBeginsIsNotOut() {
    store.beforeNextCommand(() -> {}); // the write of the host's record
    store.beforeNextCommand(() -> others.end(HOST).join());
    hosts.begin(HOST, "disk").join();
    assertEquals(0, out());
  }
}

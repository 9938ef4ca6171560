package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.InterleavedStore;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.session.Sessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Two nodes that share a store. Tests can make one lag, or interleave writes with its commands. */
abstract class RegistryFixture {
  static final InstanceKey KEY = new InstanceKey("shop", "cart", "cart-1");
  static final Registration REGISTRATION = Registration.of("10.0.0.1", 8080);
  static final Registration CHANGED = Registration.of("10.0.0.2", 8080);
  static final Registration PERSISTENT = REGISTRATION.with(new Presence.Persistent());

  final LocalStore local = new LocalStore();
  final InterleavedStore store = new InterleavedStore(local);
  final MemoryHeartbeats heartbeats = new MemoryHeartbeats(store::catchUp);
  final Sessions sessions = new Sessions(store, heartbeats);
  final InstanceRegistry registry =
      new InstanceRegistry(store, sessions, heartbeats, AddressPolicy.NONE, () -> 0);

  /** The registry of a second node. */
  final InstanceRegistry otherNode =
      new InstanceRegistry(
          local,
          new Sessions(local, heartbeats),
          new MemoryHeartbeats(),
          AddressPolicy.NONE,
          () -> 0);

  @BeforeEach
  void createNamespace() {
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services("shop"), NodeLifetime.persistent()));
    assertTrue(get(local.submit(new Command.Transact(List.of(), changes))) instanceof Reply.Done);
  }

  @AfterEach
  void close() {
    local.close();
  }

  State state() {
    return local.local();
  }

  Node node() {
    return state().tree().find(KEY.path());
  }

  void closeSession(long session) {
    get(local.submit(new Command.CloseSessions(List.of(), List.of(session))));
  }

  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static ErrorCode errorCode(CompletableFuture<?> future) {
    return ((MusterException) failure(future)).code();
  }

  static Throwable failure(CompletableFuture<?> future) {
    return assertThrows(ExecutionException.class, () -> future.get(30, TimeUnit.SECONDS))
        .getCause();
  }
}

package dev.muster.coordination.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** An in-memory store with a namespace, and helpers for sessions and claims. */
final class SyncWorld implements AutoCloseable {
  static final String NAMESPACE = "shop";

  /** The request id for tests in which it does not matter. */
  static final long REQUEST = 1;

  private static final Path FILLER = Path.of("/filler");

  final LocalStore store;
  final Claims claims;
  private final ReplicatedStore seen;
  private long sessions = 100;

  SyncWorld() {
    this(new LocalStore(), UnaryOperator.identity());
  }

  /** Creates a fixture whose claims write through a decorator of the store. */
  SyncWorld(LocalStore store, UnaryOperator<ReplicatedStore> seen) {
    this.store = store;
    this.seen = seen.apply(store);
    this.claims = claimsOfAnotherNode();
    Change namespace = new Change.Ensure(NamespaceNodes.path(NAMESPACE), Life.persistent());
    store.submitElsewhere(new Command.Transact(List.of(), List.of(namespace)));
  }

  /** Returns an instance with its own write queue, as another node has. */
  Claims claimsOfAnotherNode() {
    return new Claims(new Steps(seen, new Turns()));
  }

  static SyncKey lock(String name) {
    return new SyncKey(NAMESPACE, Kind.LOCK, name);
  }

  static SyncKey semaphore(String name) {
    return new SyncKey(NAMESPACE, Kind.SEMAPHORE, name);
  }

  long open() {
    long id = ++sessions;
    submit(new Command.OpenSession(id, 10_000, "session " + id, Bytes.utf8("secret")));
    return id;
  }

  /** Closes a session, as the leader does when its TTL expires. */
  void die(long session) {
    submit(new Command.CloseSessions(List.of(), List.of(session)));
  }

  /** Makes the tree exceed the data budget. */
  void fillTheBudget() {
    submit(
        new Command.Transact(
            List.of(), List.of(Change.Create.persistent(FILLER, Bytes.wrap(new byte[1 << 20])))));
    submit(new Command.SetDataBudget(1 << 20));
  }

  void emptyTheBudget() {
    submit(new Command.Transact(List.of(), List.of(new Change.Delete(FILLER))));
  }

  void submit(Command command) {
    assertInstanceOf(Reply.Done.class, get(store.submit(command)));
  }

  Synchronizer see(SyncKey key) {
    return Synchronizer.of(store.local(), key);
  }

  /** Claims one synchronizer, and joins its queue if it is not free. */
  Standing claim(SyncKey key, long session, Claim claim) {
    return get(claims.claim(one(key, claim.by(REQUEST)), session, true));
  }

  Standing lock(SyncKey key, long session) {
    return claim(key, session, Claim.exclusive());
  }

  Standing read(SyncKey key, long session) {
    return claim(key, session, Claim.shared());
  }

  static SortedMap<SyncKey, Claim> one(SyncKey key, Claim claim) {
    return new TreeMap<>(Map.of(key, claim));
  }

  static SortedMap<SyncKey, Claim> all(SyncKey... keys) {
    SortedMap<SyncKey, Claim> claims = new TreeMap<>();
    for (SyncKey key : keys) {
      claims.put(key, Claim.exclusive());
    }
    return claims;
  }

  /** Returns the holders' sessions in the order of their grants. */
  List<Long> holders(SyncKey key) {
    return see(key).holders().stream().map(Contender::session).toList();
  }

  List<Long> waiters(SyncKey key) {
    return see(key).waiters().stream().map(Contender::session).toList();
  }

  long token(SyncKey key, long session) {
    return see(key).holder(session).revision();
  }

  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(30, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError(failed);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static MusterException refused(ErrorCode reason, CompletableFuture<?> future) {
    MusterException refused = assertThrows(MusterException.class, () -> get(future));
    assertEquals(reason, refused.code());
    return refused;
  }

  @Override
  public void close() {
    store.close();
  }
}

package dev.muster.coordination.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** An in-memory store with a namespace, and helpers for sessions and claims. */
final class SyncFixture implements AutoCloseable {
  static final String NAMESPACE = "shop";

  /** The request id for tests in which it does not matter. */
  static final long REQUEST = 1;

  private static final Path FILLER = Path.of("/filler");

  final LocalStore store;
  final Claims claims;
  private final ReplicatedStore decorated;
  private long lastSessionId = 100;

  SyncFixture() {
    this(new LocalStore(), UnaryOperator.identity());
  }

  /** Creates a fixture whose claims write through a decorator of the store. */
  SyncFixture(LocalStore store, UnaryOperator<ReplicatedStore> decorated) {
    this.store = store;
    this.decorated = decorated.apply(store);
    this.claims = claimsOfAnotherNode();
    Change namespace = new Change.Ensure(NamespaceNodes.path(NAMESPACE), NodeLifetime.persistent());
    store.submitFromOtherNode(new Command.Transact(List.of(), List.of(namespace)));
  }

  /** Returns an instance with its own write queue, as another node has. */
  Claims claimsOfAnotherNode() {
    return new Claims(new OptimisticWriter(decorated, new WriteQueues()));
  }

  static SyncKey lock(String name) {
    return new SyncKey(NAMESPACE, SyncKind.LOCK, name);
  }

  static SyncKey semaphore(String name) {
    return new SyncKey(NAMESPACE, SyncKind.SEMAPHORE, name);
  }

  long openSession() {
    long id = ++lastSessionId;
    submit(new Command.OpenSession(id, 10_000, "session " + id, Bytes.utf8("secret")));
    return id;
  }

  /** Closes a session, as the leader does when its TTL expires. */
  void expire(long session) {
    submit(new Command.CloseSessions(List.of(), List.of(session)));
  }

  /** Makes the tree exceed the data budget, and the reserve above it. */
  void exhaustDataBudget() {
    submit(
        new Command.Transact(
            List.of(), List.of(Change.Create.persistent(FILLER, Bytes.wrap(new byte[1 << 20])))));
    submit(new Command.SetDataBudget(1 << 20));
    // The reserve starts at the size that the first write to use it finds.
    Change usesReserve = new Change.Ensure(Path.of("/muster/hosts"), NodeLifetime.persistent());
    submit(new Command.Transact(List.of(), List.of(usesReserve)));
    Change filler =
        Change.Create.persistent(FILLER.child("reserve"), Bytes.wrap(new byte[1 << 20]));
    submit(
        new Command.UseReserve(new Command.Transact(List.of(), List.of(filler)), Long.MAX_VALUE));
  }

  void freeDataBudget() {
    submit(new Command.Transact(List.of(), List.of(new Change.DeleteSubtree(FILLER))));
  }

  void submit(Command command) {
    assertInstanceOf(Reply.Done.class, get(store.submit(command)));
  }

  Synchronizer snapshot(SyncKey key) {
    return Synchronizer.of(store.local(), key);
  }

  /** Claims one synchronizer, and joins its queue if it is not free. */
  ClaimStatus claim(SyncKey key, long session, Claim claim) {
    return get(claims.claim(single(key, claim.withRequest(REQUEST)), session, true));
  }

  ClaimStatus lock(SyncKey key, long session) {
    return claim(key, session, Claim.of(Claim.ALL));
  }

  ClaimStatus readLock(SyncKey key, long session) {
    return claim(key, session, Claim.of(Claim.SHARED));
  }

  static SortedMap<SyncKey, Claim> single(SyncKey key, Claim claim) {
    return new TreeMap<>(Map.of(key, claim));
  }

  static SortedMap<SyncKey, Claim> exclusive(SyncKey... keys) {
    SortedMap<SyncKey, Claim> claims = new TreeMap<>();
    for (SyncKey key : keys) {
      claims.put(key, Claim.of(Claim.ALL));
    }
    return claims;
  }

  /** Returns the holders' sessions in the order of their grants. */
  List<Long> holders(SyncKey key) {
    return snapshot(key).holders().stream().map(Contender::session).toList();
  }

  List<Long> waiters(SyncKey key) {
    return snapshot(key).waiters().stream().map(Contender::session).toList();
  }

  long token(SyncKey key, long session) {
    return snapshot(key).holder(session).revision();
  }

  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(30, TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError(failure);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static MusterException assertRejected(ErrorCode code, CompletableFuture<?> future) {
    MusterException error = assertThrows(MusterException.class, () -> get(future));
    assertEquals(code, error.code());
    return error;
  }

  @Override
  public void close() {
    store.close();
  }
}

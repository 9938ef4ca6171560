package dev.muster.coordination.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.coordination.CoordinationException;
import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Life;
import dev.muster.core.Path;
import dev.muster.core.Reply;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.LocalLedger;
import dev.muster.ledger.Steps;
import dev.muster.ledger.Turns;
import dev.muster.namespace.NamespaceNodes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A namespace, sessions that live and die, and claims, without a network. */
final class SyncWorld implements AutoCloseable {
  static final String NAMESPACE = "shop";

  /** Who asks in tests that are not about requests. */
  static final long REQUEST = 1;

  private static final Path FILLER = Path.of("/filler");

  final LocalLedger ledger;
  final Claims claims;
  private final Ledger seen;
  private long sessions = 100;

  SyncWorld() {
    this(new LocalLedger(), UnaryOperator.identity());
  }

  /**
   * @param seen the ledger as the claims see it
   */
  SyncWorld(LocalLedger ledger, UnaryOperator<Ledger> seen) {
    this.ledger = ledger;
    this.seen = seen.apply(ledger);
    this.claims = claimsOfAnotherNode();
    Change namespace = new Change.Ensure(NamespaceNodes.path(NAMESPACE), Life.persistent());
    ledger.submitElsewhere(new Command.Transact(List.of(), List.of(namespace)));
  }

  /** What does not take turns with the others. */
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

  /** As if it had not been heard of for its ttl. */
  void die(long session) {
    submit(new Command.CloseSessions(List.of(), List.of(session)));
  }

  /** The tree weighs more than it may from now on. */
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
    assertInstanceOf(Reply.Done.class, get(ledger.submit(command)));
  }

  Synchronizer see(SyncKey key) {
    return Synchronizer.of(ledger.local(), key);
  }

  /** Claims one thing alone, and waits for it in the queue. */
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

  /** Who holds it, in the order in which they got it. */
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

  static CoordinationException refused(
      CoordinationException.Reason reason, CompletableFuture<?> future) {
    CoordinationException refused = assertThrows(CoordinationException.class, () -> get(future));
    assertEquals(reason, refused.reason());
    return refused;
  }

  @Override
  public void close() {
    ledger.close();
  }
}

package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CountersTest extends RecipeFixture {
  private static final Precondition ANY = new Precondition.None();
  private final Counters counters = new Counters(writer);
  private final PrimitiveKey orders = Counters.key(NAMESPACE, "orders");

  private long value() {
    return Counters.of(state(), orders).value();
  }

  @Test
  void countsFromZero() {
    assertFalse(Counters.of(state(), orders).isSet());
    Counters.Update first = get(counters.add(orders, 5));
    assertEquals(0, first.before());
    assertEquals(5, first.after().value());
    Counters.Update second = get(counters.add(orders, -7));
    assertEquals(5, second.before());
    assertEquals(-2, second.after().value());
    assertEquals(second.after(), Counters.of(state(), orders));
    assertTrue(second.after().modifiedRevision() > first.after().modifiedRevision());
  }

  @Test
  void writesNothingIfValueIsUnchanged() {
    get(counters.add(orders, 5));
    long revision = state().revision();
    assertEquals(5, get(counters.add(orders, 0)).after().value());
    assertEquals(5, get(counters.set(orders, 5, ANY)).after().value());
    assertEquals(revision, state().revision());
  }

  @ParameterizedTest
  @CsvSource({
    "9223372036854775807, 1",
    "9223372036854775800, 8",
    "-9223372036854775808, -1",
    "-1, -9223372036854775808"
  })
  void rejectsOverflow(long value, long delta) {
    get(counters.set(orders, value, ANY));
    long revision = state().revision();
    MusterException error = assertRejected(ErrorCode.COUNTER_OVERFLOW, counters.add(orders, delta));
    assertEquals(value, error.members().get("value"));
    assertEquals(revision, state().revision());
    assertEquals(value, value());
  }

  @Test
  void comparesAndSets() {
    assertRejected(
        ErrorCode.REVISION_CONFLICT, counters.set(orders, 1, new Precondition.Present()));
    assertRejected(
        ErrorCode.REVISION_CONFLICT, counters.set(orders, 1, new Precondition.Modified(3)));
    Counters.Update set = get(counters.set(orders, 0, new Precondition.Absent()));
    assertTrue(set.after().isSet(), "0 is a value");
    assertTrue(set.created());
    assertFalse(get(counters.set(orders, 0, ANY)).created());
    long revision = set.after().modifiedRevision();
    assertRejected(ErrorCode.ALREADY_EXISTS, counters.set(orders, 1, new Precondition.Absent()));
    assertEquals(
        2, get(counters.set(orders, 2, new Precondition.Modified(revision))).after().value());
    MusterException conflict =
        assertRejected(
            ErrorCode.REVISION_CONFLICT,
            counters.set(orders, 3, new Precondition.Modified(revision)));
    assertEquals(Counters.of(state(), orders).modifiedRevision(), conflict.members().get("actual"));
    assertEquals(3, get(counters.set(orders, 3, new Precondition.Present())).after().value());
  }

  @Test
  void deletes() {
    get(counters.delete(orders, ANY));
    long revision = get(counters.add(orders, 4)).after().modifiedRevision();
    assertRejected(
        ErrorCode.REVISION_CONFLICT,
        counters.delete(orders, new Precondition.Modified(revision - 1)));
    get(counters.delete(orders, new Precondition.Modified(revision)));
    assertFalse(Counters.of(state(), orders).isSet());
    assertEquals(1, get(counters.add(orders, 1)).after().value());
  }

  @Test
  void checksPreconditionWithLinearizableRead() {
    store.holdBack();
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(orders.path().parent(), NodeLifetime.persistent()),
                new Change.Ensure(orders.path(), NodeLifetime.container()),
                Change.Create.persistent(Counters.valuePath(orders), Bytes.utf8("7")))));
    CompletableFuture<Counters.Update> set = counters.set(orders, 8, new Precondition.Present());
    assertFalse(set.isDone(), "the lagging node waits for a linearizable read");
    store.catchUp();
    assertEquals(8, get(set).after().value());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".a", "a/b", "a b", "ä", "a\n"})
  void rejectsInvalidNames(String name) {
    assertEquals(
        ErrorCode.INVALID_NAME,
        assertThrows(MusterException.class, () -> Counters.key(NAMESPACE, name)).code());
  }

  @Test
  void requiresNamespace() {
    PrimitiveKey elsewhere = Counters.key("nowhere", "orders");
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, counters.add(elsewhere, 1));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, counters.set(elsewhere, 1, ANY));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, counters.delete(elsewhere, ANY));
  }

  /** Another node's addition commits just before each of this node's commands. */
  @Test
  void concurrentAdditionsDoNotStarveWrites() {
    ReplicatedStore contended =
        new ForwardingStore(store) {
          @Override
          public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
            get(counters.add(orders, 1));
            return super.propose(command, whenFull);
          }
        };
    Counters contendedCounters = new Counters(new OptimisticWriter(contended, new WriteQueues()));
    Counters.Update added = get(contendedCounters.add(orders, 10));
    assertEquals(1, added.before());
    assertEquals(11, added.after().value());
    Counters.Update set = get(contendedCounters.set(orders, 100, ANY));
    assertEquals(12, set.before(), "the previous value includes concurrent additions");
    assertEquals(100, value());
    get(contendedCounters.set(orders, 200, new Precondition.Present()));
    get(contendedCounters.delete(orders, ANY));
    assertFalse(Counters.of(state(), orders).isSet());
  }

  /** Two nodes add concurrently. */
  @Test
  void losesNoConcurrentAdditions() {
    ExecutorService pool = Executors.newFixedThreadPool(4);
    try (LocalStore shared = new LocalStore(System::currentTimeMillis, pool)) {
      shared.submitFromOtherNode(
          new Command.Transact(
              List.of(),
              List.of(
                  new Change.Ensure(NamespaceNodes.path(NAMESPACE), NodeLifetime.persistent()))));
      Counters one = new Counters(new OptimisticWriter(shared, new WriteQueues()));
      Counters two = new Counters(new OptimisticWriter(shared, new WriteQueues()));
      List<CompletableFuture<Counters.Update>> all = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        all.add((i % 2 == 0 ? one : two).add(orders, 1));
      }
      TreeSet<Long> seen = new TreeSet<>();
      all.forEach(each -> seen.add(get(each).after().value()));
      assertEquals(200, seen.size(), "each addition returns a distinct value");
      assertEquals(200, Counters.of(shared.local(), orders).value());
    } finally {
      pool.shutdownNow();
    }
  }
}

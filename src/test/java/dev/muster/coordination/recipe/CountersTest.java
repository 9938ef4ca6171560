package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.Place;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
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

class CountersTest extends RecipeWorld {
  private static final Precondition ANY = new Precondition.None();
  private final Counters counters = new Counters(steps);
  private final Place orders = Counters.place(NAMESPACE, "orders");

  private long value() {
    return Counters.of(state(), orders).value();
  }

  @Test
  void countsFromZero() {
    assertFalse(Counters.of(state(), orders).isSet());
    Counters.Changed first = get(counters.add(orders, 5));
    assertEquals(0, first.before());
    assertEquals(5, first.after().value());
    Counters.Changed second = get(counters.add(orders, -7));
    assertEquals(5, second.before());
    assertEquals(-2, second.after().value());
    assertEquals(second.after(), Counters.of(state(), orders));
    assertTrue(second.after().modifiedRevision() > first.after().modifiedRevision());
  }

  @Test
  void addingNothingToACounterChangesNothing() {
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
  void refusesToOverflow(long value, long delta) {
    get(counters.set(orders, value, ANY));
    long revision = state().revision();
    MusterException refusal = refused(ErrorCode.COUNTER_OVERFLOW, counters.add(orders, delta));
    assertEquals(value, refusal.members().get("value"));
    assertEquals(revision, state().revision());
    assertEquals(value, value());
  }

  @Test
  void comparesAndSets() {
    refused(ErrorCode.REVISION_CONFLICT, counters.set(orders, 1, new Precondition.Present()));
    refused(ErrorCode.REVISION_CONFLICT, counters.set(orders, 1, new Precondition.Modified(3)));
    Counters.Changed set = get(counters.set(orders, 0, new Precondition.Absent()));
    assertTrue(set.after().isSet(), "0 is a value");
    assertTrue(set.created());
    assertFalse(get(counters.set(orders, 0, ANY)).created());
    long revision = set.after().modifiedRevision();
    refused(ErrorCode.ALREADY_EXISTS, counters.set(orders, 1, new Precondition.Absent()));
    assertEquals(
        2, get(counters.set(orders, 2, new Precondition.Modified(revision))).after().value());
    MusterException late =
        refused(
            ErrorCode.REVISION_CONFLICT,
            counters.set(orders, 3, new Precondition.Modified(revision)));
    assertEquals(Counters.of(state(), orders).modifiedRevision(), late.members().get("actual"));
    assertEquals(3, get(counters.set(orders, 3, new Precondition.Present())).after().value());
  }

  @Test
  void deletes() {
    get(counters.delete(orders, ANY));
    long revision = get(counters.add(orders, 4)).after().modifiedRevision();
    refused(
        ErrorCode.REVISION_CONFLICT,
        counters.delete(orders, new Precondition.Modified(revision - 1)));
    get(counters.delete(orders, new Precondition.Modified(revision)));
    assertFalse(Counters.of(state(), orders).isSet());
    assertEquals(1, get(counters.add(orders, 1)).after().value());
  }

  @Test
  void refusesByAFreshLook() {
    store.holdBack();
    store.submitElsewhere(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(orders.path().parent(), Life.persistent()),
                new Change.Ensure(orders.path(), Life.container()),
                Change.Create.persistent(Counters.value(orders), Bytes.utf8("7")))));
    CompletableFuture<Counters.Changed> set = counters.set(orders, 8, new Precondition.Present());
    assertFalse(set.isDone(), "the lagging node waits for a linearizable read");
    store.catchUp();
    assertEquals(8, get(set).after().value());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".a", "a/b", "a b", "ä", "a\n"})
  void refusesNames(String name) {
    assertEquals(
        ErrorCode.INVALID_NAME,
        assertThrows(MusterException.class, () -> Counters.place(NAMESPACE, name)).code());
  }

  @Test
  void needsTheNamespace() {
    Place elsewhere = Counters.place("nowhere", "orders");
    refused(ErrorCode.UNKNOWN_NAMESPACE, counters.add(elsewhere, 1));
    refused(ErrorCode.UNKNOWN_NAMESPACE, counters.set(elsewhere, 1, ANY));
    refused(ErrorCode.UNKNOWN_NAMESPACE, counters.delete(elsewhere, ANY));
  }

  /** Another node's addition commits just before each of this node's commands. */
  @Test
  void nobodyIsKeptBackByOthersWhoAddAllTheTime() {
    ReplicatedStore overtaken =
        new ForwardingStore(store) {
          @Override
          public CompletableFuture<Applied> propose(Command command) {
            get(counters.add(orders, 1));
            return super.propose(command);
          }
        };
    Counters behind = new Counters(new Steps(overtaken, new Turns()));
    Counters.Changed added = get(behind.add(orders, 10));
    assertEquals(1, added.before());
    assertEquals(11, added.after().value());
    Counters.Changed set = get(behind.set(orders, 100, ANY));
    assertEquals(12, set.before(), "the previous value includes concurrent additions");
    assertEquals(100, value());
    get(behind.set(orders, 200, new Precondition.Present()));
    get(behind.delete(orders, ANY));
    assertFalse(Counters.of(state(), orders).isSet());
  }

  /** Two nodes add concurrently. */
  @Test
  void losesNothingHoweverManyAdd() {
    ExecutorService pool = Executors.newFixedThreadPool(4);
    try (LocalStore shared = new LocalStore(System::currentTimeMillis, pool)) {
      shared.submitElsewhere(
          new Command.Transact(
              List.of(),
              List.of(new Change.Ensure(NamespaceNodes.path(NAMESPACE), Life.persistent()))));
      Counters one = new Counters(new Steps(shared, new Turns()));
      Counters two = new Counters(new Steps(shared, new Turns()));
      List<CompletableFuture<Counters.Changed>> all = new ArrayList<>();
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

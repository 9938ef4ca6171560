package dev.muster.store.raft.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.CapacityReserve;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.TreePMap;

/** Checks that the same reserve applies above the data budget and above the heap's capacity. */
class ReserveTest {
  private static final int INSTANCES = 200;

  private final LocalStore store = new LocalStore(() -> 1, Runnable::run);
  private long capacity = Long.MAX_VALUE / 2;
  private final HeapAdmission admission = new HeapAdmission(store, () -> capacity);
  private final List<Command> proposed = new ArrayList<>();

  enum Limit {
    BUDGET,
    HEAP
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Stores about 4 MiB, and then lowers the limit to 1 MiB. */
  private void overfill(Limit limit) {
    for (String path : List.of("/config/n", "/services/n/s", "/muster/access", "/muster/leader")) {
      assertTrue(accepts(new Change.Ensure(Path.of(path), NodeLifetime.persistent())));
    }
    for (int i = 0; i < INSTANCES; i++) {
      assertTrue(accepts(put("/services/n/s/" + i, 0), put("/config/n/" + i, 20_000)));
    }
    if (limit == Limit.HEAP) {
      capacity = 1 << 20;
    } else {
      store.submit(new Command.SetDataBudget(1 << 20)).join();
    }
  }

  private void enableReserve() {}

  @ParameterizedTest
  @EnumSource
  void applicationsCannotExhaustTheReserve(Limit limit) {
    overfill(limit);
    enableReserve();
    long start = size();
    assertTrue(start / 2 > CapacityReserve.BYTES_MIN);

    writeUntilRejected(i -> put("/services/n/s/" + i, 8_000));
    assertEquals(start * 1.25, (double) size(), 8_000);
    assertTrue(acceptsFromLeaderTask(put("/services/n/s/" + (INSTANCES - 1), 8_000)));

    writeUntilRejected(i -> put("/muster/access/" + i, 8_000));
    assertEquals(start * 1.5, (double) size(), 8_500);
    assertFalse(acceptsFromLeaderTask(put("/muster/more", 9_000)));
    assertTrue(accepts(new Change.Delete(Path.of("/config/n/0")), put("/muster/access/x", 0)));
  }

  @ParameterizedTest
  @EnumSource
  void newDataNeverUsesTheReserve(Limit limit) {
    overfill(limit);
    enableReserve();
    assertFalse(accepts(put("/services/n/s/new", 0)));
    assertFalse(accepts(put("/services/n/s/0", 20_000)));
    assertFalse(accepts(put("/muster/access/x", 0), put("/more", 0)));
    assertFalse(accepts(new Change.Delete(Path.of("/services/n/s/0")), put("/more", 100)));
    assertFalse(acceptsFromLeaderTask(put("/config/n/scheduled", 0)));
  }

  private void writeUntilRejected(IntFunction<Change> change) {
    int written = 0;
    while (accepts(change.apply(written))) {
      assertTrue(++written < INSTANCES, "The reserve has no end");
    }
  }

  private long size() {
    return store.local().tree().root().subtreeBytes();
  }

  private static Change put(String path, int bytes) {
    return new Change.Put(Path.of(path), Bytes.wrap(new byte[bytes]), TreePMap.empty());
  }

  private boolean accepts(Change... changes) {
    return accepts(new Command.Transact(List.of(), List.of(changes)));
  }

  private boolean acceptsFromLeaderTask(Change change) {
    long claimed = store.local().tree().subtreeRevision(LeaderTerm.PATH);
    List<Guard> fence = List.of(new LeaderTerm(claimed).fence());
    return accepts(new Command.Transact(fence, List.of(change)));
  }

  private boolean accepts(Command command) {
    if (admission.admit(command, this::propose).join().reply() instanceof Reply.Rejected rejected) {
      assertEquals(RejectionReason.DATA_BUDGET, rejected.reason());
      return false;
    }
    return true;
  }

  private CompletableFuture<Applied> propose(Command command) {
    proposed.add(command);
    Reply reply = store.submitFromOtherNode(command);
    return CompletableFuture.completedFuture(new Applied(reply, store.local()));
  }
}

package dev.muster.store.raft.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.WhenFull;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class HeapAdmissionTest {
  private final LocalStore store = new LocalStore(() -> 1, Runnable::run);
  private long capacity = 100_000;
  private final HeapAdmission admission = new HeapAdmission(store, () -> capacity);

  @AfterEach
  void close() {
    store.close();
  }

  private static Command put(String path, int bytes) {
    return new Command.Transact(
        List.of(),
        List.of(new Change.Put(Path.of(path), Bytes.wrap(new byte[bytes]), TreePMap.empty())));
  }

  private void expect(boolean accepted, Command command) {
    Reply reply =
        admission.admit(command, next -> store.propose(next, WhenFull.REJECT)).join().reply();
    assertEquals(
        accepted ? null : RejectionReason.DATA_BUDGET,
        reply instanceof Reply.Rejected rejected ? rejected.reason() : null);
  }

  @Test
  void smallWritesUseABoundedReserve() {
    expect(true, put("/a", 99_000));
    expect(false, put("/b", 5_000));
    expect(true, put("/c", 3_500));
    expect(true, put("/d", 3_500));
    expect(false, put("/e", 3_500));
  }

  @Test
  void onlyEssentialWritesWorkAboveTheCapacity() {
    List.of("/services", "/services/i", "/muster").forEach(path -> expect(true, put(path, 0)));
    expect(true, put("/a", 90_000));
    capacity = 1_000;
    expect(true, put("/a", 80_000));
    expect(false, put("/a", 80_100));
    expect(true, put("/services/i", 100));
    expect(false, put("/services/new", 100));
    expect(true, put("/muster/access", 100));
    expect(true, new Command.Transact(List.of(), List.of(new Change.Delete(Path.of("/a")))));
  }

  @Test
  void uncommittedWritesCountUntilTheyEnd() {
    var pending = admission.admit(put("/a", 60_000), command -> new CompletableFuture<>());
    expect(false, put("/b", 60_000));
    pending.completeExceptionally(new IllegalStateException("timed out"));
    expect(true, put("/b", 60_000));
  }
}

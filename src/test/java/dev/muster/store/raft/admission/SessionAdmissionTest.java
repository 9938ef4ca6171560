package dev.muster.store.raft.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import dev.muster.store.replicated.WhenFull;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionAdmissionTest {
  private static final int MAX = 5_000;

  private final LocalStore store = new LocalStore(() -> 1, Runnable::run);
  private final SessionAdmission admission = new SessionAdmission(store, () -> MAX * 1_024L);

  @AfterEach
  void close() {
    store.close();
  }

  private static Command open(long id) {
    return new Command.OpenSession(id, 10_000, "", Bytes.NONE);
  }

  private Reply submit(Command command) {
    return admission.admit(command, next -> store.propose(next, WhenFull.REJECT)).join().reply();
  }

  @Test
  void countsOpenAndUncommittedSessions() {
    for (int id = 1; id < MAX; id++) {
      assertInstanceOf(Reply.Done.class, submit(open(id)));
    }
    var uncommitted = new CompletableFuture<Applied>();
    assertFalse(admission.admit(open(MAX), command -> uncommitted).isDone());
    assertEquals(
        RejectionReason.TOO_MANY_SESSIONS, ((Reply.Rejected) submit(open(MAX + 1))).reason());

    uncommitted.completeExceptionally(new IllegalStateException("The leader changed."));
    assertInstanceOf(Reply.Done.class, submit(open(MAX + 1)));
    assertInstanceOf(Reply.Rejected.class, submit(open(MAX + 2)));

    assertInstanceOf(Reply.Done.class, submit(new Command.CloseSessions(List.of(), List.of(1L))));
    assertInstanceOf(Reply.Done.class, submit(open(MAX + 2)));
  }
}

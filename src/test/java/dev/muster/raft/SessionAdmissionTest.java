package dev.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.core.Bytes;
import dev.muster.core.Command;
import dev.muster.core.Refusal;
import dev.muster.core.Reply;
import dev.muster.ledger.Ledger.Applied;
import dev.muster.ledger.LocalLedger;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionAdmissionTest {
  private static final int MAX = 5_000;

  private final LocalLedger ledger = new LocalLedger(() -> 1, Runnable::run);
  private final SessionAdmission admission = new SessionAdmission(ledger, () -> MAX * 1_024L);

  @AfterEach
  void close() {
    ledger.close();
  }

  private static Command open(long id) {
    return new Command.OpenSession(id, 10_000, "", Bytes.NONE);
  }

  private Reply submit(Command command) {
    return admission.admit(command, ledger::carryOut).join().reply();
  }

  @Test
  void countsOpenAndUncommittedSessions() {
    for (int id = 1; id < MAX; id++) {
      assertInstanceOf(Reply.Done.class, submit(open(id)));
    }
    var uncommitted = new CompletableFuture<Applied>();
    assertFalse(admission.admit(open(MAX), command -> uncommitted).isDone());
    assertEquals(Refusal.TOO_MANY_SESSIONS, ((Reply.Refused) submit(open(MAX + 1))).why());

    uncommitted.completeExceptionally(new IllegalStateException("The leader changed."));
    assertInstanceOf(Reply.Done.class, submit(open(MAX + 1)));
    assertInstanceOf(Reply.Refused.class, submit(open(MAX + 2)));

    assertInstanceOf(Reply.Done.class, submit(new Command.CloseSessions(List.of(), List.of(1L))));
    assertInstanceOf(Reply.Done.class, submit(open(MAX + 2)));
  }
}

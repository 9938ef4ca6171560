package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CrashGuardTest {
  private final LocalStore store = new LocalStore(() -> 1_000, Runnable::run);

  @AfterEach
  void close() {
    store.close();
  }

  private CrashGuard nextLeader(long revision) {
    var claimed =
        (Reply.Done) store.submit(LeaderTerm.claim(store.local(), "n", 1, List.of())).join();
    return new CrashGuard(store, new LeaderTerm(claimed.revision()), "the job", revision);
  }

  private static void assertPause(CrashGuard guard, long millis) {
    assertTrue(guard.isPaused(0));
    assertTrue(guard.isPaused(millis - 1));
    assertFalse(guard.isPaused(millis));
  }

  @Test
  void eachLeaderThatDoesNotSurviveAJobDoublesItsPause() {
    // To a successor, a run that is still in progress looks like one that ended the process.
    nextLeader(7)
        .run(() -> {
          CrashGuard second = nextLeader(7);
          assertPause(second, 15_000);
          second.run(() -> {
            assertPause(nextLeader(7), 30_000);
            assertFalse(nextLeader(8).isPaused(0), "new settings run at once");
          });
        });
    assertFalse(nextLeader(7).isPaused(0));
  }

  @Test
  void aLaterRunOnNewInputPausesTheFirstSuccessor() {
    CrashGuard guard = nextLeader(7);
    guard.run(() -> guard.announce("a"));
    guard.run(() -> {
      guard.announce("b");
      assertPause(nextLeader(7), 15_000);
    });
    assertFalse(nextLeader(7).isPaused(0));
  }

  @Test
  void aLaterRunWithoutNewInputDoesNotWrite() {
    CrashGuard guard = nextLeader(7);
    guard.run(() -> guard.announce("a"));
    long revision = store.local().revision();
    guard.run(() -> {});
    guard.run(() -> guard.announce("a"));
    assertEquals(revision, store.local().revision());
  }
}

package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OutboxTest {
  private final LocalStore store = new LocalStore(() -> 1_800_000_000_000L, Runnable::run);
  private final List<Attempt> written = new ArrayList<>();
  private boolean isRefused;

  @AfterEach
  void close() {
    store.close();
  }

  private Outbox leader() {
    Outbox leader = new Outbox(store, this::write);
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
    leader.begin(new LeaderTerm(submit(claim)));
    return leader;
  }

  private CompletableFuture<Void> write(List<Attempt> attempts) {
    if (isRefused) {
      return CompletableFuture.failedFuture(new IOException("disk full"));
    }
    written.addAll(attempts);
    return CompletableFuture.completedFuture(null);
  }

  private long submit(Command command) {
    return ((Reply.Done) store.submit(command).join()).revision();
  }

  /** Commits an event to the outbox, and returns its revision. */
  private long act(String subject) {
    Act act = new Act("rollout.step", subject, "", "", "", Map.of("percent", "5"));
    return submit(new Command.Transact(List.of(), Outbox.done(act)));
  }

  private int waiting() {
    return store.local().tree().find(Outbox.PATH).children().size();
  }

  private List<String> subjects() {
    return written.stream().map(Attempt::subject).toList();
  }

  @Test
  void tellsWhatWasDoneAndWhen() {
    long revision = act("a");
    leader().tick(0);
    assertEquals(
        List.of(
            new Attempt(
                "",
                "",
                "",
                "",
                "rollout.step",
                "a",
                "",
                Outcome.DONE,
                null,
                revision,
                Map.of("percent", "5", "happened", "2027-01-15T08:00:00Z"))),
        written);
    assertEquals(0, waiting());
  }

  @Test
  void whatTheJournalRefusesIsToldLaterInItsOrder() {
    Outbox leader = leader();
    isRefused = true;
    act("a");
    leader.tick(0);
    isRefused = false;
    act("b");
    leader.tick(Outbox.RETRY_MILLIS - 1);
    assertEquals(List.of(), written);
    leader.tick(Outbox.RETRY_MILLIS);
    assertEquals(List.of("a", "b"), subjects());
    assertEquals(0, waiting());
  }

  @Test
  void whatALeaderLeavesIsToldByTheNext() {
    Outbox killed = leader();
    isRefused = true;
    long revision = act("a");
    killed.tick(0);
    isRefused = false;
    leader().tick(0);
    assertEquals(List.of("a"), subjects());
    assertEquals(revision, written.get(0).revision());
    assertEquals(0, waiting());
  }

  /** The former leader does not know yet that it was replaced. */
  @Test
  void whatIsToldTwiceHasTheSameRevision() {
    Outbox former = leader();
    act("a");
    Outbox next = leader();
    former.tick(0);
    assertEquals(1, waiting(), "a deposed leader cannot delete events");
    next.tick(0);
    assertEquals(0, waiting());
    assertEquals(2, written.size());
    assertEquals(written.get(0), written.get(1));
  }

  @Test
  void whatCannotBeDeletedIsNotWrittenAgain() {
    Outbox leader = leader();
    act("a");
    store.stall();
    leader.tick(0);
    store.giveUp(UnavailableException.Outcome.NOT_DONE);
    store.resume();
    act("b");
    leader.tick(Outbox.RETRY_MILLIS);
    assertEquals(List.of("a", "b"), subjects());
    assertEquals(0, waiting());
  }

  @Test
  void aJournalThatRefusesForLongDoesNotFillTheTree() {
    Outbox leader = leader();
    isRefused = true;
    for (int i = 0; i <= AuditLimits.OUTBOX_ACTS_MAX; i++) {
      act("a" + i);
    }
    leader.tick(0);
    int missing = Outbox.ACTS_AT_ONCE_MAX;
    assertEquals(
        AuditLimits.OUTBOX_ACTS_MAX + 1 - missing + 1,
        waiting(),
        "one audit.lose event replaces the dropped batch");
    leader.tick(1);
    isRefused = false;
    for (long tick = 1 + Outbox.RETRY_MILLIS; waiting() > 0; tick++) {
      leader.tick(tick);
    }
    assertEquals("a" + missing, written.get(0).subject());
    Attempt last = written.get(written.size() - 1);
    assertEquals("audit.lose", last.action());
    assertEquals(Integer.toString(missing), last.facts().get("records"));
  }
}

package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.SteppedThreads;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AuditOutboxTest {
  private final LocalStore store = new LocalStore(() -> 1_800_000_000_000L, Runnable::run);
  private final List<AuditEntry> written = new ArrayList<>();
  private final SteppedThreads threads = new SteppedThreads();
  private boolean writesFail;

  @AfterEach
  void close() {
    store.close();
  }

  private JobRunner leader() {
    JobRunner leader =
        new JobRunner(store, threads, leadership -> new AuditOutbox(leadership, this::write));
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
    leader.begin(new LeaderTerm(submit(claim)));
    return leader;
  }

  private CompletableFuture<Void> write(List<AuditEntry> entries) {
    if (writesFail) {
      return CompletableFuture.failedFuture(new IOException("disk full"));
    }
    written.addAll(entries);
    return CompletableFuture.completedFuture(null);
  }

  private long submit(Command command) {
    return ((Reply.Done) store.submit(command).join()).revision();
  }

  /** Commits an event to the outbox, and returns its revision. */
  private long addEvent(String subject) {
    AuditedOperation operation =
        new AuditedOperation("rollout.step", subject, "", "", "", Map.of("percent", "5"));
    return submit(new Command.Transact(List.of(), AuditOutbox.recordSuccess(operation)));
  }

  private int pendingEvents() {
    return store.local().tree().find(AuditOutbox.PATH).children().size();
  }

  private List<String> subjects() {
    return written.stream().map(AuditEntry::subject).toList();
  }

  @Test
  void writesEventWithRevisionAndTime() {
    long revision = addEvent("a");
    leader().tick(0);
    assertEquals(
        List.of(
            new AuditEntry(
                "",
                "",
                "",
                "",
                "rollout.step",
                "a",
                "",
                AuditOutcome.DONE,
                null,
                revision,
                Map.of("percent", "5", "happened", "2027-01-15T08:00:00Z"))),
        written);
    assertEquals(0, pendingEvents());
  }

  @Test
  void retriesFailedWritesInOrder() {
    JobRunner leader = leader();
    writesFail = true;
    addEvent("a");
    leader.tick(0);
    writesFail = false;
    addEvent("b");
    leader.tick(AuditOutbox.RETRY_MILLIS - 1);
    assertEquals(List.of(), written);
    leader.tick(AuditOutbox.RETRY_MILLIS);
    assertEquals(List.of("a", "b"), subjects());
    assertEquals(0, pendingEvents());
  }

  @Test
  void nextLeaderWritesRemainingEvents() {
    JobRunner killed = leader();
    writesFail = true;
    long revision = addEvent("a");
    killed.tick(0);
    writesFail = false;
    leader().tick(0);
    assertEquals(List.of("a"), subjects());
    assertEquals(revision, written.get(0).revision());
    assertEquals(0, pendingEvents());
  }

  /** The former leader does not know yet that it was replaced. */
  @Test
  void duplicatesHaveSameRevision() {
    JobRunner former = leader();
    addEvent("a");
    JobRunner next = leader();
    former.tick(0);
    assertEquals(1, pendingEvents(), "a deposed leader cannot delete events");
    next.tick(0);
    assertEquals(0, pendingEvents());
    assertEquals(2, written.size());
    assertEquals(written.get(0), written.get(1));
  }

  @Test
  void doesNotRewriteAfterFailedDeletion() {
    JobRunner leader = leader();
    addEvent("a");
    store.stall();
    leader.tick(0);
    store.failStalled(UnavailableException.Outcome.NOT_DONE);
    threads.settle();
    store.resume();
    addEvent("b");
    leader.tick(AuditOutbox.RETRY_MILLIS);
    assertEquals(List.of("a", "b"), subjects());
    assertEquals(0, pendingEvents());
  }

  @Test
  void dropsEventsWhenFull() {
    JobRunner leader = leader();
    writesFail = true;
    for (int i = 0; i <= AuditLimits.OUTBOX_EVENTS_MAX; i++) {
      addEvent("a" + i);
    }
    leader.tick(0);
    int dropped = AuditOutbox.BATCH_MAX;
    assertEquals(
        AuditLimits.OUTBOX_EVENTS_MAX + 1 - dropped + 1,
        pendingEvents(),
        "one audit.lose event replaces the dropped batch");
    leader.tick(1);
    writesFail = false;
    for (long tick = 1 + AuditOutbox.RETRY_MILLIS; pendingEvents() > 0; tick++) {
      leader.tick(tick);
    }
    assertEquals("a" + dropped, written.get(0).subject());
    AuditEntry last = written.get(written.size() - 1);
    assertEquals("audit.lose", last.action());
    assertEquals(Integer.toString(dropped), last.facts().get("records"));
  }
}

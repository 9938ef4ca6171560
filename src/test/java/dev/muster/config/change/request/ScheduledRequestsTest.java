package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditOutbox;
import dev.muster.audit.PendingEvents;
import dev.muster.cluster.Await;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.service.problem.ProblemScans;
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
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScheduledRequestsTest {
  private static final Precondition NONE = new Precondition.None();
  private static final Publication ANN = new Publication("ann", "");
  private static final Actor ACTOR = new Actor("ann", any -> {});
  private static final long HOUR = 3_600_000;

  private final long start = System.currentTimeMillis();
  private long elapsedMillis;
  private final LocalStore store = new LocalStore(this::clock, Runnable::run);
  private final ChangeRequests requests = new ChangeRequests(store);
  private final SteppedThreads threads = new SteppedThreads();
  private final DirectChanges configs = new DirectChanges(store);

  private final List<AuditEntry> auditLog = new ArrayList<>();
  private final JobRunner outbox =
      new JobRunner(
          store,
          Runnable::run,
          leadership ->
              new AuditOutbox(
                  leadership,
                  attempts -> {
                    auditLog.addAll(attempts);
                    return CompletableFuture.completedFuture(null);
                  }));

  private long clock() {
    return start + elapsedMillis;
  }

  private JobRunner startLeader() {
    JobRunner leader =
        new JobRunner(
            store,
            threads,
            leadership ->
                ScheduledRequest.all(leadership, new Secrets(MasterKeys.NONE), this::clock));
    LeaderTerm leaderTerm = new LeaderTerm(claimLeadership());
    leader.begin(leaderTerm);
    outbox.begin(leaderTerm);
    return leader;
  }

  /** Starts a new leader term and returns the audit events that it flushes from the outbox. */
  private List<AuditEntry> flushAuditEvents() {
    startLeader();
    outbox.tick(0);
    return auditLog;
  }

  private long claimLeadership() {
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.utf8("n"), Change.attributes(Map.of()))));
    return ((Reply.Done) store.submit(claim).join()).revision();
  }

  @BeforeEach
  void createNamespace() {
    new Namespaces(store).put("n", "", NONE).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private long schedule(String item, long atMillis) {
    var proposal =
        new Proposal(
            item, new Content("text/plain", Bytes.utf8("1")), MetadataChange.NONE, null, null);
    WriteResult created = requests.create("n", List.of(proposal), "ann", ANN).join();
    long number =
        assertInstanceOf(WriteResult.RequestUpdated.class, created, created::toString).number();
    WriteResult scheduled = requests.schedule("n", number, atMillis, ACTOR).join();
    assertInstanceOf(WriteResult.RequestUpdated.class, scheduled, scheduled::toString);
    return number;
  }

  private ChangeRequest find(long number) {
    ChangeRequest request = ChangeRequest.find(store.local(), "n", number);
    assertNotNull(request);
    return request;
  }

  private int releases(String item) {
    return Releases.page(store.local(), "n", item, Long.MAX_VALUE, 9).entries().size();
  }

  /** Ticks until the condition holds, because contents are validated on worker threads. */
  private void tickUntil(JobRunner leader, java.util.function.BooleanSupplier condition) {
    Await.until(
        "the leader's ticks take effect",
        () -> {
          if (condition.getAsBoolean()) {
            return true;
          }
          leader.tick(elapsedMillis);
          return false;
        });
  }

  @Test
  void publishesOnceAtScheduledTime() {
    JobRunner leader = startLeader();
    long number = schedule("x", start + HOUR);
    elapsedMillis = HOUR - 1;
    leader.tick(elapsedMillis);
    assertEquals("scheduled", find(number).state());
    elapsedMillis = HOUR;
    // A new leader takes over, and the old one has not noticed yet.
    JobRunner next = startLeader();
    leader.tick(elapsedMillis);
    tickUntil(next, () -> find(number).state().equals("published"));
    leader.tick(elapsedMillis + 2 * ScheduledRequest.RETRY_MILLIS);
    next.tick(elapsedMillis + 2 * ScheduledRequest.RETRY_MILLIS);
    assertEquals(1, releases("x"));
    var events = AuditEvents.newest(store.local(), "", 9);
    assertEquals(1, events.size());
    assertEquals("change-request.publish", events.get(0).operation().action());
    assertEquals(List.of("namespaces/n/configs/x"), PendingEvents.of(store.local()).get(0).items());
    assertEquals(1, flushAuditEvents().size());
    assertEquals(events.get(0).revision(), auditLog.get(0).revision());
  }

  @Test
  void recordsFailureAndDoesNotRetry() {
    JobRunner leader = startLeader();
    long number = schedule("x", start + HOUR);
    configs.put("n", "x", "text/plain", Bytes.utf8("other"), ANN, NONE).join();
    elapsedMillis = HOUR;
    tickUntil(leader, () -> !find(number).scheduleFailure().isEmpty());
    assertTrue(
        find(number).scheduleFailure().contains("has changed since"),
        find(number).scheduleFailure());
    assertEquals("open", find(number).state());
    long revision = store.local().revision();
    elapsedMillis += HOUR;
    leader.tick(elapsedMillis);
    assertEquals(revision, store.local().revision());
    assertEquals(1, releases("x"));
    assertEquals(1, flushAuditEvents().size());
    assertEquals(dev.muster.audit.AuditOutcome.FAILED, auditLog.get(0).outcome());
  }

  @Test
  void retriesAfterUnknownOutcome() {
    JobRunner leader = startLeader();
    long number = schedule("x", start + HOUR);
    elapsedMillis = HOUR;
    store.stall();
    tickUntil(leader, () -> store.stalledCount() > 0);
    store.failStalled(UnavailableException.Outcome.UNKNOWN);
    threads.awaitEnd();
    elapsedMillis += ScheduledRequest.RETRY_MILLIS;
    tickUntil(leader, () -> store.stalledCount() > 0);
    store.resume(); // Both attempts reach the log.
    tickUntil(leader, () -> find(number).state().equals("published"));
    assertEquals(1, releases("x"));
  }

  @Test
  void aMissedScheduleIsListedUntilItsRequestIsWithdrawn() {
    var scans = new ProblemScans(store);
    JobRunner leader = startLeader();
    long number = schedule("x", start + HOUR);
    schedule("y", start + 2 * HOUR);
    configs.put("n", "x", "text/plain", Bytes.utf8("other"), ANN, NONE).join();
    assertEquals(List.of(), scans.next());
    elapsedMillis = HOUR;
    tickUntil(leader, () -> !find(number).scheduleFailure().isEmpty());
    assertEquals(List.of("SCHEDULE_MISSED " + number), scans.next());
    requests.withdraw("n", number, ACTOR).join();
    assertEquals(List.of(), scans.next());
  }
}

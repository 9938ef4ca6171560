package dev.muster.config.review;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.Attempt;
import dev.muster.audit.AuditTrail;
import dev.muster.audit.Outbox;
import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.UnavailableException;
import java.time.Duration;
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
  private long elapsed;
  private long jumped;
  private final LocalStore store = new LocalStore(this::clock, Runnable::run);
  private final ChangeRequests requests = new ChangeRequests(store);
  private final ItemWriter configs = new ItemWriter(store);

  private final List<Attempt> journal = new ArrayList<>();
  private final Outbox outbox =
      new Outbox(
          store,
          attempts -> {
            journal.addAll(attempts);
            return CompletableFuture.completedFuture(null);
          });

  private long clock() {
    return start + elapsed + jumped;
  }

  private ScheduledRequests leader() {
    ScheduledRequests leader =
        new ScheduledRequests(store, new Secrets(MasterKeys.NONE), this::clock, () -> elapsed);
    LeaderTerm leaderTerm = new LeaderTerm(claim());
    leader.begin(leaderTerm);
    outbox.begin(leaderTerm);
    return leader;
  }

  /** Starts a new leader term and returns the audit events that it flushes from the outbox. */
  private List<Attempt> told() {
    leader();
    outbox.tick(0);
    return journal;
  }

  private long claim() {
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.utf8("n"), Change.attributes(Map.of()))));
    return ((Reply.Done) store.submit(claim).join()).revision();
  }

  @BeforeEach
  void namespace() {
    new Namespaces(store).put("n", "", NONE).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private long schedule(String item, long atMillis) {
    var wish =
        new ChangeRequests.Proposal(
            item, new Content("text/plain", Bytes.utf8("1")), MetadataChange.NONE, null, null);
    Outcome made = requests.create("n", List.of(wish), "ann", ANN).join();
    long number = assertInstanceOf(Outcome.Requested.class, made, made::toString).number();
    Outcome scheduled = requests.schedule("n", number, atMillis, ACTOR).join();
    assertInstanceOf(Outcome.Requested.class, scheduled, scheduled::toString);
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
  private void tickUntil(ScheduledRequests leader, java.util.function.BooleanSupplier holds) {
    org.junit.jupiter.api.Assertions.assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          while (!holds.getAsBoolean()) {
            leader.tick(elapsed);
            Thread.sleep(1);
          }
        });
  }

  @Test
  void itIsPublishedOnceWhenItsTimeHasCome() {
    ScheduledRequests leader = leader();
    long number = schedule("x", start + HOUR);
    elapsed = HOUR - 1;
    leader.tick(elapsed);
    assertEquals("scheduled", find(number).state());
    elapsed = HOUR;
    // A new leader takes over, and the old one has not noticed yet.
    ScheduledRequests next = leader();
    leader.tick(elapsed);
    tickUntil(next, () -> find(number).state().equals("published"));
    leader.tick(elapsed + 2 * ScheduledRequests.RETRY_MILLIS);
    next.tick(elapsed + 2 * ScheduledRequests.RETRY_MILLIS);
    assertEquals(1, releases("x"));
    var act = AuditTrail.newest(store.local(), "", 9);
    assertEquals(1, act.size());
    assertEquals("change-request.publish", act.get(0).act().action());
    assertEquals(1, told().size());
    assertEquals(act.get(0).revision(), journal.get(0).revision());
  }

  @Test
  void whatCannotBePublishedThenSaysSoAndIsNotTriedForEver() {
    ScheduledRequests leader = leader();
    long number = schedule("x", start + HOUR);
    configs.put("n", "x", "text/plain", Bytes.utf8("other"), ANN, NONE).join();
    elapsed = HOUR;
    tickUntil(leader, () -> !find(number).missed().isEmpty());
    assertTrue(find(number).missed().contains("has changed since"), find(number).missed());
    assertEquals("open", find(number).state());
    long revision = store.local().revision();
    elapsed += HOUR;
    leader.tick(elapsed);
    assertEquals(revision, store.local().revision());
    assertEquals(1, releases("x"));
    assertEquals(1, told().size());
    assertEquals(dev.muster.audit.Outcome.FAILED, journal.get(0).outcome());
  }

  @Test
  void whereNobodyCanTellWhatCameOfItItIsTriedAgain() {
    ScheduledRequests leader = leader();
    long number = schedule("x", start + HOUR);
    elapsed = HOUR;
    store.stall();
    tickUntil(leader, () -> store.hanging() > 0);
    store.giveUp(UnavailableException.Outcome.UNKNOWN);
    elapsed += ScheduledRequests.RETRY_MILLIS;
    tickUntil(leader, () -> store.hanging() > 0);
    store.resume(); // Both attempts reach the log.
    tickUntil(leader, () -> find(number).state().equals("published"));
    assertEquals(1, releases("x"));
  }

  @Test
  void aClockThatJumpsPublishesNothingEarlyUnlessItStaysSo() {
    ScheduledRequests leader = leader();
    long number = schedule("x", start + HOUR);
    jumped = 2 * HOUR;
    for (int i = 0; i < 50; i++) {
      elapsed += 1_000;
      leader.tick(elapsed);
    }
    assertEquals("scheduled", find(number).state());
    jumped = 0;
    elapsed += 1_000;
    leader.tick(elapsed);
    jumped = 2 * HOUR;
    leader.tick(elapsed);
    assertEquals("scheduled", find(number).state());
    elapsed += StableClock.DOUBTED_MILLIS;
    tickUntil(leader, () -> find(number).state().equals("published"));
  }
}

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
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Life;
import dev.muster.core.Reply;
import dev.muster.duty.Tenure;
import dev.muster.ledger.LocalLedger;
import dev.muster.ledger.Precondition;
import dev.muster.ledger.UnavailableException;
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
  private final LocalLedger ledger = new LocalLedger(this::clock, Runnable::run);
  private final ChangeRequests requests = new ChangeRequests(ledger);
  private final Configs configs = new Configs(ledger);

  private final List<Attempt> journal = new ArrayList<>();
  private final Outbox outbox =
      new Outbox(
          ledger,
          attempts -> {
            journal.addAll(attempts);
            return CompletableFuture.completedFuture(null);
          });

  private long clock() {
    return start + elapsed + jumped;
  }

  private ScheduledRequests leader() {
    ScheduledRequests leader =
        new ScheduledRequests(ledger, new Secrets(MasterKeys.NONE), this::clock, () -> elapsed);
    Tenure tenure = new Tenure(claim());
    leader.begin(tenure);
    outbox.begin(tenure);
    return leader;
  }

  /** What the next leader tells of what the one before did. */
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
                new Change.Ensure(Tenure.PATH.parent(), Life.persistent()),
                new Change.Put(Tenure.PATH, Bytes.utf8("n"), Change.attributes(Map.of()))));
    return ((Reply.Done) ledger.submit(claim).join()).revision();
  }

  @BeforeEach
  void namespace() {
    new Namespaces(ledger).put("n", "", NONE).join();
  }

  @AfterEach
  void close() {
    ledger.close();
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
    ChangeRequest request = ChangeRequest.find(ledger.local(), "n", number);
    assertNotNull(request);
    return request;
  }

  private int releases(String item) {
    return Releases.page(ledger.local(), "n", item, Long.MAX_VALUE, 9).releases().size();
  }

  /** Ticks until something holds: contents are checked on other threads. */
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
    // Another one takes over, and the first does not know yet.
    ScheduledRequests next = leader();
    leader.tick(elapsed);
    tickUntil(next, () -> find(number).state().equals("published"));
    leader.tick(elapsed + 2 * ScheduledRequests.RETRY_MILLIS);
    next.tick(elapsed + 2 * ScheduledRequests.RETRY_MILLIS);
    assertEquals(1, releases("x"));
    var act = AuditTrail.newest(ledger.local(), "", 9);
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
    long revision = ledger.local().revision();
    elapsed += HOUR;
    leader.tick(elapsed);
    assertEquals(revision, ledger.local().revision());
    assertEquals(1, releases("x"));
    assertEquals(1, told().size());
    assertEquals(dev.muster.audit.Outcome.FAILED, journal.get(0).outcome());
  }

  @Test
  void whereNobodyCanTellWhatCameOfItItIsTriedAgain() {
    ScheduledRequests leader = leader();
    long number = schedule("x", start + HOUR);
    elapsed = HOUR;
    ledger.stall();
    tickUntil(leader, () -> ledger.hanging() > 0);
    ledger.giveUp(UnavailableException.Outcome.UNKNOWN);
    elapsed += ScheduledRequests.RETRY_MILLIS;
    tickUntil(leader, () -> ledger.hanging() > 0);
    ledger.resume(); // both of them arrive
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

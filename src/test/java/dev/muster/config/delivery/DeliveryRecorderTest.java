package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.RolloutWriter;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.NodeReaper;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.UnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class DeliveryRecorderTest {
  private static final Precondition NONE = new Precondition.None();

  private long clockMillis = 1_000_000;
  private final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final Queue<Runnable> later = new ArrayDeque<>();
  private final DeliveryRecorder one = notes("one");
  private final DeliveryRecorder two = notes("two");

  private DeliveryRecorder notes(String node) {
    return new DeliveryRecorder(
        store, node, () -> clockMillis, (task, delayMillis) -> later.add(task), () -> {});
  }

  /**
   * Creates an item with a pruned history, so that reports about any older revision are accepted.
   */
  @BeforeEach
  void publish() {
    Namespaces namespaces = new Namespaces(store);
    namespaces.put("n", "", NONE).join();
    while (store.local().revision() < 200) {
      namespaces.put("n", "after " + store.local().revision(), NONE).join();
    }
    put("a/x", "0");
    put("a/x", "1");
    Path history = Releases.of("n", "a/x");
    String first = store.local().tree().find(history).children().firstKey();
    store
        .submit(new Command.Transact(List.of(), List.of(new Change.Delete(history.child(first)))))
        .join();
  }

  /** Publishes an item and returns its revision. */
  private long put(String item, String content) {
    new ItemWriter(store)
        .put("n", item, "text/plain", Bytes.utf8(content), Publication.ANONYMOUS, NONE)
        .join();
    return store.local().revision();
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Runs all scheduled tasks. */
  private void pass() {
    for (Runnable task = later.poll(); task != null; task = later.poll()) {
      task.run();
    }
  }

  private List<String> known() {
    List<String> lines = new ArrayList<>();
    for (Recipient recipient : Deliveries.recipients(store.local(), "n", "a/x")) {
      lines.add(
          recipient.words().stream()
              .map(word -> word.revision() + " " + word.result().text() + " " + word.failure())
              .map(String::strip)
              .collect(Collectors.joining(", ", recipient.client() + ": ", "")));
    }
    return lines;
  }

  private CompletableFuture<Outcome> say(DeliveryRecorder notes, String client, long revision) {
    clockMillis++;
    return notes.said("n", "a/x", client, revision, null);
  }

  @Test
  void knowsOfEachClientWhatItHadAndWhatCameOfIt() {
    one.sent("n", "a/x", "web", 0, 7);
    one.sent("n", "a/x", "cart", 0, 7);
    pass();
    say(one, "cart", 7);
    clockMillis++;
    two.sent("n", "a/x", "cart", 7, 9); // The client polls another node.
    clockMillis++;
    CompletableFuture<Outcome> told = two.said("n", "a/x", "cart", 9, "no\npool\tleft");
    assertFalse(told.isDone(), "the report is not committed yet");
    pass();
    assertInstanceOf(Outcome.Written.class, told.join());
    assertEquals(List.of("cart: 9 failed no pool left, 7 applied", "web: 7 received"), known());

    clockMillis++;
    one.sent("n", "a/x", "cart", 9, 7); // The item returns to revision 7.
    pass();
    assertEquals(
        "cart: 7 applied, 9 failed no pool left",
        known().get(0),
        "a redelivery keeps the reported result");
  }

  /** A client's listener may still be applying one revision when the next is published. */
  @Test
  void whoSpeaksOfAnOlderRevisionStillHasTheNewer() {
    one.sent("n", "a/x", "web", 0, 7);
    clockMillis++;
    one.sent("n", "a/x", "web", 7, 9);
    say(one, "web", 7);
    pass();
    assertEquals(List.of("web: 9 received, 7 applied"), known());
    say(one, "web", 9);
    clockMillis++;
    say(two, "web", 7); // The client is back on 7, but the node that sent it crashed unrecorded.
    pass();
    assertEquals(List.of("web: 7 applied, 9 applied"), known());
  }

  @Test
  void whatIsSentAgainAndAgainIsWrittenOnce() {
    one.sent("n", "a/x", "web", 0, 7);
    pass();
    long revision = store.local().revision();
    one.sent("n", "a/x", "web", 0, 7);
    pass();
    assertEquals(revision, store.local().revision());
  }

  @Test
  void whatManySayTogetherIsOneRevision() {
    long revision = store.local().revision();
    List<CompletableFuture<Outcome>> told = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      told.add(say(one, "c-" + i, 7));
    }
    pass();
    told.forEach(each -> assertInstanceOf(Outcome.Written.class, each.join()));
    assertEquals(revision + 1, store.local().revision());
    assertEquals(100, known().size());
  }

  @Test
  void pagesAreMergedAndLoseNothing() {
    for (int revision = 1; revision <= 4 * ConfigLimits.DELIVERY_PAGES_MAX; revision++) {
      say(one, "web", revision);
      say(one, "c-" + revision, revision);
      pass();
    }
    Node pages = store.local().tree().find(Deliveries.of("n", "a/x").child("one"));
    assertTrue(pages.children().size() <= ConfigLimits.DELIVERY_PAGES_MAX);
    List<String> known = known();
    assertEquals(4 * ConfigLimits.DELIVERY_PAGES_MAX + 1, known.size());
    assertEquals(
        "web: 128 applied, 127 applied, 126 applied, 125 applied, 124 applied",
        known.get(known.size() - 1));
  }

  @Test
  void ofTooMuchOlderRevisionsGoFirst() {
    String why = "x".repeat(ConfigLimits.REPORT_REASON_CHARS_MAX);
    one.said("n", "a/x", "stuck", 1, why);
    pass();
    Node pages = null;
    for (int revision = 2; revision <= 40; revision++) {
      clockMillis++;
      for (int i = 0; i < 2_000; i++) {
        one.sent("n", "a/x", "a-rather-long-name-of-a-client-" + i, 0, revision);
      }
      pass();
      pages = store.local().tree().find(Deliveries.of("n", "a/x").child("one"));
      assertTrue(pages.subtreeBytes() < 1.2 * ConfigLimits.DELIVERIES_BYTES_MAX);
    }
    assertTrue(
        pages.subtreeBytes() > ConfigLimits.DELIVERIES_BYTES_MAX / 2,
        "the records approached the limit");
    List<Recipient> known = Deliveries.recipients(store.local(), "n", "a/x");
    assertEquals(2_001, known.size());
    known.forEach(
        each -> assertEquals(each.client().equals("stuck") ? 1 : 40, each.last().revision()));
  }

  @Test
  void lookupsByClientAgreeWithAFullScan() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      DeliveryRecorder node = random.nextBoolean() ? one : two;
      String client = "c-" + random.nextInt(150);
      long revision = 7L + random.nextInt(3);
      clockMillis += random.nextInt(2);
      if (random.nextBoolean()) {
        node.sent("n", "a/x", client, 1, revision);
      } else {
        node.said("n", "a/x", client, revision, random.nextInt(3) == 0 ? "reason " + i : null);
      }
      if (i % 20 == 19) {
        pass();
      }
    }
    State state = store.local();
    var all = Deliveries.of(state, "n", "a/x", 8);
    var failed = all.stream().filter(each -> each.result() == Deliveries.Result.FAILED).toList();

    assertFalse(failed.isEmpty());
    assertEquals(failed, Deliveries.failures(state, "n", "a/x", 8));
    all.forEach(
        each ->
            assertEquals(Optional.of(each), Deliveries.find(state, "n", "a/x", 8, each.client())));
    assertEquals(Optional.empty(), Deliveries.find(state, "n", "a/x", 8, "c-"));
  }

  @Test
  void aFleetBeyondTheLimitLosesItsOldestRecords() {
    String prefix = "c".repeat(100);
    for (int client = 0; client < 25_000; client++) {
      one.sent("n", "a/x", prefix + client, 0, 7);
      if (client % 500 == 499) {
        pass();
        assertTrue(deliveriesBytes() < 1.1 * ConfigLimits.DELIVERIES_BYTES_MAX);
      }
    }
    assertTrue(deliveriesBytes() > 0.9 * ConfigLimits.DELIVERIES_BYTES_MAX);
    assertTrue(Deliveries.find(store.local(), "n", "a/x", 7, prefix + 0).isEmpty());
    assertTrue(Deliveries.find(store.local(), "n", "a/x", 7, prefix + 24_999).isPresent());
  }

  /** Otherwise a client with read permission could fill the cluster. */
  @Test
  void allTogetherHaveAShareOfTheBudget() {
    long share = Limits.DATA_BUDGET_BYTES_MIN / ConfigLimits.DELIVERIES_SHARE;
    store.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)).join();
    long revision = 1;
    while (deliveriesBytes() < share / 2) {
      for (int i = 0; i < 500; i++) {
        one.sent("n", "a/x", "c-" + i, 0, revision);
      }
      revision++;
      pass();
    }
    long before = store.local().revision();
    one.sent("n", "a/x", "c-0", 0, revision);
    pass();
    assertEquals(before, store.local().revision());
    CompletableFuture<Outcome> told = say(one, "web", 7);
    pass();
    assertInstanceOf(Outcome.Written.class, told.join(), "reports have a higher quota");
    for (int client = 0; deliveriesBytes() < share * 3 / 4; client++) {
      one.said("n", "a/x", "another-" + client, 7, null);
      if (client % 500 == 0) {
        pass();
      }
    }
    CompletableFuture<Outcome> applied = say(one, "web", 7);
    pass();
    assertInstanceOf(Outcome.Refused.class, applied.join());
    CompletableFuture<Outcome> failed = one.said("n", "a/x", "web", 7, "no pool");
    pass();
    assertInstanceOf(Outcome.Written.class, failed.join(), "failures have the highest quota");
  }

  private long deliveriesBytes() {
    Node all = store.local().tree().find(Deliveries.ALL);
    return all == null ? 0 : all.subtreeBytes();
  }

  /** Runs the leader task that deletes expired nodes. */
  private void reap() {
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.utf8("one"), TreePMap.empty())));
    Reply.Done claimed = (Reply.Done) store.submit(claim).join();
    NodeReaper reaper = new NodeReaper(store, path -> false, 0, () -> clockMillis);
    reaper.begin(new LeaderTerm(claimed.revision()));
    reaper.tick(0);
  }

  @Test
  void aDayLaterItIsForgotten() {
    say(one, "web", 7);
    pass();
    clockMillis += ConfigLimits.DELIVERIES_KEPT_MILLIS;
    say(one, "cart", 7);
    pass();
    reap();
    assertEquals(List.of("cart: 7 applied"), known());
  }

  /** ETags and long polls depend on revisions, so records must not expire without one. */
  @Test
  void nothingIsForgottenWithoutARevision() {
    long quarterMillis = TimeUnit.MINUTES.toMillis(15);
    long keptQuarters = ConfigLimits.DELIVERIES_KEPT_MILLIS / quarterMillis;
    long longest = keptQuarters + ConfigLimits.DELIVERIES_MERGED_MILLIS / quarterMillis;
    long speaking = 2 * keptQuarters;
    for (long quarter = 1; quarter <= speaking + longest + 1; quarter++) {
      if (quarter <= speaking) {
        say(one, "c-" + quarter, 7);
        pass();
      }
      List<String> known = known();
      clockMillis += quarterMillis;
      store
          .submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT))
          .join(); // Advances the state's time.
      assertEquals(known, known());
      reap();
      if (quarter >= keptQuarters && quarter <= speaking) {
        int all = known().size();
        assertTrue(all >= keptQuarters - 1 && all <= longest + 1, all + " records are retained");
      }
    }
    assertEquals(List.of(), known());
  }

  @Test
  void whoWaitsForDaysIsNotForgotten() {
    one.sent("n", "a/x", "cart", 0, 7);
    say(one, "web", 7);
    one.said("n", "a/x", "zoo", 7, "no pool");
    pass();
    int written = 0;
    for (int minute = 0; minute < 3 * 24 * 60; minute++) {
      clockMillis += 60_000;
      long before = store.local().revision();
      for (String client : List.of("cart", "web", "zoo")) {
        if (one.isTurnOf(client)) { // Each poll makes this check.
          one.has("n", "a/x", client, 7);
          pass();
        }
      }
      written += store.local().revision() > before ? 1 : 0;
      store
          .submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT))
          .join(); // Advances the state's time.
      assertEquals(List.of("cart: 7 received", "web: 7 applied", "zoo: 7 failed no pool"), known());
    }
    assertTrue(written <= 18, written + " times");
  }

  @Test
  void whatAClientHadBeforeABackupWasRestoredIsNotNoted() {
    one.has("n", "a/x", "web", 5_000);
    pass();
    assertEquals(List.of(), known());
  }

  @Test
  void whatIsSentWhileThereIsNoLeaderIsWrittenLater() {
    store.stall();
    one.sent("n", "a/x", "web", 0, 7);
    pass();
    store.giveUp(UnavailableException.Outcome.NOT_DONE);
    CompletableFuture<Outcome> told = say(one, "cart", 7);
    pass();
    store.giveUp(UnavailableException.Outcome.NOT_DONE);
    assertThrows(CompletionException.class, told::join, "the reporting client gets the error");
    store.resume();
    pass();
    assertEquals(List.of("web: 7 received"), known());
  }

  @Test
  void isOfItemsThatThereAre() {
    CompletableFuture<Outcome> item = one.said("n", "y", "web", 7, null);
    CompletableFuture<Outcome> namespace = one.said("m", "a/x", "web", 7, null);
    pass();
    assertEquals(ErrorCode.UNKNOWN_ITEM, ((Outcome.Refused) item.join()).code());
    assertEquals(ErrorCode.UNKNOWN_NAMESPACE, ((Outcome.Refused) namespace.join()).code());
  }

  @Test
  void isOfRevisionsThatTheItemMayHaveHad() {
    long first = put("y", "1");
    put("z", "1");
    long second = put("y", "2");
    for (long never : new long[] {1, first - 1, first + 1, second + 1}) {
      CompletableFuture<Outcome> told = one.said("n", "y", "web", never, null);
      Outcome.Refused refused = (Outcome.Refused) told.join();
      assertEquals(ErrorCode.UNKNOWN_RELEASE, refused.code());
      assertEquals(second, refused.members().get("actual"));
    }
    CompletableFuture<Outcome> former = one.said("n", "y", "web", first, null);
    CompletableFuture<Outcome> present = one.said("n", "y", "web", second, null);
    pass();
    assertInstanceOf(Outcome.Written.class, former.join());
    assertInstanceOf(Outcome.Written.class, present.join());
  }

  @Test
  void aRolloutThatIsOverMayHaveHadItsRevision() {
    RolloutWriter rollouts = new RolloutWriter(store);
    put("y", "1");
    Content next = new Content("text/plain", Bytes.utf8("2"));
    Audience few = new Audience(5, Selector.all(), new TreeSet<>(), List.of());
    RolloutPlan plan = RolloutPlan.of(few, RolloutSteps.NONE, 0);
    rollouts.put("n", "y", next, plan, 0, Publication.ANONYMOUS, NONE).join();
    long given = store.local().revision();
    rollouts.drop("n", "y", NONE).join();
    CompletableFuture<Outcome> told = one.said("n", "y", "web", given, "no pool");
    pass();
    assertInstanceOf(Outcome.Written.class, told.join());
  }

  @Test
  void aNodeThatIsBehindLearnsOfTheRevisionFirst() {
    long seen = put("y", "1");
    store.holdBack();
    new ItemWriter(store).put("n", "y", "text/plain", Bytes.utf8("2"), Publication.ANONYMOUS, NONE);
    CompletableFuture<Outcome> told = one.said("n", "y", "web", seen + 1, null);
    pass();
    assertFalse(told.isDone());
    store.catchUp();
    pass();
    assertInstanceOf(Outcome.Written.class, told.join());
  }

  @Test
  void aNewNamespaceKnowsNothingOfAFormerOne() {
    say(one, "web", 7);
    pass();
    Namespaces namespaces = new Namespaces(store);
    namespaces.delete("n", true, NONE).join();
    publish();
    assertEquals(List.of(), known());
    say(one, "cart", 9);
    pass();
    assertEquals(List.of("cart: 9 applied"), known());
  }

  @Test
  void writesWhatWaitsBeforeItStops() {
    long revision = put("y", "1");
    for (int i = 0; i <= ConfigLimits.DELIVERIES_AT_ONCE_MAX; i++) {
      one.sent("n", "a/x", "c-" + i, 0, 7);
    }
    CompletableFuture<Outcome> told = one.said("n", "y", "web", revision, null);
    store.stall();
    CompletableFuture<Void> finished = one.finish();
    one.sent("n", "a/x", "late", 0, 7);
    store.resume();
    assertInstanceOf(Outcome.Written.class, told.join());
    assertFalse(finished.isDone(), "one record is still pending");
    pass();
    assertTrue(finished.isDone());
    assertEquals(ConfigLimits.DELIVERIES_AT_ONCE_MAX + 1, known().size());
    assertTrue(two.finish().isDone(), "there is nothing to write");
  }

  @Test
  void endsWhatWaitsWhenItCloses() {
    CompletableFuture<Outcome> told = say(one, "web", 7);
    one.close();
    assertThrows(CompletionException.class, told::join);
    assertThrows(CompletionException.class, say(one, "web", 7)::join);
    assertNull(store.local().tree().find(Deliveries.ALL));
  }
}

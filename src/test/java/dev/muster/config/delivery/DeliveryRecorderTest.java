package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.NodeReaper;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.write.Precondition;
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
  private final Queue<Runnable> scheduled = new ArrayDeque<>();
  private final DeliveryRecorder one = recorder("one");
  private final DeliveryRecorder two = recorder("two");

  private DeliveryRecorder recorder(String node) {
    return new DeliveryRecorder(
        store, node, () -> clockMillis, (task, delayMillis) -> scheduled.add(task), () -> {});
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
    Path history = Releases.path("n", "a/x");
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
  private void runScheduled() {
    for (Runnable task = scheduled.poll(); task != null; task = scheduled.poll()) {
      task.run();
    }
  }

  private List<String> statusLines() {
    List<String> lines = new ArrayList<>();
    for (Recipient recipient : Deliveries.recipients(store.local(), "n", "a/x")) {
      lines.add(
          recipient.records().stream()
              .map(
                  record ->
                      record.revision() + " " + record.result().text() + " " + record.failure())
              .map(String::strip)
              .collect(Collectors.joining(", ", recipient.client() + ": ", "")));
    }
    return lines;
  }

  private CompletableFuture<WriteResult> reportApplied(
      DeliveryRecorder recorder, String client, long revision) {
    clockMillis++;
    return recorder.recordReport("n", "a/x", client, revision, null);
  }

  @Test
  void recordsRevisionsAndResultsPerClient() {
    one.recordSent("n", "a/x", "web", 0, 7);
    one.recordSent("n", "a/x", "cart", 0, 7);
    runScheduled();
    reportApplied(one, "cart", 7);
    clockMillis++;
    two.recordSent("n", "a/x", "cart", 7, 9); // The client polls another node.
    clockMillis++;
    CompletableFuture<WriteResult> report =
        two.recordReport("n", "a/x", "cart", 9, "no\npool\tleft");
    assertFalse(report.isDone(), "the report is not committed yet");
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, report.join());
    assertEquals(
        List.of("cart: 9 failed no pool left, 7 applied", "web: 7 received"), statusLines());

    clockMillis++;
    one.recordSent("n", "a/x", "cart", 9, 7); // The item returns to revision 7.
    runScheduled();
    assertEquals(
        "cart: 7 applied, 9 failed no pool left",
        statusLines().get(0),
        "a redelivery keeps the reported result");
  }

  /** A client's listener may still be applying one revision when the next is published. */
  @Test
  void lateReportDoesNotHideNewerDelivery() {
    one.recordSent("n", "a/x", "web", 0, 7);
    clockMillis++;
    one.recordSent("n", "a/x", "web", 7, 9);
    reportApplied(one, "web", 7);
    runScheduled();
    assertEquals(List.of("web: 9 received, 7 applied"), statusLines());
    reportApplied(one, "web", 9);
    clockMillis++;
    reportApplied(
        two, "web",
        7); // // The client is back on 7, but the node that sent it crashed before recording that.
    runScheduled();
    assertEquals(List.of("web: 7 applied, 9 applied"), statusLines());
  }

  @Test
  void deduplicatesRepeatedDeliveries() {
    one.recordSent("n", "a/x", "web", 0, 7);
    runScheduled();
    long revision = store.local().revision();
    one.recordSent("n", "a/x", "web", 0, 7);
    runScheduled();
    assertEquals(revision, store.local().revision());
  }

  @Test
  void batchesReportsIntoOneRevision() {
    long revision = store.local().revision();
    List<CompletableFuture<WriteResult>> report = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      report.add(reportApplied(one, "c-" + i, 7));
    }
    runScheduled();
    report.forEach(each -> assertInstanceOf(WriteResult.Written.class, each.join()));
    assertEquals(revision + 1, store.local().revision());
    assertEquals(100, statusLines().size());
  }

  @Test
  void mergesPagesWithoutLosingRecords() {
    for (int revision = 1; revision <= 4 * ConfigLimits.DELIVERY_PAGES_MAX; revision++) {
      reportApplied(one, "web", revision);
      reportApplied(one, "c-" + revision, revision);
      runScheduled();
    }
    Node pages = store.local().tree().find(Deliveries.of("n", "a/x").child("one"));
    assertTrue(pages.children().size() <= ConfigLimits.DELIVERY_PAGES_MAX);
    List<String> statuses = statusLines();
    assertEquals(4 * ConfigLimits.DELIVERY_PAGES_MAX + 1, statuses.size());
    assertEquals(
        "web: 128 applied, 127 applied, 126 applied, 125 applied, 124 applied",
        statuses.get(statuses.size() - 1));
  }

  @Test
  void dropsOlderRevisionsFirstAtSizeLimit() {
    String reason = "x".repeat(ConfigLimits.REPORT_REASON_CHARS_MAX);
    one.recordReport("n", "a/x", "stuck", 1, reason);
    runScheduled();
    Node pages = null;
    for (int revision = 2; revision <= 40; revision++) {
      clockMillis++;
      for (int i = 0; i < 2_000; i++) {
        one.recordSent("n", "a/x", "a-rather-long-name-of-a-client-" + i, 0, revision);
      }
      runScheduled();
      pages = store.local().tree().find(Deliveries.of("n", "a/x").child("one"));
      assertTrue(pages.subtreeBytes() < 1.2 * ConfigLimits.DELIVERIES_BYTES_MAX);
    }
    assertTrue(
        pages.subtreeBytes() > ConfigLimits.DELIVERIES_BYTES_MAX / 2,
        "the records approached the limit");
    List<Recipient> statuses = Deliveries.recipients(store.local(), "n", "a/x");
    assertEquals(2_001, statuses.size());
    statuses.forEach(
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
        node.recordSent("n", "a/x", client, 1, revision);
      } else {
        node.recordReport(
            "n", "a/x", client, revision, random.nextInt(3) == 0 ? "reason " + i : null);
      }
      if (i % 20 == 19) {
        runScheduled();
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
  void dropsOldestRecordsWhenClientsExceedSizeLimit() {
    String prefix = "c".repeat(100);
    for (int client = 0; client < 25_000; client++) {
      one.recordSent("n", "a/x", prefix + client, 0, 7);
      if (client % 500 == 499) {
        runScheduled();
        assertTrue(deliveriesBytes() < 1.1 * ConfigLimits.DELIVERIES_BYTES_MAX);
      }
    }
    assertTrue(deliveriesBytes() > 0.9 * ConfigLimits.DELIVERIES_BYTES_MAX);
    assertTrue(Deliveries.find(store.local(), "n", "a/x", 7, prefix + 0).isEmpty());
    assertTrue(Deliveries.find(store.local(), "n", "a/x", 7, prefix + 24_999).isPresent());
  }

  /** Otherwise a client with read permission could fill the cluster. */
  @Test
  void limitsRecordsToFractionOfDataBudget() {
    long quota = Limits.DATA_BUDGET_BYTES_MIN / ConfigLimits.DELIVERY_BUDGET_DIVISOR;
    store.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)).join();
    long revision = 1;
    while (deliveriesBytes() < quota / 2) {
      for (int i = 0; i < 500; i++) {
        one.recordSent("n", "a/x", "c-" + i, 0, revision);
      }
      revision++;
      runScheduled();
    }
    long before = store.local().revision();
    one.recordSent("n", "a/x", "c-0", 0, revision);
    runScheduled();
    assertEquals(before, store.local().revision());
    CompletableFuture<WriteResult> report = reportApplied(one, "web", 7);
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, report.join(), "reports have a higher quota");
    for (int client = 0; deliveriesBytes() < quota * 3 / 4; client++) {
      one.recordReport("n", "a/x", "another-" + client, 7, null);
      if (client % 500 == 0) {
        runScheduled();
      }
    }
    CompletableFuture<WriteResult> applied = reportApplied(one, "web", 7);
    runScheduled();
    assertInstanceOf(WriteResult.Rejected.class, applied.join());
    CompletableFuture<WriteResult> failed = one.recordReport("n", "a/x", "web", 7, "no pool");
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, failed.join(), "failures have the highest quota");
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
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.utf8("one"), TreePMap.empty())));
    Reply.Done claimed = (Reply.Done) store.submit(claim).join();
    NodeReaper reaper = new NodeReaper(store, path -> false, 0, () -> clockMillis);
    reaper.begin(new LeaderTerm(claimed.revision()));
    reaper.tick(0);
  }

  @Test
  void recordsExpireAfterADay() {
    reportApplied(one, "web", 7);
    runScheduled();
    clockMillis += ConfigLimits.DELIVERY_RETENTION_MILLIS;
    reportApplied(one, "cart", 7);
    runScheduled();
    reap();
    assertEquals(List.of("cart: 7 applied"), statusLines());
  }

  /** ETags and long polls depend on revisions, so records must not expire without one. */
  @Test
  void expiryAlwaysCreatesARevision() {
    long stepMillis = TimeUnit.MINUTES.toMillis(15);
    long retentionSteps = ConfigLimits.DELIVERY_RETENTION_MILLIS / stepMillis;
    long retentionStepsMax =
        retentionSteps + ConfigLimits.DELIVERY_MERGE_WINDOW_MILLIS / stepMillis;
    long reportingSteps = 2 * retentionSteps;
    for (long step = 1; step <= reportingSteps + retentionStepsMax + 1; step++) {
      if (step <= reportingSteps) {
        reportApplied(one, "c-" + step, 7);
        runScheduled();
      }
      List<String> statuses = statusLines();
      clockMillis += stepMillis;
      store
          .submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT))
          .join(); // Advances the state's time.
      assertEquals(statuses, statusLines());
      reap();
      if (step >= retentionSteps && step <= reportingSteps) {
        int all = statusLines().size();
        assertTrue(
            all >= retentionSteps - 1 && all <= retentionStepsMax + 1,
            all + " records are retained");
      }
    }
    assertEquals(List.of(), statusLines());
  }

  @Test
  void renewsRecordsOfPollingClients() {
    one.recordSent("n", "a/x", "cart", 0, 7);
    reportApplied(one, "web", 7);
    one.recordReport("n", "a/x", "zoo", 7, "no pool");
    runScheduled();
    int written = 0;
    for (int minute = 0; minute < 3 * 24 * 60; minute++) {
      clockMillis += 60_000;
      long before = store.local().revision();
      for (String client : List.of("cart", "web", "zoo")) {
        if (one.isRenewalDue(client)) { // Each poll makes this check.
          one.confirmRevision("n", "a/x", client, 7);
          runScheduled();
        }
      }
      written += store.local().revision() > before ? 1 : 0;
      store
          .submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT))
          .join(); // Advances the state's time.
      assertEquals(
          List.of("cart: 7 received", "web: 7 applied", "zoo: 7 failed no pool"), statusLines());
    }
    assertTrue(written <= 18, written + " times");
  }

  @Test
  void ignoresRevisionFromBeforeARestore() {
    one.confirmRevision("n", "a/x", "web", 5_000);
    runScheduled();
    assertEquals(List.of(), statusLines());
  }

  @Test
  void retriesDeliveriesWhileThereIsNoLeader() {
    store.stall();
    one.recordSent("n", "a/x", "web", 0, 7);
    runScheduled();
    store.failStalled(UnavailableException.Outcome.NOT_DONE);
    CompletableFuture<WriteResult> report = reportApplied(one, "cart", 7);
    runScheduled();
    store.failStalled(UnavailableException.Outcome.NOT_DONE);
    assertThrows(CompletionException.class, report::join, "the reporting client gets the error");
    store.resume();
    runScheduled();
    assertEquals(List.of("web: 7 received"), statusLines());
  }

  @Test
  void rejectsReportForMissingItem() {
    CompletableFuture<WriteResult> item = one.recordReport("n", "y", "web", 7, null);
    CompletableFuture<WriteResult> namespace = one.recordReport("m", "a/x", "web", 7, null);
    runScheduled();
    assertEquals(ErrorCode.UNKNOWN_ITEM, ((WriteResult.Rejected) item.join()).code());
    assertEquals(ErrorCode.UNKNOWN_NAMESPACE, ((WriteResult.Rejected) namespace.join()).code());
  }

  @Test
  void rejectsReportForUnknownRevision() {
    long first = put("y", "1");
    put("z", "1");
    long second = put("y", "2");
    for (long unknownRevision : new long[] {1, first - 1, first + 1, second + 1}) {
      CompletableFuture<WriteResult> report =
          one.recordReport("n", "y", "web", unknownRevision, null);
      WriteResult.Rejected rejected = (WriteResult.Rejected) report.join();
      assertEquals(ErrorCode.UNKNOWN_RELEASE, rejected.code());
      assertEquals(second, rejected.members().get("actual"));
    }
    CompletableFuture<WriteResult> former = one.recordReport("n", "y", "web", first, null);
    CompletableFuture<WriteResult> present = one.recordReport("n", "y", "web", second, null);
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, former.join());
    assertInstanceOf(WriteResult.Written.class, present.join());
  }

  @Test
  void acceptsReportForAbortedCanary() {
    RolloutWriter rollouts = new RolloutWriter(store);
    put("y", "1");
    Content next = new Content("text/plain", Bytes.utf8("2"));
    Audience few = new Audience(5, Selector.all(), new TreeSet<>(), List.of());
    RolloutPlan plan = RolloutPlan.of(few, RolloutSteps.NONE, 0);
    rollouts.put("n", "y", next, plan, 0, Publication.ANONYMOUS, NONE).join();
    long canaryRevision = store.local().revision();
    rollouts.abort("n", "y", NONE).join();
    CompletableFuture<WriteResult> report =
        one.recordReport("n", "y", "web", canaryRevision, "no pool");
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, report.join());
  }

  @Test
  void laggingNodeCatchesUpBeforeRejectingReport() {
    long seen = put("y", "1");
    store.holdBack();
    new ItemWriter(store).put("n", "y", "text/plain", Bytes.utf8("2"), Publication.ANONYMOUS, NONE);
    CompletableFuture<WriteResult> report = one.recordReport("n", "y", "web", seen + 1, null);
    runScheduled();
    assertFalse(report.isDone());
    store.catchUp();
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, report.join());
  }

  @Test
  void recreatedNamespaceHasNoOldRecords() {
    reportApplied(one, "web", 7);
    runScheduled();
    Namespaces namespaces = new Namespaces(store);
    namespaces.delete("n", true, NONE).join();
    publish();
    assertEquals(List.of(), statusLines());
    reportApplied(one, "cart", 9);
    runScheduled();
    assertEquals(List.of("cart: 9 applied"), statusLines());
  }

  @Test
  void finishFlushesPendingRecords() {
    long revision = put("y", "1");
    for (int i = 0; i <= ConfigLimits.DELIVERY_BATCH_MAX; i++) {
      one.recordSent("n", "a/x", "c-" + i, 0, 7);
    }
    CompletableFuture<WriteResult> report = one.recordReport("n", "y", "web", revision, null);
    store.stall();
    CompletableFuture<Void> finished = one.flushAndStop();
    one.recordSent("n", "a/x", "late", 0, 7);
    store.resume();
    assertInstanceOf(WriteResult.Written.class, report.join());
    assertFalse(finished.isDone(), "one record is still pending");
    runScheduled();
    assertTrue(finished.isDone());
    assertEquals(ConfigLimits.DELIVERY_BATCH_MAX + 1, statusLines().size());
    assertTrue(two.flushAndStop().isDone(), "there is nothing to write");
  }

  @Test
  void closeFailsPendingReports() {
    CompletableFuture<WriteResult> report = reportApplied(one, "web", 7);
    one.close();
    assertThrows(CompletionException.class, report::join);
    assertThrows(CompletionException.class, reportApplied(one, "web", 7)::join);
    assertNull(store.local().tree().find(Deliveries.ALL));
  }
}

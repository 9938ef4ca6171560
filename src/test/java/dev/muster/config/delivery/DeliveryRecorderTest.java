package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.UnavailableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/** Tests how deliveries and reports are validated, batched and stored. */
class DeliveryRecorderTest extends DeliveryFixture {
  private final DeliveryRecorder two = recorder("two");

  @ParameterizedTest
  @CsvSource({"7, 0, 7", "-20, 50, 50", "20, 50, 50", "30, 50, 100", "20, 500, 500"})
  void nearbyDeadlinesCoincideButAFailureIsNotDelayed(long now, long delay, long deadline) {
    assertEquals(deadline, now + DeliveryRecorder.alignedDelayMillis(now, delay));
  }

  @Test
  void aNeededRestartIsNoFailure() {
    one.recordValid("n", "a/x", "cart", 7, true, UnusedKeys.NONE);
    runScheduled();
    assertEquals(List.of("cart: 7 needs-restart"), statusLines());
    assertEquals(List.of(), Deliveries.failures(store.local(), "n", "a/x", 7));
  }

  @Test
  void storesABoundedListOfKeys() {
    UnusedKeys keys =
        UnusedKeys.of(null, Arrays.asList("a, b\nü", null, "x".repeat(400), "z"), true);
    one.recordValid("n", "a/x", "cart", 7, false, keys);
    runScheduled();
    assertEquals(
        List.of(new UnusedKeys(List.of(), List.of("a, b ü", "…"), true)),
        Deliveries.of(store.local(), "n", "a/x", 7).stream().map(each -> each.keys()).toList());
  }

  @Test
  void besideASecretStoresOnlyKeysThatTheItemShows() {
    new DirectChanges(store, new Secrets(TestMasterKeys.of("a")))
        .put(
            "n",
            "mail",
            new Content("text/plain", Bytes.utf8("mail.password=Hunter2"), false),
            new MetadataChange(null, null, null, true),
            Publication.ANONYMOUS,
            NONE)
        .join();
    put("a/x", "removed: 1");
    long revision = put("a/x", "mail: {hosts: [a]}");
    List<String> reported = List.of("mail.hosts[0]", "mail.passwordHunter2", "removed");
    one.recordValid("n", "a/x", "cart", revision, false, new UnusedKeys(reported, reported, true));
    runScheduled();
    List<String> stored = List.of("mail.hosts[0]", "removed", "…");
    assertEquals(
        new UnusedKeys(stored, stored, true),
        Deliveries.of(store.local(), "n", "a/x", revision).get(0).keys());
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
        7); // The client is back on 7, but the node that sent it crashed before recording that.
    runScheduled();
    assertEquals(List.of("web: 7 applied, 9 applied"), statusLines());
  }

  @Test
  void aClientThatStartsOnACanaryHasItAlthoughItReadsThePublishedRevisionLast() {
    one.recordSent("n", "a/x", "web", 0, 9);
    clockMillis++;
    one.recordSent("n", "a/x", "web", 0, 7);
    reportApplied(one, "web", 9);
    runScheduled();
    assertEquals(List.of("web: 9 applied, 7 received"), statusLines());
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
    all.forEach(each ->
        assertEquals(Optional.of(each), Deliveries.find(state, "n", "a/x", 8, each.client())));
    assertEquals(Optional.empty(), Deliveries.find(state, "n", "a/x", 8, "c-"));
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
  void aQueuedRecordVouchesForNoOtherRevision() {
    long revision = put("y", "1");
    CompletableFuture<WriteResult> known = one.recordReport("n", "y", "web", revision, null);
    one.recordSent("n", "y", "cart", 0, revision + 100);
    CompletableFuture<WriteResult> unknown =
        one.recordReport("n", "y", "cart", revision + 100, null);
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, known.join());
    assertEquals(ErrorCode.UNKNOWN_RELEASE, ((WriteResult.Rejected) unknown.join()).code());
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
    rollouts.abort("n", "y", Publication.ANONYMOUS, NONE).join();
    CompletableFuture<WriteResult> report =
        one.recordReport("n", "y", "web", canaryRevision, "no pool");
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, report.join());
  }

  @Test
  void laggingNodeCatchesUpBeforeRejectingReport() {
    long seen = put("y", "1");
    store.holdBack();
    new DirectChanges(store)
        .put("n", "y", "text/plain", Bytes.utf8("2"), Publication.ANONYMOUS, NONE);
    CompletableFuture<WriteResult> report = one.recordReport("n", "y", "web", seen + 1, null);
    runScheduled();
    assertFalse(report.isDone());
    store.catchUp();
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, report.join());
  }

  @Test
  void recreatedNamespaceHasNoOldRecords() {
    new Namespaces(store).delete("n", true, NONE).join();
    // Release 0.10.0 leaves a deleted namespace's pages behind.
    Path pages = Deliveries.of("n", "a/x").child("one");
    List<Change> leftOver =
        List.of(
            new Change.Ensure(pages, NodeLifetime.container()),
            new Change.Put(pages.child("p0"), Bytes.utf8("7 1 applied web \n"), TreePMap.empty()));
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), leftOver)).join());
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

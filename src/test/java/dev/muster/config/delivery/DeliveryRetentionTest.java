package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.NodeReaper;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests the size limits and the expiry of delivery records. */
@Tag("gate")
class DeliveryRetentionTest extends DeliveryFixture {

  @Test
  void dropsOlderRevisionsFirstAtSizeLimit() {
    String reason = "x".repeat(ConfigLimits.REPORT_REASON_CHARS_MAX);
    one.recordReport("n", "a/x", "stuck", 1, reason);
    runScheduled();
    long largestBytes = 0;
    int shrinks = 0;
    long previousBytes = 0;
    for (int revision = 2; revision <= 40; revision++) {
      clockMillis++;
      for (int i = 0; i < 2_000; i++) {
        one.recordSent("n", "a/x", "a-rather-long-name-of-a-client-" + i, 0, revision);
      }
      runScheduled();
      largestBytes = Math.max(largestBytes, deliveriesBytes());
      shrinks += deliveriesBytes() < previousBytes ? 1 : 0;
      previousBytes = deliveriesBytes();
    }
    assertTrue(largestBytes < 1.2 * ConfigLimits.DELIVERIES_BYTES_MAX);
    assertTrue(
        largestBytes > ConfigLimits.DELIVERIES_BYTES_MAX / 2, "the records approached the limit");
    assertTrue(shrinks >= 1 && shrinks <= 4, "each of " + shrinks + " shrinks must free much");
    List<Recipient> statuses = Deliveries.recipients(store.local(), "n", "a/x");
    assertEquals(2_001, statuses.size());
    statuses.forEach(each ->
        assertEquals(
            each.client().equals("stuck") ? List.of(1L) : List.of(40L, 39L, 38L, 37L, 36L),
            each.records().stream().map(record -> record.revision()).toList()));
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

  @Test
  void shortProcessesDoNotEvictTheReportOfARunningOne() {
    recordProcess("web", false);
    recordProcess("job-0", true);
    reportApplied(one, "web", 7);
    clockMillis++;
    one.recordSent("n", "a/x", "web", 7, 8);
    for (int job = 0; job < 27_500; job++) {
      one.recordSent("n", "a/x", "job-" + job, 0, 7);
      reportApplied(one, "job-" + job, 7);
      reportApplied(one, "a-job-with-a-longer-name-" + job, 7);
      if (job % 250 == 249) {
        runScheduled();
        assertTrue(deliveriesBytes() < 1.1 * ConfigLimits.DELIVERIES_BYTES_MAX);
      }
    }

    List<String> lines = statusLines();
    assertTrue(lines.contains("web: 8 received, 7 applied"));
    assertTrue(lines.contains("job-27499: 7 applied"));
    assertFalse(lines.contains("job-0: 7 applied"));
  }

  @Test
  void theReportsOfRunningProcessesMayExceedTheSizeLimit() {
    String reason = "x".repeat(ConfigLimits.REPORT_REASON_CHARS_MAX);
    int count = 3 * ConfigLimits.DELIVERIES_BYTES_MAX / 2 / reason.length();
    for (int i = 0; i < count; i++) {
      recordProcess("web-" + i, false);
      one.recordReport("n", "a/x", "web-" + i, 7, reason);
      if (i % 100 == 0) {
        one.recordReport("n", "a/x", "not-yet-recorded-" + i, 7, reason);
        runScheduled();
      }
    }
    runScheduled();

    assertEquals(count + (count + 99) / 100, statusLines().size());
  }

  @Test
  void theRepeatedReportsOfARunningProcessStayWithinTheSizeLimit() {
    recordProcess("web", false);
    String reason = "x".repeat(ConfigLimits.REPORT_REASON_CHARS_MAX);
    for (int i = 0; i < 2 * ConfigLimits.DELIVERIES_BYTES_MAX / reason.length(); i++) {
      clockMillis++;
      one.recordReport("n", "a/x", "web", 7, reason);
      if (i % 100 == 0) {
        runScheduled();
        assertTrue(deliveriesBytes() < 1.1 * ConfigLimits.DELIVERIES_BYTES_MAX);
      }
    }
    reportApplied(one, "web", 7);
    runScheduled();

    assertEquals(List.of("web: 7 applied"), statusLines());
  }

  private void recordProcess(String client, boolean isEnded) {
    var identity = new Identity(client, "shop", "127.0.0.1", "rest", Kind.OWN);
    Path path = ProcessRecord.path("n", identity);
    List<Change> changes =
        List.of(
            new Change.Ensure(path.parent(), NodeLifetime.container()),
            new Change.Put(
                path,
                Bytes.EMPTY,
                isEnded ? TreePMap.singleton("ended", "true") : TreePMap.empty()));
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), changes)).join());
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

    CompletableFuture<WriteResult> dropped = reportApplied(one, "cart", 7);
    CompletableFuture<WriteResult> stored = one.recordReport("n", "a/x", "till", 7, "no pool");
    runScheduled();
    assertInstanceOf(WriteResult.Written.class, stored.join());
    var rejected = assertInstanceOf(WriteResult.Rejected.class, dropped.join(), "in one write");
    assertEquals(507, rejected.code().status(), "clients repeat a report after a server error");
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
    JobRunner reaper =
        new JobRunner(
            store,
            Runnable::run,
            leadership -> new NodeReaper(leadership, path -> false, 0, () -> clockMillis));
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
}

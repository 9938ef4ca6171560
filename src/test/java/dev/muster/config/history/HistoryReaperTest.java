package dev.muster.config.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HistoryReaperTest {
  private static final long DAY = TimeUnit.DAYS.toMillis(1);
  private long clockMillis = 1_000 * DAY;
  private long termMillis;

  private final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final Namespaces namespaces = new Namespaces(store);
  private final DirectChanges configs = new DirectChanges(store);
  private final JobRunner reaper =
      new JobRunner(
          store, Runnable::run, leadership -> new HistoryReaper(leadership, () -> clockMillis));

  @BeforeEach
  void begin() {
    setRetention(null, null, null);
    reaper.begin(new LeaderTerm(claimLeadership()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private long claimLeadership() {
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(
                    LeaderTerm.PATH, Bytes.utf8("n1"), Change.attributes(java.util.Map.of()))));
    return ((Reply.Done) store.submit(claim).join()).revision();
  }

  private void setRetention(Integer releasesMax, Integer days, Integer deletedDays) {
    namespaces
        .put(
            "n",
            new Namespaces.NamespaceUpdate(
                "",
                new Retention.Update(releasesMax, days, deletedDays),
                null,
                NamespaceQuota.Update.NONE),
            new Precondition.None())
        .join();
  }

  private void put(String item, String content) {
    WriteResult result =
        configs
            .put(
                "n",
                item,
                "text/plain",
                Bytes.utf8(content),
                Publication.ANONYMOUS,
                new Precondition.None())
            .join();
    assertTrue(result instanceof WriteResult.Written, result.toString());
  }

  private void delete(String item) {
    configs.delete("n", item, Publication.ANONYMOUS, new Precondition.None()).join();
  }

  /** Advances the time so that the reaper scans again. */
  private void runScan() {
    termMillis += HistoryReaper.PASS_INTERVAL_MILLIS;
    reaper.tick(termMillis);
  }

  private List<Long> releases(String item) {
    return Releases.page(store.local(), "n", item, Long.MAX_VALUE, 10_000).entries().stream()
        .map(Releases.Release::number)
        .toList();
  }

  private String contentAt(String item, long millis) {
    Releases.Release release = Releases.at(store.local(), "n", item, millis);
    return release == null ? null : release.content().utf8();
  }

  @Test
  void retainsOldReleasesWithoutAgeLimit() {
    put("x", "1");
    put("x", "2");
    clockMillis += 3_000 * DAY;
    runScan();
    assertEquals(List.of(2L, 1L), releases("x"));
  }

  @Test
  void retainsReleaseThatWasCurrentAtStartOfWindow() {
    long start = clockMillis;
    setRetention(null, 10, null);
    for (int day = 0; day < 5; day++) {
      put("x", "day " + day);
      clockMillis += DAY;
    }
    clockMillis = start + 12 * DAY;
    runScan();
    // The window starts on day 2, when release 3 superseded the earlier ones.
    assertEquals(List.of(5L, 4L, 3L), releases("x"));
    assertEquals("day 2", contentAt("x", start + 2 * DAY));
    clockMillis = start + 12 * DAY + DAY / 2;
    runScan();
    assertEquals(List.of(5L, 4L, 3L), releases("x"), "release 3 was current when the window began");
    assertEquals("day 2", contentAt("x", start + 2 * DAY + DAY / 2));
    clockMillis = start + 500 * DAY;
    runScan();
    assertEquals(List.of(5L), releases("x"), "the newest release never expires");
    put("x", "new");
    assertEquals(List.of(6L, 5L), releases("x"), "release 5 was current until now");
  }

  @Test
  void writePrunesExpiredReleases() {
    setRetention(null, 10, null);
    put("x", "1");
    put("x", "2");
    clockMillis += 11 * DAY;
    put("other", "1"); // The state's time is that of its newest log entry.
    put("x", "3");
    assertEquals(List.of(3L, 2L), releases("x"));
  }

  @Test
  void appliesLoweredLimitToIdleItems() {
    for (int i = 0; i < 50; i++) {
      put("x", "" + i);
    }
    setRetention(3, null, null);
    runScan();
    assertEquals(List.of(50L, 49L, 48L), releases("x"));
    setRetention(1, null, null);
    delete("x");
    runScan();
    assertEquals(List.of(51L, 50L), releases("x"), "the content for a restore is retained");
  }

  @Test
  void limitsTotalSizeOfReleases() {
    String large = "x".repeat(1 << 20);
    for (int i = 0; i < 12; i++) {
      put("x", large.substring(i + 1));
    }
    assertTrue(releases("x").size() <= 9, releases("x").toString());
    runScan();
    assertEquals(8, releases("x").size());
  }

  @Test
  void retainsDeletedItemForConfiguredDays() {
    setRetention(null, 1, 5);
    put("x", "1");
    clockMillis += DAY;
    delete("x");
    put("stays", "1");
    clockMillis += 5 * DAY;
    runScan();
    assertEquals(List.of(2L, 1L), releases("x"));
    clockMillis += 1;
    runScan();
    assertEquals(List.of(), releases("x"));
    assertNull(store.local().tree().find(Releases.path("n", "x")));
    assertNotNull(store.local().tree().find(Releases.path("n", "stays")));
  }

  @Test
  void deposedLeaderDeletesNothing() {
    put("x", "1");
    delete("x");
    clockMillis += 31 * DAY;
    claimLeadership();
    runScan();
    assertEquals(List.of(2L, 1L), releases("x"));
  }

  @Test
  void spreadsScanOverTicksAndThenPauses() {
    int count = HistoryReaper.SCANNED_MAX + 64;
    for (int i = 0; i < count; i++) {
      put("x" + i, "1");
      if (i % 100 == 0) {
        delete("x" + i);
      }
    }
    put("z", "1");
    delete("z");
    clockMillis += 31 * DAY;
    reaper.tick(1);
    assertEquals(1, countDeletedItems(), "the first tick does not reach the end");
    reaper.tick(2);
    assertEquals(0, countDeletedItems());
    put("late", "1");
    delete("late");
    clockMillis += 31 * DAY;
    reaper.tick(3);
    assertEquals(1, countDeletedItems(), "the reaper pauses between scans");
    reaper.tick(2 + HistoryReaper.PASS_INTERVAL_MILLIS);
    assertEquals(0, countDeletedItems());
  }

  @Test
  void deletesHistoriesWithTheirNamespace() {
    put("x", "1");
    namespaces.delete("n", true, new Precondition.None()).join();
    assertNull(store.local().tree().find(Releases.path("n")));
    setRetention(null, null, null);
    assertEquals(List.of(), releases("x"));
  }

  private int countDeletedItems() {
    return Histories.page(store.local(), "n", "", 100_000, true, item -> true).histories().size();
  }
}

package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeReaperTest {
  private static final long TTL = 10_000;
  private static final long GRACE = 30_000;
  private long clockMillis = 1_000_000;
  private final LocalStore log = new LocalStore(() -> clockMillis, Runnable::run);
  private final SimulatedLeaderStore store = new SimulatedLeaderStore(log, "n1");
  private final SteppedThreads threads = new SteppedThreads();
  private final JobRunner reaper =
      new JobRunner(
          store,
          threads,
          leadership ->
              new NodeReaper(
                  leadership,
                  path -> path.isAtOrUnder(Path.of("/short")),
                  GRACE,
                  () -> clockMillis));

  @AfterEach
  void close() {
    log.close();
  }

  private void begin() {
    Command claim = LeaderTerm.claim(log.local(), "n1", 1, List.of());
    reaper.begin(new LeaderTerm(((Reply.Done) log.submitFromOtherNode(claim)).revision()));
  }

  private void tickAfter(long millis) {
    clockMillis += millis;
    reaper.tick(0);
  }

  private void deliverDelayed() {
    store.deliverDelayed();
    threads.settle();
  }

  private boolean exists(String path) {
    return log.local().tree().find(Path.of(path)) != null;
  }

  private void set(String path) {
    store.commit(
        new Command.Transact(
            List.of(), List.of(new Change.SetData(Path.of(path), Bytes.utf8("x")))));
  }

  private void delete(String path) {
    store.commit(new Command.Transact(List.of(), List.of(new Change.Delete(Path.of(path)))));
  }

  @Test
  void deletesShortLivedContainerWithLastChild() {
    store.create("/short", NodeLifetime.persistent());
    store.create("/short/empty", NodeLifetime.container());
    store.create("/short/left", NodeLifetime.container());
    store.create("/short/left/child", NodeLifetime.persistent());
    store.create("/other", NodeLifetime.container());
    store.create("/other/child", NodeLifetime.persistent());
    begin();
    delete("/short/left/child");
    delete("/other/child");
    tickAfter(1);
    assertFalse(exists("/short/left"));
    assertTrue(exists("/other"), "an ordinary container gets a grace period");
    assertTrue(exists("/short/empty"), "it is waiting for its first child");
    tickAfter(GRACE);
    assertFalse(exists("/short/empty"), "it got no child within the grace period");
  }

  @Test
  void deletesTtlNodeUnlessUpdated() {
    store.create("/set", new NodeLifetime.Ttl(TTL));
    store.create("/left", new NodeLifetime.Ttl(TTL));
    begin();
    tickAfter(TTL);
    assertTrue(exists("/left"), "the TTL has not elapsed yet");
    set("/set");
    tickAfter(1);
    assertFalse(exists("/left"));
    assertTrue(exists("/set"));
    tickAfter(TTL);
    assertFalse(exists("/set"));
  }

  @Test
  void ttlStartsWhenLastChildIsDeleted() {
    store.create("/t", new NodeLifetime.Ttl(TTL));
    store.create("/t/child", NodeLifetime.persistent());
    begin();
    tickAfter(10 * TTL);
    assertTrue(exists("/t"));
    delete("/t/child");
    tickAfter(TTL);
    assertTrue(exists("/t"));
    tickAfter(1);
    assertFalse(exists("/t"));
  }

  @Test
  void deletesContainerOnlyAfterItHadChildren() {
    store.create("/c", new NodeLifetime.Container());
    store.create("/new", new NodeLifetime.Container());
    store.create("/c/child", NodeLifetime.persistent());
    begin();
    tickAfter(10 * GRACE);
    assertTrue(exists("/c"));
    delete("/c/child");
    tickAfter(GRACE);
    assertTrue(exists("/c"));
    tickAfter(1);
    assertFalse(exists("/c"));
    assertTrue(exists("/new"));
  }

  @Test
  void keepsNodeChangedWhileDeleteIsInFlight() {
    store.create("/set", new NodeLifetime.Ttl(TTL));
    store.create("/filled", new NodeLifetime.Ttl(TTL));
    store.create("/anew", new NodeLifetime.Ttl(TTL));
    begin();
    store.delayCommands();
    tickAfter(TTL + 1);
    set("/set");
    store.create("/filled/child", NodeLifetime.persistent());
    delete("/anew");
    store.create("/anew", new NodeLifetime.Ttl(TTL));
    deliverDelayed();
    assertTrue(exists("/set") && exists("/filled") && exists("/anew"));
  }

  @Test
  void deposedLeaderDeletesNothing() {
    store.create("/t", new NodeLifetime.Ttl(TTL));
    begin();
    store.delayCommands();
    tickAfter(TTL + 1);
    log.submitFromOtherNode(LeaderTerm.claim(log.local(), "n2", 2, List.of()));
    deliverDelayed();
    assertTrue(exists("/t"));
  }

  @Test
  void limitsDeletesInFlight() {
    int count = 2 * Job.WRITES_IN_FLIGHT_MAX + 10;
    for (int i = 0; i < count; i++) {
      store.create("/t" + i, new NodeLifetime.Ttl(TTL));
    }
    begin();
    store.delayCommands();
    tickAfter(TTL + 1);
    tickAfter(0);
    assertEquals(Job.WRITES_IN_FLIGHT_MAX, store.submitted.size());
    for (int i = 0; i < 4; i++) {
      deliverDelayed();
      store.delayCommands();
      tickAfter(0);
    }
    deliverDelayed();
    assertEquals(0, log.local().tree().expirable().size());
    assertEquals(count, store.submitted.size(), "each is deleted once");
  }

  @Test
  void resumesScanAtNextTick() {
    for (int i = 0; i < NodeReaper.SCANNED_PER_TICK_MAX; i++) {
      store.create("/a" + i, new NodeLifetime.Ttl(100 * TTL));
    }
    store.create("/z", new NodeLifetime.Ttl(TTL));
    begin();
    tickAfter(TTL + 1);
    assertTrue(exists("/z"));
    tickAfter(0);
    assertFalse(exists("/z"));
    store.create("/a", new NodeLifetime.Ttl(TTL));
    for (int i = 0; i < NodeReaper.IDLE_TICKS_MAX; i++) {
      tickAfter(TTL + 1);
    }
    assertTrue(exists("/a"), "a long scan is followed by a pause");
    tickAfter(0); // the scan restarts from the beginning
    assertFalse(exists("/a"));
  }

  @Test
  void scansAnUnchangedTreeOnlyWhenANodeIsDue() {
    store.create("/t", new NodeLifetime.Ttl(TTL));
    store.create("/c", NodeLifetime.container());
    List<Path> scanned = new ArrayList<>();
    var counting =
        new JobRunner(
            store,
            threads,
            leadership ->
                new NodeReaper(leadership, path -> !scanned.add(path), GRACE, () -> clockMillis));
    Command claim = LeaderTerm.claim(log.local(), "n1", 1, List.of());
    counting.begin(new LeaderTerm(((Reply.Done) log.submitFromOtherNode(claim)).revision()));
    counting.tick(0);

    clockMillis += TTL - 1;
    counting.tick(0);
    assertEquals(List.of(Path.of("/c")), scanned);

    clockMillis += 2;
    counting.tick(0);
    assertFalse(exists("/t"));
  }

  @Test
  void ignoresReplyFromEarlierTerm() {
    store.create("/t", new NodeLifetime.Ttl(TTL));
    begin();
    store.delayCommands();
    tickAfter(TTL + 1);
    reaper.end();
    begin();
    tickAfter(0);
    assertEquals(2, store.submitted.size(), "one command per term");
    store.deliverOldest(); // the earlier term's command is rejected
    threads.settle();
    tickAfter(0);
    assertEquals(2, store.submitted.size(), "this term's command is still in flight");
    deliverDelayed();
    assertFalse(exists("/t"));
  }

  @Test
  void nextTermRetriesDelete() {
    store.create("/t", new NodeLifetime.Ttl(TTL));
    begin();
    store.delayCommands();
    tickAfter(TTL + 1);
    reaper.end();
    begin();
    deliverDelayed(); // the earlier term's command is rejected
    assertTrue(exists("/t"));
    tickAfter(0);
    assertFalse(exists("/t"));
  }
}

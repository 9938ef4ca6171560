package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeReaperTest {
  private static final long TTL = 10_000;
  private static final long GRACE = 30_000;
  private long clockMillis = 1_000_000;
  private final LocalStore log = new LocalStore(() -> clockMillis, Runnable::run);
  private final LeadingStore store = new LeadingStore(log, "n1");
  private final NodeReaper reaper =
      new NodeReaper(store, path -> path.isAtOrUnder(Path.of("/short")), GRACE, () -> clockMillis);

  @AfterEach
  void close() {
    log.close();
  }

  private void begin() {
    Command claim = LeaderTerm.claim(log.local(), "n1", 1);
    reaper.begin(new LeaderTerm(((Reply.Done) log.submitElsewhere(claim)).revision()));
  }

  private void after(long millis) {
    clockMillis += millis;
    reaper.tick(0);
  }

  private boolean exists(String path) {
    return log.local().tree().find(Path.of(path)) != null;
  }

  private void set(String path) {
    store.done(
        new Command.Transact(
            List.of(), List.of(new Change.SetData(Path.of(path), Bytes.utf8("x")))));
  }

  private void delete(String path) {
    store.done(new Command.Transact(List.of(), List.of(new Change.Delete(Path.of(path)))));
  }

  @Test
  void aContainerThatIsShortLivedGoesWithItsLastChild() {
    store.create("/short", Life.persistent());
    store.create("/short/empty", Life.container());
    store.create("/short/left", Life.container());
    store.create("/short/left/child", Life.persistent());
    store.create("/other", Life.container());
    store.create("/other/child", Life.persistent());
    begin();
    delete("/short/left/child");
    delete("/other/child");
    after(1);
    assertFalse(exists("/short/left"));
    assertTrue(exists("/other"), "an ordinary container gets a grace period");
    assertTrue(exists("/short/empty"), "it is waiting for its first child");
    after(GRACE);
    assertFalse(exists("/short/empty"), "it got no child within the grace period");
  }

  @Test
  void aTtlNodeEndsWhenNobodyHasSetItForItsTime() {
    store.create("/set", new Life.Ttl(TTL));
    store.create("/left", new Life.Ttl(TTL));
    begin();
    after(TTL);
    assertTrue(exists("/left"), "the TTL has not elapsed yet");
    set("/set");
    after(1);
    assertFalse(exists("/left"));
    assertTrue(exists("/set"));
    after(TTL);
    assertFalse(exists("/set"));
  }

  @Test
  void aTtlNodeWithChildrenStaysUntilTheyHaveBeenGoneForItsTime() {
    store.create("/t", new Life.Ttl(TTL));
    store.create("/t/child", Life.persistent());
    begin();
    after(10 * TTL);
    assertTrue(exists("/t"));
    delete("/t/child");
    after(TTL);
    assertTrue(exists("/t"));
    after(1);
    assertFalse(exists("/t"));
  }

  @Test
  void aContainerEndsAfterItsLastChildButNotBeforeItsFirst() {
    store.create("/c", new Life.Container());
    store.create("/new", new Life.Container());
    store.create("/c/child", Life.persistent());
    begin();
    after(10 * GRACE);
    assertTrue(exists("/c"));
    delete("/c/child");
    after(GRACE);
    assertTrue(exists("/c"));
    after(1);
    assertFalse(exists("/c"));
    assertTrue(exists("/new"));
  }

  @Test
  void whatIsUsedAgainMeanwhileStays() {
    store.create("/set", new Life.Ttl(TTL));
    store.create("/filled", new Life.Ttl(TTL));
    store.create("/anew", new Life.Ttl(TTL));
    begin();
    store.slow();
    after(TTL + 1);
    set("/set");
    store.create("/filled/child", Life.persistent());
    delete("/anew");
    store.create("/anew", new Life.Ttl(TTL));
    store.arrive();
    assertTrue(exists("/set") && exists("/filled") && exists("/anew"));
  }

  @Test
  void aReplacedLeaderDeletesNothing() {
    store.create("/t", new Life.Ttl(TTL));
    begin();
    store.slow();
    after(TTL + 1);
    log.submitElsewhere(LeaderTerm.claim(log.local(), "n2", 2));
    store.arrive();
    assertTrue(exists("/t"));
  }

  @Test
  void manyAreDeletedABoundedNumberAtATime() {
    int count = 2 * NodeReaper.COMMANDS_UNDER_WAY_MAX + 10;
    for (int i = 0; i < count; i++) {
      store.create("/t" + i, new Life.Ttl(TTL));
    }
    begin();
    store.slow();
    after(TTL + 1);
    after(0);
    assertEquals(NodeReaper.COMMANDS_UNDER_WAY_MAX, store.submitted.size());
    for (int i = 0; i < 4; i++) {
      store.arrive();
      store.slow();
      after(0);
    }
    store.arrive();
    assertEquals(0, log.local().tree().perishable().size());
    assertEquals(count, store.submitted.size(), "each is deleted once");
  }

  @Test
  void aTickLooksAtABoundedNumberAndTheNextGoesOnBehindThem() {
    for (int i = 0; i < NodeReaper.LOOKED_AT_MAX; i++) {
      store.create("/a" + i, new Life.Ttl(100 * TTL));
    }
    store.create("/z", new Life.Ttl(TTL));
    begin();
    after(TTL + 1);
    assertTrue(exists("/z"));
    after(0);
    assertFalse(exists("/z"));
    store.create("/a", new Life.Ttl(TTL));
    after(TTL + 1); // the scan restarts from the beginning
    assertFalse(exists("/a"));
  }

  @Test
  void anAnswerToAnEarlierTenureIsNotTakenForOneToThis() {
    store.create("/t", new Life.Ttl(TTL));
    begin();
    store.slow();
    after(TTL + 1);
    reaper.end();
    begin();
    after(0);
    assertEquals(2, store.submitted.size(), "one command per term");
    store.firstArrives(); // the earlier term's command is rejected
    after(0);
    assertEquals(2, store.submitted.size(), "this term's command is still in flight");
    store.arrive();
    assertFalse(exists("/t"));
  }

  @Test
  void theNextTenureStartsAnew() {
    store.create("/t", new Life.Ttl(TTL));
    begin();
    store.slow();
    after(TTL + 1);
    reaper.end();
    begin();
    store.arrive(); // the earlier term's command is rejected
    assertTrue(exists("/t"));
    after(0);
    assertFalse(exists("/t"));
  }
}

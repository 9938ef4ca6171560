package dev.muster.audit;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The gap after an unclean stop. {@code AuditIT} kills a real node. */
class AuditGapTest extends AuditLogFixture {
  private final LocalStore store = new LocalStore(clock::get, Runnable::run);

  @AfterEach
  void close() {
    store.close();
  }

  private AuditLog start() throws Exception {
    AuditLog log = open(UNLIMITED);
    log.detectGaps(store);
    log.gapRecorded().get(60, SECONDS);
    return log;
  }

  private long commit() {
    Change put = new Change.Put(Path.of("/a"), Bytes.EMPTY, Change.attributes(Map.of()));
    store.submit(new Command.Transact(List.of(), List.of(put))).join();
    return store.local().revision();
  }

  private List<String> gapsAfterStart() throws Exception {
    try (AuditLog log = start()) {
      ChainVerification result = log.verify(null);
      assertEquals("", result.fault());
      return result.gaps();
    }
  }

  private static void assertGap(long after, long through, List<String> gaps) {
    assertEquals(1, gaps.size(), gaps::toString);
    String facts = "{\"afterRevision\":\"" + after + "\",\"throughRevision\":\"" + through + "\"}";
    assertTrue(gaps.get(0).contains(facts), gaps::toString);
  }

  @Test
  void aCleanStopLeavesNoGap() throws Exception {
    try (AuditLog log = start()) {
      Runnable recorded = log.expectRecord();
      commit();
      recorded.run();
    }
    assertEquals(List.of(), gapsAfterStart());
  }

  @Test
  void aGapStartsBeforeTheOldestOperationWithoutARecord() throws Exception {
    long before;
    try (AuditLog log = start()) {
      before = commit();
      var unused = log.expectRecord();
      commit();
      Runnable laterOperation = log.expectRecord();
      commit();
      laterOperation.run();
      log.fsync();
    }
    long newest = commit();
    assertGap(before, newest, gapsAfterStart());
    assertGap(before, newest, gapsAfterStart()); // It is recorded once, and stays visible.
  }

  @Test
  void aGapOutlastsAStartWithoutAQuorum() throws Exception {
    Files.writeString(directory.resolve(AuditWatermark.FILE_NAME), "");
    long newest = commit();
    try (AuditLog log = open(UNLIMITED)) {
      log.detectGaps(
          new ForwardingStore(store) {
            @Override
            public CompletableFuture<State> linearizable() {
              return CompletableFuture.failedFuture(new IllegalStateException("No quorum"));
            }
          });
      log.fsync();
    }
    assertGap(0, newest, gapsAfterStart());
  }
}

package dev.muster.config.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NamespaceQuotaTest {
  private static final Precondition ANY = new Precondition.None();
  private static final int KIB = 1 << 10;

  private final LocalStore store = new LocalStore();
  private final Namespaces namespaces = new Namespaces(store);
  private final DirectChanges configs = new DirectChanges(store);

  @AfterEach
  void close() {
    store.close();
  }

  private void setQuota(Long itemsMax, Long bytesMax) {
    NamespaceQuota.Update quota = new NamespaceQuota.Update(itemsMax, bytesMax);
    assertInstanceOf(
        WriteResult.Written.class,
        namespaces
            .put("n", new Namespaces.NamespaceUpdate("", Retention.Update.NONE, null, quota), ANY)
            .join());
  }

  private CompletableFuture<WriteResult> put(String item, int bytes) {
    return configs.put(
        "n", item, "text/plain", Bytes.wrap(new byte[bytes]), Publication.ANONYMOUS, ANY);
  }

  private static void assertQuotaExceeded(String limit, WriteResult result) {
    WriteResult.Rejected rejected = assertInstanceOf(WriteResult.Rejected.class, result);
    assertEquals(ErrorCode.NAMESPACE_FULL, rejected.code());
    assertEquals(limit, rejected.members().get("limit"));
  }

  @Test
  void zeroQuotaRejectsAllItems() {
    setQuota(0L, null);
    assertQuotaExceeded("itemsMax", put("a", 1).join());
  }

  @Test
  void limitsTheNumberOfItems() {
    setQuota(2L, null);
    assertInstanceOf(WriteResult.Written.class, put("a/1", 1).join());
    assertInstanceOf(WriteResult.Written.class, put("a/2", 1).join());

    assertQuotaExceeded("itemsMax", put("a/3", 1).join());
    assertInstanceOf(WriteResult.Written.class, put("a/2", 2).join(), "replacing adds no item");

    configs.delete("n", "a/1", Publication.ANONYMOUS, ANY).join();
    assertInstanceOf(WriteResult.Written.class, put("a/3", 1).join());
  }

  @Test
  void acceptsWritesAfterDeletionOrHigherQuota() {
    setQuota(null, 100L * KIB);
    assertInstanceOf(WriteResult.Written.class, put("large", 60 * KIB).join());
    assertTrue(NamespaceQuota.usedBytes(store.local(), "n") > 120 * KIB, "the release counts too");

    assertQuotaExceeded("bytesMax", put("small", 1).join());
    assertInstanceOf(
        WriteResult.Deleted.class, configs.delete("n", "large", Publication.ANONYMOUS, ANY).join());
    assertInstanceOf(WriteResult.Written.class, put("small", 1).join());
    setQuota(null, 10L * KIB);
    assertQuotaExceeded("bytesMax", put("small", 2).join());
    setQuota(null, 1_000L * KIB);
    assertInstanceOf(WriteResult.Written.class, put("small", 2).join());
  }

  @Test
  void concurrentWritesRespectTheItemQuota() {
    setQuota(5L, null);
    assertInstanceOf(WriteResult.Written.class, put("folder/first", 1).join());
    store.stall();
    List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(put("folder/item-" + i, 1));
    }
    store.resume();
    assertEquals(
        4, writes.stream().filter(write -> write.join() instanceof WriteResult.Written).count());
    assertQuotaExceeded("itemsMax", put("folder/last", 1).join());
  }

  /** All writes are planned against the same state, before any of them is applied. */
  @Test
  void concurrentWritesRespectTheByteQuota() {
    setQuota(null, 50L * KIB);
    store.stall();
    List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(put("item-" + i, 10 * KIB));
    }
    store.resume();

    long written =
        writes.stream().filter(write -> write.join() instanceof WriteResult.Written).count();
    assertEquals(3, written, "each uses 20 KiB with its release, so the third reaches the quota");
    assertTrue(NamespaceQuota.usedBytes(store.local(), "n") < 65 * KIB);
  }
}

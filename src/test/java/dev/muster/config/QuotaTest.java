package dev.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.Retention;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.Publication;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuotaTest {
  private static final Precondition ANY = new Precondition.None();
  private static final int KIB = 1 << 10;

  private final LocalStore store = new LocalStore();
  private final Namespaces namespaces = new Namespaces(store);
  private final ItemWriter configs = new ItemWriter(store);

  @AfterEach
  void close() {
    store.close();
  }

  private void allow(Long itemsMax, Long bytesMax) {
    Quota.Wish quota = new Quota.Wish(itemsMax, bytesMax);
    assertInstanceOf(
        Outcome.Written.class,
        namespaces
            .put("n", new Namespaces.Wish("", Retention.Update.NONE, null, quota), ANY)
            .join());
  }

  private CompletableFuture<Outcome> put(String item, int bytes) {
    return configs.put(
        "n", item, "text/plain", Bytes.wrap(new byte[bytes]), Publication.ANONYMOUS, ANY);
  }

  private static void full(String limit, Outcome outcome) {
    Outcome.Refused refused = assertInstanceOf(Outcome.Refused.class, outcome);
    assertEquals(ErrorCode.NAMESPACE_FULL, refused.code());
    assertEquals(limit, refused.members().get("limit"));
  }

  @Test
  void takesNoneIfItMayHaveNone() {
    allow(0L, null);
    full("itemsMax", put("a", 1).join());
  }

  @Test
  void takesNoMoreItemsThanItMay() {
    allow(2L, null);
    assertInstanceOf(Outcome.Written.class, put("a/1", 1).join());
    assertInstanceOf(Outcome.Written.class, put("a/2", 1).join());

    full("itemsMax", put("a/3", 1).join());
    assertInstanceOf(Outcome.Written.class, put("a/2", 2).join(), "replacing adds no item");

    configs.delete("n", "a/1", Publication.ANONYMOUS, ANY).join();
    assertInstanceOf(Outcome.Written.class, put("a/3", 1).join());
  }

  @Test
  void whatIsFullIsEmptiedAndRaised() {
    allow(null, 100L * KIB);
    assertInstanceOf(Outcome.Written.class, put("large", 60 * KIB).join());
    assertTrue(Quota.bytes(store.local(), "n") > 120 * KIB, "the release counts too");

    full("bytesMax", put("small", 1).join());
    assertInstanceOf(
        Outcome.Deleted.class, configs.delete("n", "large", Publication.ANONYMOUS, ANY).join());
    assertInstanceOf(Outcome.Written.class, put("small", 1).join());
    allow(null, 10L * KIB);
    full("bytesMax", put("small", 2).join());
    allow(null, 1_000L * KIB);
    assertInstanceOf(Outcome.Written.class, put("small", 2).join());
  }

  @Test
  void nobodyRacesPastTheNumberOfItems() {
    allow(5L, null);
    assertInstanceOf(Outcome.Written.class, put("folder/first", 1).join());
    store.stall();
    List<CompletableFuture<Outcome>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(put("folder/item-" + i, 1));
    }
    store.resume();
    assertEquals(
        4, writes.stream().filter(write -> write.join() instanceof Outcome.Written).count());
    full("itemsMax", put("folder/last", 1).join());
  }

  /** All writes are planned against the same state, before any of them is applied. */
  @Test
  void nobodyRacesPastIt() {
    allow(null, 50L * KIB);
    store.stall();
    List<CompletableFuture<Outcome>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(put("item-" + i, 10 * KIB));
    }
    store.resume();

    long written = writes.stream().filter(write -> write.join() instanceof Outcome.Written).count();
    assertEquals(3, written, "each uses 20 KiB with its release, so the third reaches the quota");
    assertTrue(Quota.bytes(store.local(), "n") < 65 * KIB);
  }
}

package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.muster.store.core.Path;
import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how long a client's object lasts, and what its watches charge to the memory budget. */
@Timeout(60)
class ClientTableTest {
  private static final Path SERVICE = Path.of("/services/shop/cart");
  private static final String ITEM = "/config/shop/cart.yaml";
  private static final ClientIdentity NAMED = new ClientIdentity("a", "10.0.0.1", "test", "rest");
  private static final ClientIdentity ANONYMOUS = new ClientIdentity(null, "10.0.0.1", "", "rest");

  private final LocalStore store = new LocalStore();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final SubscriptionRegistry registry =
      new SubscriptionRegistry(store, "n1", (state, item) -> 0, clock::get);
  private final long watchBytesBefore = Heap.CLIENTS.usedBytes(Use.SUBSCRIBERS);
  private final long pathBytesBefore = Heap.CLIENTS.usedBytes(Use.POLL_DATA);

  /** A batch of one item, whose list of paths counts how often it is measured. */
  private record Batch(AtomicInteger sharedPaths, long pathBytes, long revision)
      implements WatchTargets {
    @Override
    public int size() {
      return 1;
    }

    @Override
    public String path(int index) {
      return ITEM;
    }

    @Override
    public long revision(int index) {
      return revision;
    }

    @Override
    public int indexOf(String path) {
      return path.equals(ITEM) ? 0 : -1;
    }

    @Override
    public int pathsHash() {
      return ITEM.hashCode();
    }

    @Override
    public int unsharedPathCount() {
      return 1;
    }

    @Override
    public long bytes() {
      sharedPaths.incrementAndGet();
      return pathBytes;
    }
  }

  @AfterEach
  void releasesAllMemory() {
    advance(SubscriberLimits.RETENTION_MILLIS);
    registry.close();
    store.close();
    assertEquals(0, chargedWatches());
    assertEquals(0, chargedPathBytes());
    assertEquals(0, registry.table.idleItems.get());
    assertNull(registry.client(NAMED));
  }

  @Test
  void aClientLastsUntilItsLastWatchExpires() {
    assertNull(registry.client(NAMED));
    answer(pollConfig(NAMED, WatchTargets.item(ITEM, 1)));
    Client client = registry.client(NAMED);
    assertNotNull(client);
    client.attach("record");
    advance(SubscriberLimits.RETENTION_MILLIS - 1);
    answer(pollService(new ClientIdentity("a", "10.0.0.2", "other", "rest")));
    advance(SubscriberLimits.RETENTION_MILLIS - 1);
    assertEquals(1, chargedWatches());
    assertSame(client, registry.client(NAMED));
    assertEquals("record", client.attachment());
    advance(1);
    assertNull(registry.client(NAMED));
  }

  @Test
  void repeatedPollsChargeTheirPathsOnce() {
    var paths = new AtomicInteger();
    for (int revision = 1; revision <= 5; revision++) {
      answer(pollConfig(NAMED, new Batch(paths, 100, revision)));
      answer(pollService(NAMED));
    }
    assertEquals(1, paths.get());
    assertEquals(100, chargedPathBytes());
    assertEquals(2, chargedWatches());
    answer(pollConfig(NAMED, new Batch(new AtomicInteger(), 70, 6)));
    assertEquals(70, chargedPathBytes());
  }

  @Test
  void aPollWhosePathsDoNotFitIsOnlyCounted() {
    answer(pollConfig(NAMED, new Batch(new AtomicInteger(), 100, 1)));
    answer(pollConfig(NAMED, new Batch(new AtomicInteger(), Heap.CLIENTS.budgetBytes(), 2)));
    assertNull(registry.client(NAMED), "the previous poll is out of date");
    assertEquals(1, registry.table.untracked(Role.LISTED));
  }

  @Test
  void closingARequestAgainDoesNotEndTheNextOne() {
    Subscription earlier = pollConfig(NAMED, WatchTargets.item(ITEM, 1));
    answer(earlier);
    Subscription later = pollConfig(NAMED, WatchTargets.item(ITEM, 2));
    earlier.close();
    advance(SubscriberLimits.RETENTION_MILLIS);
    List<String> waiting = new ArrayList<>();
    registry.forEachWaiting((namespace, client) -> waiting.add(namespace + "/" + client));
    assertEquals(List.of("shop/a"), waiting);
    later.close();
  }

  @Test
  void anonymousPollsOfOneAddressAreCountedSeparatelyAndReused() {
    for (int round = 0; round < 3; round++) {
      List<Subscription> polls = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        polls.add(pollConfig(ANONYMOUS, WatchTargets.item(ITEM, round)));
        polls.add(pollService(ANONYMOUS));
      }
      polls.forEach(ClientTableTest::answer);
      assertEquals(4_000, chargedWatches());
    }
    assertNull(registry.client(ANONYMOUS));
    advance(SubscriberLimits.RETENTION_MILLIS - 1);
    answer(pollConfig(ANONYMOUS, WatchTargets.item(ITEM, 3)));
    answer(pollService(ANONYMOUS));
    advance(1);
    assertEquals(2, chargedWatches(), "the polls that nobody has repeated expire");
  }

  /** An unanswered poll is its client's last watch, so the threads add and remove the client. */
  @Test
  void anOpenPollKeepsItsClientInTheTable() throws Exception {
    Callable<Void> polls =
        () -> {
          for (int i = 0; i < 5_000; i++) {
            Subscription poll = pollConfig(NAMED, WatchTargets.item(ITEM, i));
            assertNotNull(registry.client(NAMED));
            poll.close();
          }
          return null;
        };
    try (var threads = Executors.newFixedThreadPool(4)) {
      for (Future<Void> result : threads.invokeAll(Collections.nCopies(4, polls))) {
        result.get();
      }
    }
    assertNull(registry.client(NAMED));
  }

  private Subscription pollConfig(ClientIdentity client, WatchTargets targets) {
    return registry.watchConfig(client, WatchKind.POLL, "", targets);
  }

  private Subscription pollService(ClientIdentity client) {
    return registry.watchService(SERVICE, client, WatchKind.POLL, "", 1L);
  }

  private static void answer(Subscription poll) {
    poll.markSent(1);
    poll.close();
  }

  private long chargedWatches() {
    long bytes = Heap.CLIENTS.usedBytes(Use.SUBSCRIBERS) - watchBytesBefore;
    return bytes / SubscriberLimits.ENTRY_BYTES;
  }

  private long chargedPathBytes() {
    return Heap.CLIENTS.usedBytes(Use.POLL_DATA) - pathBytesBefore;
  }

  private void advance(long millis) {
    clock.addAndGet(millis);
    registry.tick();
  }
}

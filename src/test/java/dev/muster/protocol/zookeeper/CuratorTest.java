package dev.muster.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.async.AsyncCuratorFramework;
import org.apache.curator.x.async.AsyncStage;
import org.apache.curator.x.async.api.CreateOption;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs Curator's recipes with two clients. */
class CuratorTest {
  private LocalZooKeeperAdapter server;
  private CuratorFramework first;
  private CuratorFramework second;

  @BeforeEach
  void start() throws Exception {
    server = new LocalZooKeeperAdapter();
    first = client();
    second = client();
  }

  private CuratorFramework client() throws InterruptedException {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient("127.0.0.1:" + server.port(), new RetryOneTime(10));
    client.start();
    assertTrue(client.blockUntilConnected(60, SECONDS));
    return client;
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
    server.close();
  }

  @Test
  void supportsAsyncRequestsAndWatches() throws Exception {
    AsyncCuratorFramework async = AsyncCuratorFramework.wrap(first);
    assertEquals(
        "/a/b/c",
        await(
            async
                .create()
                .withOptions(Set.of(CreateOption.createParentsIfNeeded))
                .forPath("/a/b/c", "1".getBytes(UTF_8))));
    AsyncStage<byte[]> read = async.watched().getData().forPath("/a/b/c");
    assertArrayEquals("1".getBytes(UTF_8), await(read));
    CompletionStage<WatchedEvent> event = read.event();
    await(
        AsyncCuratorFramework.wrap(second)
            .transaction()
            .forOperations(
                List.of(
                    async.transactionOp().check().withVersion(0).forPath("/a/b/c"),
                    async.transactionOp().setData().forPath("/a/b/c", "2".getBytes(UTF_8)),
                    async.transactionOp().create().forPath("/a/b/d"))));
    assertEquals(EventType.NodeDataChanged, await(event).getType());
    Stat stat = await(async.checkExists().forPath("/a/b"));
    assertEquals(2, stat.getNumChildren());
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, SECONDS);
  }

  @Test
  void supportsSemaphoresAndReadWriteLocks() throws Exception {
    InterProcessSemaphoreV2 firstRecipe = new InterProcessSemaphoreV2(first, "/semaphore", 1);
    InterProcessSemaphoreV2 secondRecipe = new InterProcessSemaphoreV2(second, "/semaphore", 1);
    Lease lease = firstRecipe.acquire(60, SECONDS);
    CompletableFuture<Lease> next = CompletableFuture.supplyAsync(() -> acquire(secondRecipe));
    Await.until(
        "the second client waits",
        () -> first.getChildren().forPath("/semaphore/leases").size() == 2);
    assertFalse(next.isDone());
    firstRecipe.returnLease(lease);
    secondRecipe.returnLease(next.get(60, SECONDS));

    InterProcessReadWriteLock firstLock = new InterProcessReadWriteLock(first, "/lock");
    InterProcessReadWriteLock secondLock = new InterProcessReadWriteLock(second, "/lock");
    assertTrue(firstLock.readLock().acquire(60, SECONDS));
    assertTrue(secondLock.readLock().acquire(60, SECONDS));
    assertFalse(secondLock.writeLock().acquire(1, java.util.concurrent.TimeUnit.MILLISECONDS));
    secondLock.readLock().release();
    firstLock.readLock().release();
    assertTrue(secondLock.writeLock().acquire(60, SECONDS));
    secondLock.writeLock().release();
  }

  private static Lease acquire(InterProcessSemaphoreV2 semaphore) {
    try {
      return semaphore.acquire(60, SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void supportsSharedCounters() throws Exception {
    DistributedAtomicLong firstRecipe =
        new DistributedAtomicLong(first, "/number", new RetryOneTime(10));
    DistributedAtomicLong secondRecipe =
        new DistributedAtomicLong(second, "/number", new RetryOneTime(10));
    assertTrue(firstRecipe.add(40L).succeeded());
    assertEquals(42, secondRecipe.add(2L).postValue());
    try (SharedCount count = new SharedCount(first, "/count", 1);
        SharedCount secondView = new SharedCount(second, "/count", 1)) {
      count.start();
      secondView.start();
      count.setCount(7);
      Await.until("the second client sees the count", () -> secondView.getCount() == 7);
    }
  }

  @Test
  void supportsBarriersQueuesAndGroups() throws Exception {
    DistributedDoubleBarrier firstRecipe = new DistributedDoubleBarrier(first, "/barrier", 2);
    CompletableFuture<Boolean> entered =
        CompletableFuture.supplyAsync(() -> {
          try {
            return firstRecipe.enter(60, SECONDS);
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
    assertTrue(new DistributedDoubleBarrier(second, "/barrier", 2).enter(60, SECONDS));
    assertTrue(entered.get(60, SECONDS));

    SimpleDistributedQueue queue = new SimpleDistributedQueue(first, "/queue");
    for (String each : List.of("a", "b")) {
      assertTrue(queue.offer(each.getBytes(UTF_8)));
    }
    SimpleDistributedQueue secondView = new SimpleDistributedQueue(second, "/queue");
    assertArrayEquals("a".getBytes(UTF_8), secondView.take());
    assertArrayEquals("b".getBytes(UTF_8), secondView.take());
    assertNull(secondView.poll());

    try (GroupMember member = new GroupMember(first, "/group", "one");
        GroupMember secondMember = new GroupMember(second, "/group", "other")) {
      member.start();
      secondMember.start();
      Await.until(
          "both members see each other",
          () ->
              member.getCurrentMembers().size() == 2
                  && secondMember.getCurrentMembers().size() == 2);
    }
  }
}

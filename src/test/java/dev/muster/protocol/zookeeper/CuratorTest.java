package dev.muster.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.Await;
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
  private LocalServer door;
  private CuratorFramework one;
  private CuratorFramework other;

  @BeforeEach
  void start() throws Exception {
    door = new LocalServer();
    one = client();
    other = client();
  }

  private CuratorFramework client() throws InterruptedException {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient("127.0.0.1:" + door.port(), new RetryOneTime(10));
    client.start();
    assertTrue(client.blockUntilConnected(60, SECONDS));
    return client;
  }

  @AfterEach
  void stop() {
    one.close();
    other.close();
    door.close();
  }

  @Test
  void asynchronousRequestsAndTheirWatches() throws Exception {
    AsyncCuratorFramework async = AsyncCuratorFramework.wrap(one);
    assertEquals(
        "/a/b/c",
        done(
            async
                .create()
                .withOptions(Set.of(CreateOption.createParentsIfNeeded))
                .forPath("/a/b/c", "1".getBytes(UTF_8))));
    AsyncStage<byte[]> read = async.watched().getData().forPath("/a/b/c");
    assertArrayEquals("1".getBytes(UTF_8), done(read));
    CompletionStage<WatchedEvent> event = read.event();
    done(
        AsyncCuratorFramework.wrap(other)
            .transaction()
            .forOperations(
                List.of(
                    async.transactionOp().check().withVersion(0).forPath("/a/b/c"),
                    async.transactionOp().setData().forPath("/a/b/c", "2".getBytes(UTF_8)),
                    async.transactionOp().create().forPath("/a/b/d"))));
    assertEquals(EventType.NodeDataChanged, done(event).getType());
    Stat stat = done(async.checkExists().forPath("/a/b"));
    assertEquals(2, stat.getNumChildren());
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, SECONDS);
  }

  @Test
  void semaphoresAndLocksHaveRoomForSoMany() throws Exception {
    InterProcessSemaphoreV2 ones = new InterProcessSemaphoreV2(one, "/semaphore", 1);
    InterProcessSemaphoreV2 others = new InterProcessSemaphoreV2(other, "/semaphore", 1);
    Lease lease = ones.acquire(60, SECONDS);
    CompletableFuture<Lease> next = CompletableFuture.supplyAsync(() -> acquire(others));
    Await.until(
        "the second client waits",
        () -> one.getChildren().forPath("/semaphore/leases").size() == 2);
    assertFalse(next.isDone());
    ones.returnLease(lease);
    others.returnLease(next.get(60, SECONDS));

    InterProcessReadWriteLock onesLock = new InterProcessReadWriteLock(one, "/lock");
    InterProcessReadWriteLock othersLock = new InterProcessReadWriteLock(other, "/lock");
    assertTrue(onesLock.readLock().acquire(60, SECONDS));
    assertTrue(othersLock.readLock().acquire(60, SECONDS));
    assertFalse(othersLock.writeLock().acquire(1, java.util.concurrent.TimeUnit.MILLISECONDS));
    othersLock.readLock().release();
    onesLock.readLock().release();
    assertTrue(othersLock.writeLock().acquire(60, SECONDS));
    othersLock.writeLock().release();
  }

  private static Lease acquire(InterProcessSemaphoreV2 semaphore) {
    try {
      return semaphore.acquire(60, SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void numbersAreShared() throws Exception {
    DistributedAtomicLong ones = new DistributedAtomicLong(one, "/number", new RetryOneTime(10));
    DistributedAtomicLong others =
        new DistributedAtomicLong(other, "/number", new RetryOneTime(10));
    assertTrue(ones.add(40L).succeeded());
    assertEquals(42, others.add(2L).postValue());
    try (SharedCount count = new SharedCount(one, "/count", 1);
        SharedCount same = new SharedCount(other, "/count", 1)) {
      count.start();
      same.start();
      count.setCount(7);
      Await.until("the second client sees the count", () -> same.getCount() == 7);
    }
  }

  @Test
  void membersMeetAndQueuesKeepTheirOrder() throws Exception {
    DistributedDoubleBarrier ones = new DistributedDoubleBarrier(one, "/barrier", 2);
    CompletableFuture<Boolean> entered =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return ones.enter(60, SECONDS);
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });
    assertTrue(new DistributedDoubleBarrier(other, "/barrier", 2).enter(60, SECONDS));
    assertTrue(entered.get(60, SECONDS));

    SimpleDistributedQueue queue = new SimpleDistributedQueue(one, "/queue");
    for (String each : List.of("a", "b")) {
      assertTrue(queue.offer(each.getBytes(UTF_8)));
    }
    SimpleDistributedQueue same = new SimpleDistributedQueue(other, "/queue");
    assertArrayEquals("a".getBytes(UTF_8), same.take());
    assertArrayEquals("b".getBytes(UTF_8), same.take());
    assertNull(same.poll());

    try (GroupMember member = new GroupMember(one, "/group", "one");
        GroupMember another = new GroupMember(other, "/group", "other")) {
      member.start();
      another.start();
      Await.until(
          "both members see each other",
          () -> member.getCurrentMembers().size() == 2 && another.getCurrentMembers().size() == 2);
    }
  }
}

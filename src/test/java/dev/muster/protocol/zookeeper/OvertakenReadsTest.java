package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that writes do not wait for earlier reads, and that those reads do not see the later
 * writes.
 */
class OvertakenReadsTest {
  private LocalZooKeeperAdapter server;
  private ZooKeeper client;

  @BeforeEach
  void connect() throws Exception {
    server = new LocalZooKeeperAdapter();
    client = server.connect();
    client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create("/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void readSeesOnlyEarlierWrites() throws Exception {
    long revision = server.store.committed().revision();
    server.store.holdBack();
    write(client, "/a");
    CompletableFuture<Integer> first = read("/a", null);
    write(client, "/a");
    CompletableFuture<Integer> second = read("/a", null);
    Await.until(
        "both writes are committed", () -> server.store.committed().revision() == revision + 2);
    server.store.catchUp();
    assertEquals(1, first.get(60, TimeUnit.SECONDS));
    assertEquals(2, second.get(60, TimeUnit.SECONDS));
  }

  @Test
  void readsAreMonotonic() throws Exception {
    ZooKeeper other = server.connect();
    long revision = server.store.committed().revision();
    server.store.holdBack();
    write(client, "/a");
    CompletableFuture<Integer> first =
        read("/b", event -> {}); // A read with a watch uses the latest state.
    client.delete(
        "/", -1, (code, requestPath, context) -> {}, null); // This is rejected as invalid.
    CompletableFuture<Integer> second = read("/b", null);
    write(client, "/a"); // This waits for the first read, but not for the second.
    Await.until(
        "the first write is committed", () -> server.store.committed().revision() == revision + 1);
    write(other, "/b");
    Await.until(
        "the other client's write is committed",
        () -> server.store.committed().revision() == revision + 2);
    Await.until(
        "all requests are outstanding",
        () -> WireClient.fourLetterCommand(server.address(), "srvr").contains("Outstanding: 6"));
    server.store.catchUp();
    assertEquals(1, first.get(60, TimeUnit.SECONDS));
    assertEquals(1, second.get(60, TimeUnit.SECONDS));
  }

  @Test
  void closesSessionAfterEarlierResponses() throws Exception {
    long session = client.getSessionId();
    server.store.holdBack();
    write(client, "/a");
    CompletableFuture<Integer> read = read("/a", null);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(this::closeClient);
    Await.until(
        "all requests are outstanding",
        () -> WireClient.fourLetterCommand(server.address(), "srvr").contains("Outstanding: 3"));
    assertTrue(server.store.committed().sessions().containsKey(session));
    server.store.catchUp();
    assertEquals(1, read.get(60, TimeUnit.SECONDS));
    closed.get(60, TimeUnit.SECONDS);
  }

  /** Some clients disconnect right after sending closeSession. */
  @Test
  @Tag("extended")
  void closesSessionIfClientDisconnectsFirst() throws Exception {
    long session = client.getSessionId();
    server.store.holdBack();
    write(client, "/a");
    Thread closing = new Thread(this::closeClient);
    closing.start();
    Await.until(
        "all requests are outstanding",
        () -> WireClient.fourLetterCommand(server.address(), "srvr").contains("Outstanding: 2"));
    client.getTestable().closeSocket();
    Await.until(
        "the session close is committed",
        () -> !server.store.committed().sessions().containsKey(session));
    server.store.catchUp();
    Await.until(
        "the session close is applied",
        () -> !server.store.local().sessions().containsKey(session));
    closing.interrupt(); // The client may not notice its closed socket before its read timeout.
    closing.join();
  }

  private void closeClient() {
    try {
      client.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void write(ZooKeeper client, String path) {
    client.setData(path, new byte[1], -1, (code, requestPath, context, stat) -> {}, null);
  }

  /** Reads a node's version asynchronously. */
  private CompletableFuture<Integer> read(String path, Watcher watcher) {
    CompletableFuture<Integer> version = new CompletableFuture<>();
    client.exists(
        path,
        watcher,
        (code, requestPath, context, stat) -> version.complete(stat.getVersion()),
        null);
    return version;
  }
}

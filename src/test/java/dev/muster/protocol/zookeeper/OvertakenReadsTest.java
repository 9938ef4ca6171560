package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.Await;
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

/** Writes do not wait for the reads before them, and those see nothing of it. */
class OvertakenReadsTest {
  private LocalServer door;
  private ZooKeeper client;

  @BeforeEach
  void connect() throws Exception {
    door = new LocalServer();
    client = door.connect();
    client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create("/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  @AfterEach
  void close() {
    door.close();
  }

  @Test
  void eachReadSeesTheWritesBeforeItOnly() throws Exception {
    long revision = door.store.agreed().revision();
    door.store.holdBack();
    write(client, "/a");
    CompletableFuture<Integer> first = read("/a", null);
    write(client, "/a");
    CompletableFuture<Integer> second = read("/a", null);
    Await.until("both writes are agreed on", () -> door.store.agreed().revision() == revision + 2);
    door.store.catchUp();
    assertEquals(1, first.get(60, TimeUnit.SECONDS));
    assertEquals(2, second.get(60, TimeUnit.SECONDS));
  }

  @Test
  void whatWasReadNeverGoesBack() throws Exception {
    ZooKeeper other = door.connect();
    long revision = door.store.agreed().revision();
    door.store.holdBack();
    write(client, "/a");
    CompletableFuture<Integer> first = read("/b", event -> {}); // from the newest state on
    client.delete("/", -1, (code, of, context) -> {}, null); // refused without asking anybody
    CompletableFuture<Integer> second = read("/b", null);
    write(client, "/a"); // waits for the first read, not for the second
    Await.until(
        "the first write is agreed on", () -> door.store.agreed().revision() == revision + 1);
    write(other, "/b");
    Await.until("the other's, too", () -> door.store.agreed().revision() == revision + 2);
    Await.until(
        "all have arrived",
        () -> WireClient.fourLetters(door.address(), "srvr").contains("Outstanding: 6"));
    door.store.catchUp();
    assertEquals(1, first.get(60, TimeUnit.SECONDS));
    assertEquals(1, second.get(60, TimeUnit.SECONDS));
  }

  @Test
  void aSessionEndsBehindTheAnswersBeforeIt() throws Exception {
    long session = client.getSessionId();
    door.store.holdBack();
    write(client, "/a");
    CompletableFuture<Integer> read = read("/a", null);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(this::closeClient);
    Await.until(
        "all have arrived",
        () -> WireClient.fourLetters(door.address(), "srvr").contains("Outstanding: 3"));
    assertTrue(door.store.agreed().sessions().containsKey(session));
    door.store.catchUp();
    assertEquals(1, read.get(60, TimeUnit.SECONDS));
    closed.get(60, TimeUnit.SECONDS);
  }

  /** Some clients do not wait for any answer then. */
  @Test
  @Tag("extended")
  void aSessionEndsAlsoIfItsClientIsGoneBeforeTheAnswers() throws Exception {
    long session = client.getSessionId();
    door.store.holdBack();
    write(client, "/a");
    CompletableFuture<Void> closed = CompletableFuture.runAsync(this::closeClient);
    Await.until(
        "all have arrived",
        () -> WireClient.fourLetters(door.address(), "srvr").contains("Outstanding: 2"));
    client.getTestable().closeSocket();
    Await.until("its end is agreed on", () -> !door.store.agreed().sessions().containsKey(session));
    door.store.catchUp();
    Await.until("it is over", () -> !door.store.local().sessions().containsKey(session));
    closed.get(60, TimeUnit.SECONDS);
  }

  private void closeClient() {
    try {
      client.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void write(ZooKeeper client, String path) {
    client.setData(path, new byte[1], -1, (code, of, context, stat) -> {}, null);
  }

  /** The version that a read tells of. */
  private CompletableFuture<Integer> read(String path, Watcher watcher) {
    CompletableFuture<Integer> version = new CompletableFuture<>();
    client.exists(
        path, watcher, (code, of, context, stat) -> version.complete(stat.getVersion()), null);
    return version;
  }
}

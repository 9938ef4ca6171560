package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.ConnectRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a node without a quorum, with clients that do and do not accept read-only mode. */
@Tag("extended")
class ReadOnlyTest {
  private static final long TIMEOUT_SECONDS = 30;
  private static final int TIMEOUT_MILLIS = 10_000;

  private final BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();

  private static LocalZooKeeperAdapter startServer(boolean readOnlyMode) throws Exception {
    return new LocalZooKeeperAdapter(
        new ZooKeeperSettingsBuilder().readOnlyMode(readOnlyMode).build(), true);
  }

  private static void await(BlockingQueue<WatchedEvent> events, EventType type, KeeperState state)
      throws InterruptedException {
    WatchedEvent event;
    do {
      event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertTrue(event != null, () -> "no " + type + ", " + state);
    } while (event.getType() != type || event.getState() != state);
  }

  /** Returns whether the server responds to a handshake with these values. */
  private static boolean acceptsHandshake(
      LocalZooKeeperAdapter server, long session, boolean canBeReadOnly) throws Exception {
    try (WireClient client = new WireClient(server.address())) {
      client.send(
          WireClient.frame(
              new ConnectRequest(0, 0, TIMEOUT_MILLIS, session, new byte[16], canBeReadOnly)));
      return client.receive() != null;
    }
  }

  @Test
  void servesReadOnlyClientsWithoutQuorum() throws Exception {
    try (LocalZooKeeperAdapter server = startServer(true)) {
      BlockingQueue<WatchedEvent> writerEvents = new LinkedBlockingQueue<>();
      ZooKeeper writer = server.connect(writerEvents::add);
      long session = writer.getSessionId();
      writer.create("/a", new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

      server.store.stall();
      await(writerEvents, EventType.None, KeeperState.Disconnected);
      ZooKeeper reader = server.connectReadOnly(events::add);
      await(events, EventType.None, KeeperState.ConnectedReadOnly);
      assertArrayEquals(new byte[1], reader.getData("/a", true, null));
      assertNull(reader.exists("/b", true));
      assertEquals(
          List.of("a", "zookeeper"), reader.getChildren("/", false).stream().sorted().toList());
      assertEquals(List.of(), reader.getEphemerals());
      assertRejectsWrites(reader);
      assertEquals("ro", WireClient.fourLetterCommand(server.address(), "isro"));
      String summary = WireClient.fourLetterCommand(server.address(), "srvr");
      assertTrue(summary.contains("\nREAD-ONLY mode; ") && summary.contains("\nMode: read-only\n"));
      assertTrue(
          WireClient.fourLetterCommand(server.address(), "mntr")
              .contains("zk_server_state\tread-only\n"));
      assertEquals(false, acceptsHandshake(server, 0, false));
      assertEquals(false, acceptsHandshake(server, session, true));
      ZooKeeper shortLived = server.connectReadOnly(event -> {});
      shortLived.exists("/", false);
      shortLived.close();
      assertEquals(0, server.store.stalledCount(), "no request waits for a quorum");

      server.store.resume();
      await(writerEvents, EventType.None, KeeperState.SyncConnected);
      assertEquals(session, writer.getSessionId());
      await(events, EventType.None, KeeperState.SyncConnected);
      reader.setData("/a", new byte[2], 0);
      await(events, EventType.NodeDataChanged, KeeperState.SyncConnected);
      reader.create("/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      await(events, EventType.NodeCreated, KeeperState.SyncConnected);
      assertEquals("rw", WireClient.fourLetterCommand(server.address(), "isro"));
    }
  }

  private static void assertRejectsWrites(ZooKeeper reader) {
    assertThrows(
        KeeperException.NotReadOnlyException.class,
        () -> reader.create("/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    assertThrows(KeeperException.NotReadOnlyException.class, () -> reader.setData("/a", null, -1));
    assertThrows(
        KeeperException.NotReadOnlyException.class,
        () -> reader.multi(List.of(Op.delete("/a", -1))));
    assertThrows(KeeperException.NotReadOnlyException.class, () -> reader.sync("/"));
  }

  /** Read-only mode is off unless an operator enables it. */
  @Test
  void rejectsAllClientsWithoutQuorumByDefault() throws Exception {
    try (LocalZooKeeperAdapter server = startServer(false)) {
      BlockingQueue<WatchedEvent> writerEvents = new LinkedBlockingQueue<>();
      server.connect(writerEvents::add);
      server.store.stall();
      await(writerEvents, EventType.None, KeeperState.Disconnected);
      assertEquals(false, acceptsHandshake(server, 0, true));
      server.store.resume();
    }
  }
}

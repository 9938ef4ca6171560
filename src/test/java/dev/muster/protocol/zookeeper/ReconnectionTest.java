package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;

/** Tests clients that resume their sessions. */
class ReconnectionTest {
  private static final int CLIENTS = 1_000;

  /**
   * As after a node restart: every session survives, missed watches fire, and other clients are
   * still served.
   */
  @Test
  void resumesThousandSessionsConcurrently() throws Exception {
    ExecutorService executor = Executors.newFixedThreadPool(50);
    List<ClientSession> sessions = new ArrayList<>();
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper other = server.connect();
      other.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      long otherSessionId = other.getSessionId();
      for (int i = 0; i < CLIENTS; i++) {
        ClientSession session = new ClientSession(server.address(), "/");
        sessions.add(session);
        session.connect();
        session.exchange(List.of(RawRequest.getChildren("//", false)));
        session.close();
      }
      other.setData("/a", null, -1);

      List<Future<Integer>> eventCounts = new ArrayList<>();
      for (ClientSession session : sessions) {
        eventCounts.add(executor.submit(() -> reconnect(session)));
      }
      for (Future<Integer> each : eventCounts) {
        other.exists("/a", false);
        assertEquals(1, each.get(60, TimeUnit.SECONDS));
      }
      assertEquals(otherSessionId, other.getSessionId());
    } finally {
      executor.shutdownNow();
      for (ClientSession session : sessions) {
        session.close();
      }
    }
  }

  /**
   * Resumes the session and restores its watch. Returns the number of events that fire immediately.
   */
  private static int reconnect(ClientSession session) throws IOException {
    long sessionId = session.id();
    session.connect();
    assertEquals(sessionId, session.id());
    List<String> watched = List.of("/a");
    return (int)
        session.exchange(List.of(RawRequest.setWatches(watched, List.of(), List.of()))).stream()
            .filter(ClientSession.Frame::isEvent)
            .count();
  }
}

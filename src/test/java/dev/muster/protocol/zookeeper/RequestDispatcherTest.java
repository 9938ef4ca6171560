package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.junit.jupiter.api.Test;

/**
 * Tests backpressure, abandoned requests, unknown opcodes, sync, and SASL requests while SASL is
 * off.
 */
class RequestDispatcherTest {

  @Test
  void pausesReadingAtOutstandingLimit() throws Exception {
    int sent = 3 * ZooKeeperLimits.OUTSTANDING_MAX;
    CountDownLatch completed = new CountDownLatch(sent);
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      server.store.holdBack();
      for (int i = 0; i < sent; i++) {
        client.setData("/a", null, -1, (code, path, context, stat) -> completed.countDown(), null);
      }
      Await.until(
          "the outstanding limit is reached",
          () -> outstanding(server) == ZooKeeperLimits.OUTSTANDING_MAX);
      for (int i = 0; i < 50; i++) {
        assertEquals(ZooKeeperLimits.OUTSTANDING_MAX, outstanding(server));
      }
      server.store.catchUp();
      assertTrue(completed.await(60, TimeUnit.SECONDS), "all requests complete");
    }
  }

  @Test
  void dropsOutstandingRequestsOnDisconnect() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      server.store.holdBack();
      for (int i = 0; i < 3; i++) {
        client.setData("/a", null, -1, (code, path, context, stat) -> {}, null);
      }
      Await.until("the requests are outstanding", () -> outstanding(server) == 3);
      client.getTestable().closeSocket();
      Await.until("no request is outstanding", () -> outstanding(server) == 0);
      server.store.catchUp();
    }
  }

  private static int outstanding(LocalZooKeeperAdapter server) throws Exception {
    String key = "zk_outstanding_requests\t";
    return WireClient.fourLetterCommand(server.address(), "mntr")
        .lines()
        .filter(line -> line.startsWith(key))
        .mapToInt(line -> Integer.parseInt(line.substring(key.length())))
        .findAny()
        .orElseThrow();
  }

  @Test
  void requestsAfterAnUnknownOpcodeDoNotRun() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter();
        ClientSession session = new ClientSession(server.address(), "/a")) {
      session.connect();
      RawRequest create = RawRequest.create("/", null, TestAcls.OPEN, 0, false);
      List<Integer> errors =
          session
              .exchange(List.of(create, RawRequest.unknown(77), RawRequest.delete("/", -1)))
              .stream()
              .map(frame -> frame.header().getErr())
              .toList();
      assertEquals(List.of(KeeperCode.OK, KeeperCode.UNIMPLEMENTED), errors);
      assertNotNull(server.connect().exists("/a", false));
    }
  }

  @Test
  void syncExposesWritesFromOtherNodes() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      client.create("/a", new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      server.store.holdBack();
      server.store.submitFromOtherNode(
          new Command.Transact(
              List.of(), List.of(new Change.SetData(Path.of("/a"), Bytes.wrap(new byte[2])))));
      assertEquals(1, client.getData("/a", false, null).length, "this node lags");
      CompletableFuture<byte[]> read = new CompletableFuture<>();
      client.sync("/", (code, path, context) -> {}, null);
      client.getData("/a", false, (code, path, context, data, stat) -> read.complete(data), null);
      Await.until("the requests are outstanding", () -> outstanding(server) == 2);
      server.store.catchUp();
      assertArrayEquals(new byte[2], read.get(60, TimeUnit.SECONDS));
    }
  }

  /**
   * The official client starts SASL whenever it has a JAAS login, and expects a token in the
   * response.
   */
  @Test
  void sendsEmptyChallengeWhenSaslIsOff() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter();
        WireClient client = new WireClient(server.address())) {
      client.send(WireClient.frame(new ConnectRequest(0, 0, 10_000, 0, new byte[16], false)));
      assertNotNull(client.receive());
      client.send(
          WireClient.frame(new RequestHeader(1, OpCode.SASL), new GetSASLRequest(new byte[1])));
      InputArchive frame = WireClient.archive(client.receive());
      ReplyHeader header = new ReplyHeader();
      header.deserialize(frame, "");
      assertEquals(0, header.getErr());
      SetSASLResponse response = new SetSASLResponse();
      response.deserialize(frame, "");
      assertNull(response.getToken());
    }
  }
}

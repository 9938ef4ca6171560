package dev.muster.protocol.zookeeper;

import static dev.muster.protocol.zookeeper.WireClient.frame;
import static org.hamcrest.Matchers.containsString;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.muster.cluster.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches2;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that clients that send malformed frames or stop reading do not affect other clients. */
@Tag("extended")
class HostileClientsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int ROUNDS = Integer.getInteger("muster.hostile.rounds", 600);
  private static final int HALF_OPEN_MAX = 1_000;
  private static final byte[] LARGE = new byte[1 << 19];

  private LocalZooKeeperAdapter server;
  private ZooKeeper healthyClient;

  @BeforeEach
  void open() throws Exception {
    // With this tick, an idle session expires after two seconds.
    server =
        new LocalZooKeeperAdapter(new ZooKeeperSettingsBuilder().tickMillis(200).build(), true);
    healthyClient = server.connect();
    healthyClient.create("/large", LARGE, ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void survivesCorruptFrames() throws Exception {
    long seed = Long.getLong("muster.seed", 1);
    long session = healthyClient.getSessionId();
    try {
      Random random = new Random(seed);
      Deque<Socket> halfOpen = new ArrayDeque<>();
      for (int round = 0; round < ROUNDS; round++) {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        if (random.nextInt(4) > 0) {
          sent.write(handshake());
        }
        for (int i = random.nextInt(8); i >= 0; i--) {
          sent.write(corruptFrame(random));
        }
        Socket socket = connect();
        sent.writeTo(socket.getOutputStream());
        if (random.nextInt(10) == 0) {
          halfOpen.add(socket);
          if (halfOpen.size() > HALF_OPEN_MAX) {
            halfOpen.remove().close();
          }
        } else {
          socket.close();
        }
        if (round % 50 == 0) {
          assertServed(session);
        }
      }
      assertServed(session);
      for (Socket socket : halfOpen) {
        socket.close();
      }
      awaitMetric("num_alive_connections", 2); // The healthy client and the mntr connection.
      awaitMetric("watch_count", 0);
    } catch (Exception | AssertionError failed) {
      throw new AssertionError("-Dmuster.seed=" + seed, failed);
    }
  }

  /** The handshake has a single deadline, which sending one byte at a time does not extend. */
  @Test
  void disconnectsSlowHandshake() throws Exception {
    byte[] handshake = handshake();
    try (Socket socket = connect()) {
      socket.setSoTimeout(500);
      for (int i = 0; i < handshake.length - 1; i++) {
        socket.getOutputStream().write(handshake[i]);
        try {
          assertEquals(-1, socket.getInputStream().read());
          return;
        } catch (SocketTimeoutException stillOpen) {
          // The connection is still open, so send the next byte.
        }
      }
    } catch (SocketException reset) {
      return;
    }
    fail("The connection stayed open past the handshake timeout");
  }

  /** Returns random bytes, or a valid request with some integers overwritten. */
  private static byte[] corruptFrame(Random random) throws IOException {
    if (random.nextInt(4) == 0) {
      byte[] noise = new byte[random.nextInt(200)];
      random.nextBytes(noise);
      return noise;
    }
    List<byte[]> validRequests = requests();
    byte[] frame = validRequests.get(random.nextInt(validRequests.size()));
    ByteBuffer bytes = ByteBuffer.wrap(frame);
    for (int i = random.nextInt(3); i >= 0; i--) {
      int corruptValue =
          switch (random.nextInt(5)) {
            case 0 -> Integer.MAX_VALUE;
            case 1 -> Integer.MIN_VALUE;
            case 2 -> -1;
            case 3 -> 1 << 20;
            default -> random.nextInt(120);
          };
      // Usually keep the frame length intact, or the server would not parse the body.
      int from = random.nextInt(10) == 0 ? 0 : Integer.BYTES;
      bytes.putInt(from + random.nextInt(frame.length - Integer.BYTES - from + 1), corruptValue);
    }
    return frame;
  }

  private static List<byte[]> requests() throws IOException {
    List<String> paths = List.of("/a", "/b");
    List<String> pathsWithNull = Arrays.asList("/a", null);
    return List.of(
        handshake(),
        frame(
            new RequestHeader(1, OpCode.CREATE),
            new CreateRequest("/a", new byte[9], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0)),
        frame(new RequestHeader(2, OpCode.GET_DATA), new GetDataRequest("/a", true)),
        frame(new RequestHeader(3, OpCode.GET_CHILDREN), new GetChildrenRequest("/", true)),
        frame(
            new RequestHeader(4, OpCode.SET_WATCHES_2),
            new SetWatches2(0, paths, paths, paths, pathsWithNull, paths)),
        frame(
            new RequestHeader(5, OpCode.MULTI),
            new MultiHeader(OpCode.SET_DATA, false, -1),
            new SetDataRequest("/a", new byte[9], -1),
            new MultiHeader(-1, true, -1)));
  }

  @Test
  void disconnectsClientThatDoesNotRead() throws Exception {
    long session = healthyClient.getSessionId();
    byte[] read = frame(new RequestHeader(1, OpCode.GET_DATA), new GetDataRequest("/large", false));
    byte[] write =
        frame(
            new RequestHeader(1, OpCode.CREATE),
            new CreateRequest("/a", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 3));
    ByteArrayOutputStream burst = new ByteArrayOutputStream();
    burst.write(handshake());
    for (int i = 0; i < 4_000; i++) {
      burst.write(i % 500 == 0 ? write : read);
    }
    try (Socket socket = connect()) {
      burst.writeTo(socket.getOutputStream());
      assertServed(session);
      awaitMetric("num_alive_connections", 2);
    }
    assertServed(session);
  }

  @Test
  void deliversResponsesDelayedByBackpressure() throws Exception {
    CountDownLatch completed = new CountDownLatch(200);
    healthyClient.delete(
        "/none", -1, (code, path, context) -> {}, null); // The reads queue up behind this write.
    for (long i = completed.getCount(); i > 0; i--) {
      healthyClient.getData(
          "/large",
          false,
          (code, path, context, data, stat) -> {
            if (data != null && data.length == LARGE.length) {
              completed.countDown();
            }
          },
          null);
    }
    assertTrue(completed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void rejectsOversizedMultiRead() {
    List<Op> reads = Collections.nCopies(20_000, Op.getData("/large"));
    assertThrows(KeeperException.BadArgumentsException.class, () -> healthyClient.multi(reads));
  }

  private void assertServed(long session) throws Exception {
    assertTimeoutPreemptively(
        TIMEOUT, () -> assertArrayEquals(LARGE, healthyClient.getData("/large", false, null)));
    assertEquals(session, healthyClient.getSessionId());
  }

  private void awaitMetric(String name, int value) {
    String line = "zk_" + name + "\t" + value + "\n";
    Await.that(line)
        .until(() -> WireClient.fourLetterCommand(server.address(), "mntr"), containsString(line));
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), server.port());
  }

  private static byte[] handshake() throws IOException {
    return frame(new ConnectRequest(0, 0, 0, 0, new byte[16], false));
  }
}

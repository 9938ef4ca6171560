package dev.muster.bench;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * Thousands of ZooKeeper sessions that watch one znode. They speak the protocol directly on one
 * event loop, because the official client needs two threads per session.
 */
final class ZooKeeperWatchers implements AutoCloseable {
  private static final int SESSION_MILLIS = 40_000;
  private static final int CONNECTING_MAX = 250;
  private static final int EVENT = -1;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final List<Session> sessions = new ArrayList<>();
  private final Buffer watch;
  private volatile CountDownLatch responded = new CountDownLatch(0);
  private volatile CountDownLatch notified = new CountDownLatch(0);
  private Latencies latencies = new Latencies();
  private volatile long changedNanos;

  /** Opens the sessions, distributed round-robin over the servers. */
  ZooKeeperWatchers(List<String> addresses, int count, String path) throws Exception {
    watch = frame(new RequestHeader(1, OpCode.getData), new GetDataRequest(path, true));
    Buffer hello = frame(new ConnectRequest(0, 0, SESSION_MILLIS, 0, new byte[16], false));
    NetClient net =
        vertx.createNetClient(new NetClientOptions().setTcpNoDelay(true).setConnectTimeout(5_000));
    while (sessions.size() < count) {
      int now = Math.min(CONNECTING_MAX, count - sessions.size());
      responded = new CountDownLatch(now);
      for (int i = 0; i < now; i++) {
        String[] address = addresses.get(sessions.size() % addresses.size()).split(":", 2);
        Future<NetSocket> socket = net.connect(Integer.parseInt(address[1]), address[0]);
        sessions.add(new Session(socket.toCompletionStage().toCompletableFuture().get()));
        sessions.get(sessions.size() - 1).socket.write(hello);
      }
      await(responded, "connect responses");
    }
  }

  /**
   * Sets every session's watch, makes the change, and returns the latencies of the notifications.
   */
  Latencies round(Change change) throws Exception {
    responded = new CountDownLatch(sessions.size());
    notified = new CountDownLatch(sessions.size());
    latencies = new Latencies();
    sessions.forEach(session -> session.socket.write(watch));
    await(responded, "responses");
    changedNanos = System.nanoTime();
    change.make();
    await(notified, "events");
    return latencies;
  }

  /** Changes the watched znode. */
  interface Change {
    void make() throws Exception;
  }

  private static void await(CountDownLatch latch, String description) throws Exception {
    if (!latch.await(60, TimeUnit.SECONDS)) {
      throw new IOException(latch.getCount() + " " + description + " did not arrive");
    }
  }

  /** Serializes the records with a length prefix. */
  static Buffer frame(Record... records) {
    byte[] body = body(records);
    return Buffer.buffer().appendInt(body.length).appendBytes(body);
  }

  static byte[] body(Record... records) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      for (Record each : records) {
        each.serialize(BinaryOutputArchive.getArchive(bytes), "");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private final class Session {
    private final NetSocket socket;
    private Buffer received = Buffer.buffer();
    private boolean isOpen;

    private Session(NetSocket socket) {
      this.socket = socket;
      socket.handler(this::receive);
    }

    private void receive(Buffer bytes) {
      received = received.length() == 0 ? bytes : received.appendBuffer(bytes);
      while (received.length() >= 8 && received.length() >= 4 + received.getInt(0)) {
        int first = received.getInt(4);
        received = received.getBuffer(4 + received.getInt(0), received.length());
        if (isOpen && first == EVENT) {
          latencies.add(System.nanoTime() - changedNanos);
          notified.countDown();
        } else {
          isOpen = true;
          responded.countDown();
        }
      }
    }
  }
}

package dev.muster.bench;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.WatcherEvent;

/**
 * A stub ZooKeeper server that responds at once and stores nothing. It shows how much of a
 * measurement is the client's own overhead.
 */
final class NoOpZooKeeperServer {
  private static final Buffer CONNECTED =
      ZooKeeperWatchers.frame(new ConnectResponse(0, 30_000, 1, new byte[16], false));
  private static final Buffer EVENT =
      ZooKeeperWatchers.frame(
          new ReplyHeader(-1, 1, 0),
          new WatcherEvent(
              EventType.NodeDataChanged.getIntValue(),
              KeeperState.SyncConnected.getIntValue(),
              ZooKeeperLoad.node(0)));
  private static final byte[] DATA =
      ZooKeeperWatchers.body(new GetDataResponse(new byte[100], new Stat()));
  private static final byte[] STAT = ZooKeeperWatchers.body(new SetDataResponse(new Stat()));

  private final Set<NetSocket> watching = new LinkedHashSet<>();

  private NoOpZooKeeperServer() {}

  /** Starts the server in a new process, without waiting for it to listen. */
  static Process launch(int port) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            NoOpZooKeeperServer.class.getName(),
            Integer.toString(port))
        .inheritIO()
        .start();
  }

  public static void main(String[] arguments) {
    NoOpZooKeeperServer server = new NoOpZooKeeperServer();
    var unused =
        Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1))
            .createNetServer(new NetServerOptions().setTcpNoDelay(true).setAcceptBacklog(1_000))
            .connectHandler(socket -> server.new Client(socket))
            .listen(Integer.parseInt(arguments[0]), "127.0.0.1");
  }

  private final class Client {
    private final NetSocket socket;
    private Buffer received = Buffer.buffer();
    private boolean isOpen;

    private Client(NetSocket socket) {
      this.socket = socket;
      socket.handler(this::receive);
    }

    private void receive(Buffer bytes) {
      received = received.length() == 0 ? bytes : received.appendBuffer(bytes);
      Buffer responses = Buffer.buffer();
      int at = 0;
      while (received.length() >= at + 4 && received.length() >= at + 4 + received.getInt(at)) {
        if (isOpen) {
          appendResponse(responses, received.getInt(at + 4), received.getInt(at + 8), at);
        } else {
          responses.appendBuffer(CONNECTED);
          isOpen = true;
        }
        at += 4 + received.getInt(at);
      }
      received = received.getBuffer(at, received.length());
      socket.write(responses);
    }

    private void appendResponse(Buffer responses, int xid, int type, int at) {
      byte[] body = new byte[0];
      if (type == OpCode.getData) {
        body = DATA;
        if (received.getByte(at + 3 + received.getInt(at)) != 0) {
          watching.add(socket);
        }
      } else if (type == OpCode.setData) {
        body = STAT;
        watching.forEach(other -> other.write(EVENT));
        watching.clear();
      } else if (type == OpCode.create) {
        int length = 4 + received.getInt(at + 12); // The response echoes the path.
        body = received.getBytes(at + 12, at + 12 + length);
      }
      responses
          .appendInt(16 + body.length)
          .appendInt(xid)
          .appendLong(1)
          .appendInt(0)
          .appendBytes(body);
    }
  }
}

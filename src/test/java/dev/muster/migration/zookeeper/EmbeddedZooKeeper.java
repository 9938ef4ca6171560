package dev.muster.migration.zookeeper;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.junit.jupiter.api.function.Executable;

/** The real ZooKeeper server in this JVM, with control over when it takes snapshots. */
final class EmbeddedZooKeeper implements AutoCloseable {
  static {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.forceSync", "no");
    FileTxnLog.setPreallocSize(8 << 10);
  }

  final Path data;
  final Path logs;
  final ZooKeeperServer server;
  final ZooKeeper client;
  private final FileTxnSnapLog files;
  private final ServerCnxnFactory connections;
  private Executable duringSnapshot = () -> {};

  EmbeddedZooKeeper(Path directory) throws Exception {
    data = directory.resolve("data");
    logs = directory.resolve("logs");
    files = new FileTxnSnapLog(logs.toFile(), data.toFile());
    server = new ZooKeeperServer(files, 3_000, "");
    server.setZKDatabase(
        new ZKDatabase(files) {
          @Override
          public DataTree createDataTree() {
            return new DataTree() {
              @Override
              public void serializeNodeData(OutputArchive out, String path, DataNode node)
                  throws IOException {
                super.serializeNodeData(out, path, node);
                assertDoesNotThrow(duringSnapshot);
              }
            };
          }
        });
    connections =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    connections.startup(server);
    client = connect();
  }

  String address() {
    return "127.0.0.1:" + connections.getLocalPort();
  }

  ZooKeeper connect() throws Exception {
    var connected = new ZooKeeper(address(), 60_000, event -> {});
    connected.exists("/", false);
    return connected;
  }

  DataTree tree() {
    return server.getZKDatabase().getDataTree();
  }

  void create(String... paths) throws Exception {
    for (String path : paths) {
      client.create(
          path,
          path.getBytes(StandardCharsets.UTF_8),
          ZooDefs.Ids.OPEN_ACL_UNSAFE,
          CreateMode.PERSISTENT);
    }
  }

  /** Starts a new log and returns the file that the next transaction creates. */
  Path rollLog() throws IOException {
    files.rollLog();
    return logs.resolve("version-2/log." + Long.toHexString(server.getZxid() + 1));
  }

  Path snapshot(SnapStream.StreamMode compression, Executable afterEachZnode) throws IOException {
    duringSnapshot = afterEachZnode;
    SnapStream.setStreamMode(compression);
    try {
      return files.save(tree(), server.getZKDatabase().getSessionWithTimeOuts(), false).toPath();
    } finally {
      SnapStream.setStreamMode(SnapStream.StreamMode.CHECKED);
    }
  }

  @Override
  public void close() throws IOException {
    assertDoesNotThrow(() -> client.close());
    connections.shutdown();
    files.close();
  }
}

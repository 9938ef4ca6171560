package dev.muster.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.ServerName;
import org.apache.hadoop.hbase.master.HMaster;
import org.apache.hadoop.hbase.regionserver.HRegionServer;

/** Runs HBase masters and region servers as separate processes that share a local directory. */
final class HBaseCluster implements AutoCloseable {

  private static final String HOST = "127.0.0.1";

  private final Path data;
  private final Configuration shared = HBaseConfiguration.create();
  private final Map<Integer, JavaProgram> byPort = new HashMap<>();

  HBaseCluster(String zooKeeper, Path data) {
    this.data = data;
    shared.set(HConstants.ZOOKEEPER_QUORUM, zooKeeper);

    shared.setBoolean(HConstants.CLUSTER_DISTRIBUTED, true);
    shared.set(HConstants.HBASE_DIR, data.resolve("hbase").toUri().toString());
    shared.set("hbase.tmp.dir", data.resolve("tmp").toString());
    // The default checksumming file system buffers the latest writes, which SIGKILL would lose.
    shared.set("fs.file.impl", RawLocalFileSystem.class.getName());
    shared.set("hbase.master.hostname", HOST);
    shared.set("hbase.master.ipc.address", HOST);
    shared.set("hbase.unsafe.regionserver.hostname", HOST);
    shared.set("hbase.regionserver.ipc.address", HOST);
    shared.setInt(HConstants.MASTER_INFO_PORT, -1);
    shared.setInt(HConstants.REGIONSERVER_INFO_PORT, -1);
  }

  /** Returns the configuration for clients. */
  Configuration configuration() {
    return shared;
  }

  /**
   * Starts a master. The first to register in ZooKeeper becomes active, and the others are backups.
   */
  void startMaster() throws IOException {
    start(HMaster.class, HConstants.MASTER_PORT);
  }

  void startRegionServer() throws IOException {
    start(HRegionServer.class, HConstants.REGIONSERVER_PORT);
  }

  private void start(Class<?> main, String portProperty) throws IOException {
    int port = Ports.free();
    Configuration own = new Configuration(shared);
    own.setInt(portProperty, port);
    Path file = data.resolve(port + ".xml");
    try (OutputStream out = Files.newOutputStream(file)) {
      own.writeXml(out);
    }
    byPort.put(
        port,
        new JavaProgram(
            main.getSimpleName() + "-" + port,
            List.of("-Xmx512m"),
            main,
            "-conf",
            file.toString(),
            "start"));
  }

  /** Kills a server with SIGKILL. */
  void kill(ServerName server) {
    byPort.remove(server.getPort()).close();
  }

  @Override
  public void close() {
    byPort.values().forEach(JavaProgram::close);
  }
}

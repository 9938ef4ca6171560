package dev.muster.cluster;

import java.nio.file.Path;
import java.util.stream.Collectors;

/** A Muster cluster that stands in for a ZooKeeper ensemble. */
final class Ensemble implements AutoCloseable {
  private final MusterCluster cluster;

  /** Starts the nodes and waits until they are ready. */
  Ensemble(int nodes, Path data) {
    cluster =
        new MusterCluster(nodes, data.resolve("muster"), Path.of("target", "muster-" + nodes))
            .start();
  }

  /** Returns the ZooKeeper connect string. */
  String connectString() {
    return cluster.nodes().stream()
        .map(node -> "127.0.0.1:" + node.zooKeeperPort())
        .collect(Collectors.joining(","));
  }

  /** Kills the leader with SIGKILL. A single node is then restarted. */
  void killLeader() {
    cluster.leader().kill();
    if (cluster.nodes().size() == 1) {
      cluster.start();
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}

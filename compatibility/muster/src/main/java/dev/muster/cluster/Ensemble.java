package dev.muster.cluster;

import java.nio.file.Path;
import java.util.stream.Collectors;

/** Muster as programs see it that take it for ZooKeeper. */
final class Ensemble implements AutoCloseable {
  private final MusterCluster cluster;

  /** Nodes that are ready. */
  Ensemble(int nodes, Path data) {
    cluster =
        new MusterCluster(nodes, data.resolve("muster"), Path.of("target", "muster-" + nodes))
            .start();
  }

  /** What users give these programs as the address of ZooKeeper. */
  String connectString() {
    return cluster.nodes().stream()
        .map(node -> "127.0.0.1:" + node.zooKeeperPort())
        .collect(Collectors.joining(","));
  }

  /** kill -9. The others go on without it; a node that has no others is started again. */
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

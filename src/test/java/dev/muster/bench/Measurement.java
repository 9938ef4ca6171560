package dev.muster.bench;

import dev.muster.bench.Load.Requests;
import dev.muster.bench.Load.Result;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A run's result and the CPU time per request, which is more stable than throughput on a busy
 * machine.
 */
record Measurement(Result load, double nodesMicros, double clientMicros) {
  static Measurement of(
      Load load,
      List<Connection> connections,
      Duration duration,
      Requests requests,
      MusterCluster cluster)
      throws Exception {
    List<ProcessHandle> nodes = handles(cluster);
    List<ProcessHandle> client = List.of(ProcessHandle.current());
    long nodesBefore = Jvm.cpuNanos(nodes);
    long clientBefore = Jvm.cpuNanos(client);
    Result result = load.run(connections, duration, requests);
    double responses = Math.max(1, result.latencies().count());
    return new Measurement(
        result,
        (Jvm.cpuNanos(nodes) - nodesBefore) / 1e3 / responses,
        (Jvm.cpuNanos(client) - clientBefore) / 1e3 / responses);
  }

  static List<ProcessHandle> handles(MusterCluster cluster) {
    List<ProcessHandle> nodes = new ArrayList<>();
    for (MusterProcess node : cluster.nodes()) {
      nodes.add(ProcessHandle.of(node.pid()).orElseThrow());
    }
    return nodes;
  }

  double perSecond() {
    return load.perSecond();
  }
}

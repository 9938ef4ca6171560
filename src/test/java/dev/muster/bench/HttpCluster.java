package dev.muster.bench;

import dev.muster.cluster.Await;
import dev.muster.cluster.Guardian;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Running Muster or Consul servers.
 *
 * @param readyMillis the time from starting the processes until all of them served requests
 */
record HttpCluster(List<Node> nodes, Node leader, List<HttpApi> apis, double readyMillis)
    implements AutoCloseable {
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(10));

  record Node(URI uri, ProcessHandle process) {
    static Node of(MusterProcess node) {
      return new Node(node.uri(), ProcessHandle.of(node.pid()).orElseThrow());
    }

    void kill() {
      process.destroyForcibly();
      process.onExit().join();
    }
  }

  static HttpCluster muster(MusterCluster cluster) throws IOException {
    long startNanos = System.nanoTime();
    cluster.start();
    double readyMillis = (System.nanoTime() - startNanos) / 1e6;
    Node leader = Node.of(cluster.leader());
    new Instances(List.of(leader.uri), HTTP).createNamespace();
    HTTP.putJson(
            leader.uri,
            "/api/v1/namespaces/default",
            Map.of("instancesMax", Instances.INSTANCES_MAX))
        .expect(200, 201);
    return new HttpCluster(
        cluster.nodes().stream().map(Node::of).toList(),
        leader,
        List.of(HttpApi.CONSUL, HttpApi.REST),
        readyMillis);
  }

  /** Starts the {@code consul} on the PATH as durable servers, not in development mode. */
  static HttpCluster consul(Path directory) throws IOException {
    return consul(directory, 3);
  }

  static HttpCluster consul(Path directory, int size) throws IOException {
    long startNanos = System.nanoTime();
    List<Node> nodes = new ArrayList<>();
    List<String> raftAddresses = new ArrayList<>();
    int joinPort = Ports.free();
    for (int i = 0; i < size; i++) {
      int httpPort = Ports.free();
      int raftPort = Ports.free();
      Process server =
          new ProcessBuilder(
                  "consul",
                  "agent",
                  "-server",
                  "-bootstrap-expect=" + size,
                  "-bind=127.0.0.1",
                  "-node=c" + i,
                  "-data-dir=" + directory.resolve("c" + i),
                  "-retry-join=127.0.0.1:" + joinPort,
                  "-retry-interval=100ms",
                  "-hcl="
                      + """
                      disable_update_check = true
                      limits { http_max_conns_per_client = 20000 }
                      performance { raft_multiplier = 1 }
                      ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }
                      """
                          .formatted(httpPort, raftPort, i == 0 ? joinPort : Ports.free()))
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("c" + i + ".log").toFile())
              .start();
      Guardian.guard(server);
      nodes.add(new Node(URI.create("http://127.0.0.1:" + httpPort), server.toHandle()));
      raftAddresses.add("127.0.0.1:" + raftPort);
    }
    for (Node node : nodes) {
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> "every Consul server knows the leader",
          () -> !HTTP.get(node.uri, "/v1/status/leader").expect(200).json().asText().isEmpty());
    }
    double readyMillis = (System.nanoTime() - startNanos) / 1e6;
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> "all Consul servers are in the catalog",
        () -> HTTP.get(nodes.get(0).uri, "/v1/catalog/service/consul").json().size() == size);
    String leader = HTTP.get(nodes.get(0).uri, "/v1/status/leader").json().asText();
    return new HttpCluster(
        nodes, nodes.get(raftAddresses.indexOf(leader)), List.of(HttpApi.CONSUL), readyMillis);
  }

  List<ProcessHandle> processes() {
    return nodes.stream().map(Node::process).toList();
  }

  List<URI> followers() {
    return nodes.stream().filter(node -> !node.equals(leader)).map(Node::uri).toList();
  }

  @Override
  public void close() {
    nodes.forEach(Node::kill);
  }
}

package dev.muster.bench;

import dev.muster.bench.Wrk.Request;
import dev.muster.cluster.Await;
import dev.muster.cluster.Guardian;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs three Muster or Consul servers and supplies equivalent requests for comparing them.
 *
 * @param items the path prefix of configuration items
 * @param registration registers the instance {@code i{serial}} of the service {@code s{key}}
 * @param instances lists the healthy instances of the service {@code slisted}
 */
record HttpCluster(
    List<Node> nodes, Node leader, String items, Request registration, Request instances)
    implements AutoCloseable {
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(10));
  private static final String CONSUL_SETTINGS =
      """
      disable_update_check = true
      limits { http_max_conns_per_client = 1000 }
      performance { raft_multiplier = 1 }
      ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }
      """;

  record Node(URI uri, ProcessHandle process) {
    static Node of(MusterProcess node) {
      return new Node(node.uri(), ProcessHandle.of(node.pid()).orElseThrow());
    }

    void kill() {
      process.destroyForcibly();
      process.onExit().join();
    }
  }

  static HttpCluster muster(Path directory, String... jvmOptions) throws IOException {
    MusterCluster cluster = new MusterCluster(3, directory, directory).jvm(jvmOptions).start();
    Node leader = Node.of(cluster.leader());
    String namespace = Instances.NAMESPACE;
    new Instances(List.of(leader.uri), HTTP).createNamespace();
    return new HttpCluster(
        cluster.nodes().stream().map(Node::of).toList(),
        leader,
        namespace + "/configs/",
        Request.putJson(
            namespace + "/services/s{key}/instances/i{serial}",
            "{\"address\":\"10.0.0.7\",\"port\":8443,\"ttlSeconds\":3600}"),
        Request.get(namespace + "/services/slisted/instances?health=passing"));
  }

  /** Starts the {@code consul} on the PATH as durable servers, not in development mode. */
  static HttpCluster consul(Path directory) throws IOException {
    Files.createDirectories(directory);
    List<Node> nodes = new ArrayList<>();
    List<String> raftAddresses = new ArrayList<>();
    int joinPort = Ports.free();
    for (int i = 0; i < 3; i++) {
      int httpPort = Ports.free();
      int raftPort = Ports.free();
      Process server =
          new ProcessBuilder(
                  "consul",
                  "agent",
                  "-server",
                  "-bootstrap-expect=3",
                  "-bind=127.0.0.1",
                  "-node=c" + i,
                  "-data-dir=" + directory.resolve("c" + i),
                  "-retry-join=127.0.0.1:" + joinPort,
                  "-retry-interval=1s",
                  "-hcl="
                      + CONSUL_SETTINGS.formatted(
                          httpPort, raftPort, i == 0 ? joinPort : Ports.free()))
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("c" + i + ".log").toFile())
              .start();
      Guardian.guard(server);
      nodes.add(new Node(URI.create("http://127.0.0.1:" + httpPort), server.toHandle()));
      raftAddresses.add("127.0.0.1:" + raftPort);
    }
    URI first = nodes.get(0).uri;
    Await.until(
        Duration.ofSeconds(60),
        () -> "three Consul servers have joined",
        () -> HTTP.get(first, "/v1/catalog/service/consul").json().size() == 3);
    String leader = HTTP.get(first, "/v1/status/leader").json().asText();
    // Register through the catalog, which is replicated. An agent would only queue the write.
    return new HttpCluster(
        nodes,
        nodes.get(raftAddresses.indexOf(leader)),
        "/v1/kv/",
        Request.putJson(
            "/v1/catalog/register",
            "{\"Node\":\"host-{key}\",\"Address\":\"10.0.0.7\","
                + "\"Service\":{\"ID\":\"i{serial}\",\"Service\":\"s{key}\",\"Port\":8443}}"),
        Request.get("/v1/health/service/slisted?passing"));
  }

  /** Registers the instances that {@link #instances} returns. */
  void registerListed(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      HTTP.put(
              leader.uri,
              listed(registration.path(), i),
              listed(registration.body(), i),
              "Content-Type",
              registration.contentType())
          .expect(200, 201);
    }
  }

  private static String listed(String template, int serial) {
    return template.replace("{key}", "listed").replace("{serial}", Integer.toString(serial));
  }

  List<URI> followers() {
    return nodes.stream().filter(node -> !node.equals(leader)).map(Node::uri).toList();
  }

  @Override
  public void close() {
    nodes.forEach(Node::kill);
  }
}

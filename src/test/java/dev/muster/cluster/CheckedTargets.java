package dev.muster.cluster;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A service whose instances share one HTTP server, and turn critical after a single failed probe.
 * Each node finds that server through a hosts file of its own, so a test can cut one node off.
 */
final class CheckedTargets implements AutoCloseable {
  static final int INSTANCES = 9;

  private static final String HOST = "target.test";
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final URI node;
  private final String instances;

  /** Starts the server, and registers the instances. */
  CheckedTargets(URI node, String service) throws IOException {
    this.node = node;
    this.instances = "/api/v1/namespaces/checked/services/" + service + "/instances";
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    var check =
        Map.of(
            "id",
            "web",
            "type",
            "http",
            "intervalSeconds",
            1,
            "timeoutMillis",
            30_000,
            "unhealthyThreshold",
            1);
    int port = server.getAddress().getPort();
    var instance =
        Map.of("address", HOST, "port", port, "ephemeral", false, "checks", List.of(check));
    CLIENT.putJson(node, "/api/v1/namespaces/checked", Map.of()).expect(200, 201);
    for (int i = 0; i < INSTANCES; i++) {
      CLIENT.putJson(node, instances + "/i" + i, instance).expect(201);
    }
  }

  /** Lets a node that has not started yet probe the targets. */
  static void configure(MusterProcess node) throws IOException {
    resolve(node, "127.0.0.1");
    node.set("muster.checks.allow", "127.0.0.0/8")
        .set("jdk.net.hosts.file", hostsFile(node).toString())
        .set("sun.net.inetaddr.ttl", "0");
  }

  /** Sends a node's probes to an address at which nothing listens. */
  static void cutOff(MusterProcess node) throws IOException {
    resolve(node, "127.0.0.2");
  }

  private static void resolve(MusterProcess node, String address) throws IOException {
    Path next = hostsFile(node).resolveSibling("next.hosts");
    Files.writeString(next, address + " " + HOST + "\n127.0.0.1 localhost\n");
    Files.move(next, hostsFile(node), StandardCopyOption.ATOMIC_MOVE);
  }

  private static Path hostsFile(MusterProcess node) {
    return node.data().resolveSibling(node.name() + ".hosts");
  }

  /** Returns the revision of each instance that gets traffic. Any change of health raises it. */
  List<String> passing() throws IOException {
    return CLIENT
        .get(node, instances + "?health=passing&consistency=linearizable")
        .expect(200)
        .json()
        .path("instances")
        .findValuesAsText("revision");
  }

  void kill() {
    server.stop(0);
  }

  /** Deregisters the instances, and stops the server. */
  @Override
  public void close() throws IOException {
    try {
      for (int i = 0; i < INSTANCES; i++) {
        CLIENT.delete(node, instances + "/i" + i).expect(200, 204);
      }
    } finally {
      kill();
    }
  }
}

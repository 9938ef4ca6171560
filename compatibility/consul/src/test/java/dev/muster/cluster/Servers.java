package dev.muster.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The servers that all tests share. They start on first use and end with the test JVM. */
final class Servers {
  static final Duration TIMEOUT = Duration.ofSeconds(60);
  static final MusterClient HTTP = new MusterClient(TIMEOUT);

  private static final List<Integer> DNS_PORTS = new ArrayList<>();
  private static MusterCluster cluster;
  private static URI consul;

  private Servers() {}

  /** Returns three ready Muster nodes, after restarting any that a test has killed. */
  static synchronized MusterCluster cluster() {
    if (cluster == null) {
      cluster = new MusterCluster(3, newDirectory("data"), Path.of("target", "muster"));
      for (MusterProcess node : cluster.nodes()) {
        DNS_PORTS.add(Ports.free());
        node.set("muster.outbound.allow", "127.0.0.1/32")
            .set("muster.checks.allow", "127.0.0.1/32")
            .set("muster.dns.enabled", "true")
            .set("muster.dns.port", DNS_PORTS.get(DNS_PORTS.size() - 1).toString());
      }
    }
    return cluster.start();
  }

  /** Returns the address of a follower, which survives {@link #killLeader}. */
  static URI muster() {
    MusterProcess leader = cluster().leader();
    return cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow().uri();
  }

  static List<Integer> dnsPorts() {
    cluster();
    return DNS_PORTS;
  }

  /** Kills the leader with SIGKILL and waits for its successor. */
  static void killLeader() {
    cluster().leader().kill();
    Await.until(TIMEOUT, () -> "a new leader", () -> cluster.leader().isAlive());
  }

  /** Returns the address of a real Consul agent that uses only the loopback interface. */
  static synchronized URI consul() {
    if (consul == null) {
      URI address = URI.create("http://127.0.0.1:" + Ports.free());
      Program agent =
          ConsulCli.start(
              address,
              "agent",
              "-dev",
              "-bind=127.0.0.1",
              "-client=127.0.0.1",
              "-node=reference",
              "-hcl="
                  + """
                  disable_update_check = true
                  check_update_interval = "0s"
                  connect { enabled = false }
                  ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1, grpc = -1 }
                  """
                      .formatted(address.getPort(), Ports.free(), Ports.free()));
      Await.until(
          TIMEOUT,
          () -> "Consul is ready: " + agent.output(),
          () -> HTTP.get(address, "/v1/health/node/reference").text().contains("passing"));
      consul = address;
    }
    return consul;
  }

  static Path newDirectory(String prefix) {
    try {
      return Files.createTempDirectory(Path.of("target").toAbsolutePath(), prefix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

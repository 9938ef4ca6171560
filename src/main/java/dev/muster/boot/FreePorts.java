package dev.muster.boot;

import dev.muster.store.raft.RaftConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.eclipse.microprofile.config.Config;

/**
 * Checks that the ports are free before the node joins the cluster. The HTTP server binds last, so
 * without this check a node could be elected leader and then exit immediately.
 */
final class FreePorts {
  private FreePorts() {}

  /**
   * Briefly binds the HTTP port.
   *
   * @throws CannotStartException if that fails
   */
  static void checkHttp(Config config) {
    String host = Exposure.host(config);
    checkAddress(host, "quarkus.http.host");
    int port = config.getOptionalValue("quarkus.http.port", Integer.class).orElse(8080);
    boolean plain =
        !config
            .getOptionalValue("quarkus.http.insecure-requests", String.class)
            .orElse("")
            .equals("disabled");
    if (plain && port > 0) {
      try {
        probeBind(host, port);
      } catch (IOException | IllegalArgumentException failure) {
        throw StartFailures.httpPortInUse(host, port, failure);
      }
    }
  }

  /**
   * Briefly binds the cluster port.
   *
   * @throws CannotStartException if that fails
   */
  static void checkRaft(RaftConfig raft) {
    if (!raft.hasClusterPort()) {
      return;
    }
    checkAddress(raft.bindAddress(), "muster.cluster.members or muster.cluster.bind-address");
    try {
      probeBind(raft.bindAddress(), raft.port());
    } catch (IOException | IllegalArgumentException failure) {
      throw StartFailures.raftPortInUse(raft.bindAddress() + ":" + raft.port(), failure, failure);
    }
  }

  /**
   * Checks that a name resolves, and that its address belongs to this host. After a power cut, both
   * may become true only after the node's first start.
   *
   * @throws CannotStartException with an exit code after which the service is restarted
   */
  static void checkAddress(String host, String settings) {
    try {
      probeBind(host, 0);
    } catch (IOException missing) {
      throw StartFailures.noAddress(host, settings, missing);
    }
  }

  private static void probeBind(String host, int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true); // Ignores the last run's sockets in TIME_WAIT.
      socket.bind(new InetSocketAddress(host, port));
    }
  }
}

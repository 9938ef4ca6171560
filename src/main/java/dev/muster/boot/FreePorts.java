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
    try {
      probeBind(raft.bindAddress(), raft.port());
    } catch (IOException | IllegalArgumentException failure) {
      throw StartFailures.raftPortInUse(raft.bindAddress() + ":" + raft.port(), failure, failure);
    }
  }

  private static void probeBind(String host, int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true); // Ignores the last run's sockets in TIME_WAIT.
      socket.bind(new InetSocketAddress(host, port));
    }
  }
}

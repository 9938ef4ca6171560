package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.ProbeResult;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.net.InetAddress;

/** Opens a connection and closes it without sending anything. */
final class TcpProbe {
  private TcpProbe() {}

  static void run(Attempt attempt, InetAddress judged) {
    NetClient client =
        attempt
            .vertx()
            .createNetClient(new NetClientOptions().setConnectTimeout(attempt.timeoutMillis()));
    attempt.closing(() -> client.close());
    client
        .connect(attempt.socketAddress(judged, attempt.target().address()))
        .onSuccess(socket -> attempt.finish(ProbeResult.passing("connected")))
        .onFailure(attempt::failed);
  }
}

package dev.muster.discovery.health.probe;

import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.net.InetAddress;

/** Opens a connection and closes it without sending anything. */
final class TcpProbe {
  private TcpProbe() {}

  static void run(RunningProbe probe, InetAddress allowedAddress) {
    NetClient client =
        probe
            .vertx()
            .createNetClient(new NetClientOptions().setConnectTimeout(probe.timeoutMillis()));
    probe.onFinish(() -> client.close());
    client
        .connect(probe.pin(allowedAddress).socketAddress())
        .onSuccess(socket -> probe.finish(ProbeResult.passing("connected")))
        .onFailure(probe::fail);
  }
}

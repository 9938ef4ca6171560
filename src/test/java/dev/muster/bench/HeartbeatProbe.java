package dev.muster.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client outside the fleet that sends frequent heartbeats. The fleet's own would also wait for
 * the one thread that simulates all of its processes.
 */
final class HeartbeatProbe implements AutoCloseable {
  private static final String INSTANCE = FleetServer.NAMESPACE + "/services/probe/instances/probe";

  private final AtomicLong slowestMillis = new AtomicLong();
  private final PeriodicTask heartbeats;

  HeartbeatProbe(FleetServer server) throws IOException {
    server
        .send("PUT", INSTANCE, "{\"address\":\"192.0.2.2\",\"port\":80,\"ttlSeconds\":600}")
        .expect(200, 201);
    heartbeats =
        new PeriodicTask(
            Duration.ofMillis(50),
            () -> {
              long startMillis = SimulatedProcess.nowMillis();
              server.send("PUT", INSTANCE + "/lease", "").expect(200, 204);
              slowestMillis.accumulateAndGet(SimulatedProcess.nowMillis() - startMillis, Math::max);
            });
  }

  /** Returns the longest time that a heartbeat has taken since the last call. */
  long takeSlowestMillis() {
    return slowestMillis.getAndSet(0);
  }

  void requireSuccess() throws Exception {
    heartbeats.requireSuccess();
  }

  @Override
  public void close() {
    heartbeats.close();
  }
}

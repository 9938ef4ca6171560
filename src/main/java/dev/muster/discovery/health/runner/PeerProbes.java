package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.InstanceKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks other nodes to run a probe, to confirm a failure. */
public interface PeerProbes {
  /**
   * Asks a node to probe. The future completes in bounded time and never exceptionally. If the node
   * does not respond, the probe counts as skipped.
   *
   * @param timeout the timeout of the probe on that node
   */
  CompletableFuture<ProbeResult> probeFrom(String node, ProbeRequest request, Duration timeout);

  /**
   * Identifies one check of one registration.
   *
   * @param target where the sender expects the probe to go
   */
  record ProbeRequest(InstanceKey key, long createdRevision, String check, Prober.Target target) {}
}

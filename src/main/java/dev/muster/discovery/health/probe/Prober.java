package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckSpec;
import java.util.concurrent.CompletableFuture;

/** Runs probes against instances. */
public interface Prober {
  /** Skips every probe, for a node on which active checks are disabled. */
  Prober NONE =
      (target, spec) ->
          CompletableFuture.completedFuture(new ProbeResult.Skipped("active checks are off"));

  /**
   * Starts a probe without blocking. The future completes on any thread, at most shortly after the
   * check's timeout, and never exceptionally.
   */
  CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec);

  /** The IP address or host name and the port to probe. */
  record Target(String address, int port) {}
}

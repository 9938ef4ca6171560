package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Runs probes against instances. */
public interface Prober {
  /** Skips every probe, for a node on which active checks are disabled. */
  Prober NONE =
      (target, spec) ->
          CompletableFuture.completedFuture(
              new ProbeResult.Skipped(AddressPolicy.SETTING + " allows no address"));

  /**
   * Starts a probe without blocking. The future completes on any thread, at most shortly after the
   * check's timeout, and never exceptionally. Cancelling it ends the probe.
   */
  CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec);

  /** The IP address or host name and the port to probe. */
  record Target(String address, int port) {
    public static Target of(Instance instance, CheckSpec check) {
      var named = instance.ports().stream().collect(Collectors.toMap(Port::name, Port::number));
      TargetPort port = check.settings().port();
      return new Target(port.hostOr(instance.address()), port.resolve(instance.port(), named));
    }
  }
}

package dev.muster.boot;

import dev.muster.access.Admittance;
import dev.muster.boot.observe.CheckMeters;
import dev.muster.discovery.Verdicts;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckListener;
import dev.muster.discovery.health.check.CheckRunner;
import dev.muster.discovery.health.check.PeerOpinions;
import dev.muster.discovery.health.probe.VertxProber;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Starts active health checks, if any addresses may be probed. */
class CheckProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  /** The components that run this node's probes. Both are null if checks are disabled. */
  record Checks(@Nullable VertxProber prober, @Nullable CheckRunner runner) {}

  @Produces
  @Singleton
  AddressPolicy policy(MusterConfig config, Config raw, Admittance admittance) {
    // The mapping cannot tell an empty value, which disables checks, from an absent one.
    boolean unset = raw.getConfigValue(AddressPolicy.SETTING).getRawValue() == null;
    boolean onlyLocalClients =
        admittance == Admittance.THIS_MACHINE
            && config.cluster().members().isEmpty()
            && config.access().trustedProxies().isEmpty();
    if (unset && onlyLocalClients) {
      return AddressPolicy.THIS_MACHINE; // These clients can reach the same addresses themselves.
    }
    try {
      return AddressPolicy.of(config.checks().allow().orElse(List.of()));
    } catch (IllegalArgumentException wrong) {
      throw StartFailures.wrongConfiguration(wrong);
    }
  }

  @Produces
  @Singleton
  Checks checks(
      ReplicatedStore store,
      Peers peers,
      AddressPolicy policy,
      Verdicts verdicts,
      CheckListener listener,
      MeterRegistry registry) {
    if (policy.isNone()) {
      return new Checks(null, null);
    }
    VertxProber prober = new VertxProber(policy);
    CheckRunner runner =
        new CheckRunner(
            store,
            prober,
            verdicts,
            new PeerOpinions(peers, store, prober),
            listener,
            System::currentTimeMillis,
            () -> ThreadLocalRandom.current().nextDouble());
    CheckMeters.gauges(registry, runner);
    return new Checks(prober, runner);
  }

  void start(@Observes StartupEvent event, Checks checks) {
    if (checks.runner != null) {
      LOG.info("Active health checks are enabled");
      checks.runner.start();
    }
  }

  void close(@Disposes Checks checks) {
    if (checks.runner != null) {
      checks.runner.close();
    }
    if (checks.prober != null) {
      checks.prober.close();
    }
  }
}

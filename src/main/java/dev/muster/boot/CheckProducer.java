package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.boot.observe.CheckMetrics;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.probe.VertxProber;
import dev.muster.discovery.health.runner.CheckListener;
import dev.muster.discovery.health.runner.CheckRunner;
import dev.muster.discovery.health.runner.ClusterPeerProbes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.Peers;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.ThreadLocalRandom;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Starts active health checks, if any addresses may be probed. */
class CheckProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  /** The components that run this node's probes. The runner is null if checks are disabled. */
  record ActiveChecks(Prober prober, @Nullable CheckRunner runner) {}

  @Produces
  @Singleton
  AddressPolicy policy(MusterConfig config, Config raw, AuthenticationMode authenticationMode) {
    return new AddressPolicy(
        OutboundProducer.allowList(
            AddressPolicy.SETTING, config.checks().allow(), config, raw, authenticationMode));
  }

  @Produces
  @Singleton
  Prober prober(AddressPolicy policy) {
    return policy.isDisabled() ? Prober.NONE : new VertxProber(policy);
  }

  @Produces
  @Singleton
  ActiveChecks checks(
      ReplicatedStore store,
      Peers peers,
      AddressPolicy policy,
      Prober prober,
      InstanceStatusWriter statusWriter,
      CheckListener listener,
      MeterRegistry registry) {
    if (policy.isDisabled()) {
      return new ActiveChecks(prober, null);
    }
    CheckRunner runner =
        new CheckRunner(
            store,
            prober,
            statusWriter,
            new ClusterPeerProbes(peers, store, prober),
            listener,
            store.clock()::millis,
            () -> ThreadLocalRandom.current().nextDouble());
    CheckMetrics.registerGauges(registry, runner);
    return new ActiveChecks(prober, runner);
  }

  void start(@Observes StartupEvent event, ActiveChecks checks) {
    if (checks.runner != null) {
      LOG.info("Active health checks are enabled");
      checks.runner.start();
    }
  }

  void close(@Disposes ActiveChecks checks) {
    if (checks.runner != null) {
      checks.runner.close();
    }
    if (checks.prober instanceof VertxProber vertxProber) {
      vertxProber.close();
    }
  }
}

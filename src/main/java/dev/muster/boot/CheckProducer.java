package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.boot.observe.CheckMetrics;
import dev.muster.config.secret.Credentials;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckCredentials;
import dev.muster.discovery.health.probe.DecryptingProber;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.probe.VertxProber;
import dev.muster.discovery.health.runner.CheckListener;
import dev.muster.discovery.health.runner.CheckRunner;
import dev.muster.discovery.health.runner.ClusterPeerProbes;
import dev.muster.store.memory.SocketBudget;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.Peers;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.ThreadLocalRandom;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * Starts active health checks. A node that may probe no address is assigned its share of them too,
 * and has its peers probe them.
 */
class CheckProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  /** The components that run this node's probes. */
  record ActiveChecks(Prober prober, CheckRunner runner) {}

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
      Prober prober,
      Credentials credentials,
      InstanceStatusWriter statusWriter,
      CheckListener listener,
      MeterRegistry registry) {
    var peerProbes = new ClusterPeerProbes(peers);
    CheckRunner runner =
        new CheckRunner(
            store,
            new DecryptingProber(
                prober,
                new CheckCredentials(credentials),
                store::local,
                Infrastructure.getDefaultWorkerPool()),
            statusWriter,
            peerProbes,
            listener,
            SocketBudget.INSTANCE,
            store.clock()::millis,
            () -> ThreadLocalRandom.current().nextDouble());
    peerProbes.serve(runner::probeForPeer);
    CheckMetrics.registerGauges(registry, runner);
    return new ActiveChecks(prober, runner);
  }

  void start(@Observes StartupEvent event, ActiveChecks checks, AddressPolicy policy) {
    if (!policy.isDisabled()) {
      LOG.info("Active health checks are enabled");
    }
    checks.runner.start();
  }

  void close(@Disposes ActiveChecks checks) {
    checks.runner.close();
    if (checks.prober instanceof VertxProber vertxProber) {
      vertxProber.close();
    }
  }
}

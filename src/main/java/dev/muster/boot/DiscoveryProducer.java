package dev.muster.boot;

import dev.muster.discovery.Discovery;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Draining;
import dev.muster.discovery.Hosts;
import dev.muster.discovery.InstanceLimits;
import dev.muster.discovery.LeaseReports;
import dev.muster.discovery.Protections;
import dev.muster.discovery.Services;
import dev.muster.discovery.Verdicts;
import dev.muster.discovery.Zones;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import dev.muster.store.tree.RawTree;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Creates the service discovery components and the raw tree access. */
class DiscoveryProducer {
  @Produces
  @Singleton
  Discovery discovery(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      InstanceLimits limits) {
    return new Discovery(store, sessions, heartbeats, policy, limits, System::currentTimeMillis);
  }

  @Produces
  @Singleton
  @Startup
  InstanceLimits instanceLimits(InstancesConfig limits) {
    return new InstanceLimits(
        setting("name-length", limits.nameLength(), DiscoveryLimits.NAME_LENGTH_MAX),
        setting(
            "metadata-entries", limits.metadataEntries(), DiscoveryLimits.INSTANCE_METADATA_MAX),
        setting(
            "metadata-bytes", limits.metadataBytes(), DiscoveryLimits.INSTANCE_METADATA_BYTES_MAX));
  }

  private static int setting(String name, int value, int max) {
    if (value < 1 || value > max) {
      throw new ConfigurationException(
          "muster.instances." + name + " must be from 1 to " + max + ".");
    }
    return value;
  }

  @Produces
  @Singleton
  Services services(ReplicatedStore store) {
    return new Services(store);
  }

  @Produces
  @Singleton
  Verdicts verdicts(ReplicatedStore store) {
    return new Verdicts(store, System::currentTimeMillis);
  }

  @Produces
  @Singleton
  Draining draining(ReplicatedStore store, Verdicts verdicts) {
    return new Draining(store, verdicts, System::currentTimeMillis);
  }

  @Produces
  @Singleton
  Hosts hosts(ReplicatedStore store, Verdicts verdicts) {
    return new Hosts(store, verdicts, Infrastructure.getDefaultWorkerPool());
  }

  @Produces
  @Singleton
  LeaseReports leaseReports(ReplicatedStore store, Verdicts verdicts) {
    return new LeaseReports(store, verdicts, System::currentTimeMillis);
  }

  @Produces
  @Singleton
  Protections protections(ReplicatedStore store) {
    return new Protections(store);
  }

  @Produces
  @Singleton
  Zones zones() {
    return new Zones();
  }

  @Produces
  @Singleton
  RawTree rawTree(ReplicatedStore store) {
    return new RawTree(store);
  }
}

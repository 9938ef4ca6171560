package dev.muster.boot;

import dev.muster.config.secret.Credentials;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.protection.ProtectionControl;
import dev.muster.discovery.protection.Zones;
import dev.muster.discovery.registration.CheckEncryption;
import dev.muster.discovery.registration.DisplacedProcesses;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.InstanceUpdates;
import dev.muster.discovery.registration.Leases;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.session.Sessions;
import dev.muster.store.tree.RawTree;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Creates the service discovery components and {@link RawTree}. */
class DiscoveryProducer {
  @Produces
  @Singleton
  InstanceRegistry instanceRegistry(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      InstanceLimits limits,
      CheckEncryption encryption) {
    return new InstanceRegistry(
        store, sessions, heartbeats, policy, limits, encryption, store.clock()::millis);
  }

  @Produces
  @Singleton
  CheckEncryption checkEncryption(Credentials credentials) {
    return new CheckEncryption(
        credentials, task -> Infrastructure.getDefaultWorkerPool().execute(task));
  }

  /** Starts with the node, because it receives what the other nodes have heard. */
  @Produces
  @Singleton
  @Startup
  DisplacedProcesses displacedProcesses(ReplicatedStore store, Peers peers) {
    return new DisplacedProcesses(store, peers);
  }

  @Produces
  @Singleton
  Leases leases(
      ReplicatedStore store,
      InstanceRegistry registry,
      HealthReports reports,
      Sessions sessions,
      DisplacedProcesses displaced) {
    return new Leases(store, registry, reports, sessions, displaced);
  }

  @Produces
  @Singleton
  @Startup
  InstanceLimits instanceLimits(InstancesConfig limits) {
    return new InstanceLimits(
        checkLimit("name-length", limits.nameLength(), DiscoveryLimits.NAME_LENGTH_MAX),
        checkLimit(
            "metadata-entries", limits.metadataEntries(), DiscoveryLimits.INSTANCE_METADATA_MAX),
        checkLimit(
            "metadata-bytes", limits.metadataBytes(), DiscoveryLimits.INSTANCE_METADATA_BYTES_MAX));
  }

  private static int checkLimit(String name, int value, int max) {
    if (value < 1 || value > max) {
      throw new ConfigurationException(
          "muster.instances." + name + " must be from 1 to " + max + ".");
    }
    return value;
  }

  @Produces
  @Singleton
  ServiceSettingsStore serviceSettings(ReplicatedStore store) {
    return new ServiceSettingsStore(store);
  }

  @Produces
  @Singleton
  InstanceStatusWriter statusWriter(ReplicatedStore store) {
    return new InstanceStatusWriter(store, store.clock()::millis);
  }

  @Produces
  @Singleton
  InstanceDrains drains(ReplicatedStore store, InstanceStatusWriter statusWriter) {
    return new InstanceDrains(store, statusWriter, store.clock()::millis);
  }

  @Produces
  @Singleton
  InstanceUpdates instanceUpdates(
      ReplicatedStore store, InstanceRegistry registry, InstanceDrains drains) {
    return new InstanceUpdates(store, registry, drains);
  }

  @Produces
  @Singleton
  HostMaintenance hostMaintenance(ReplicatedStore store, InstanceStatusWriter statusWriter) {
    return new HostMaintenance(store, statusWriter, Infrastructure.getDefaultWorkerPool());
  }

  @Produces
  @Singleton
  HealthReports healthReports(ReplicatedStore store, InstanceStatusWriter statusWriter) {
    return new HealthReports(store, statusWriter, store.clock()::millis);
  }

  @Produces
  @Singleton
  ProtectionControl protectionControl(ReplicatedStore store) {
    return new ProtectionControl(store);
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

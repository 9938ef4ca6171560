package dev.muster.boot;

import dev.muster.concurrent.Blocking;
import dev.muster.config.secret.KeyRing;
import dev.muster.config.secret.MasterKeyCheck;
import dev.muster.service.cluster.Digests;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.ClusterNodes;
import dev.muster.store.replicated.peer.NodeReport;
import dev.muster.store.replicated.peer.Peers;
import io.quarkus.runtime.Startup;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.management.ManagementFactory;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the component that collects the status of all nodes. */
class ClusterNodesProducer {
  /** Starts eagerly, because other nodes may query this one before it has any clients. */
  @Produces
  @Singleton
  @Startup
  ClusterNodes nodes(
      ReplicatedStore store,
      Peers peers,
      Digests digests,
      KeyRing masterKeys,
      ProductionCheck production,
      @ConfigProperty(name = "quarkus.application.version") String version) {
    var keyCheck = new MasterKeyCheck(masterKeys, Infrastructure.getDefaultWorkerPool());
    ClusterNodes nodes =
        new ClusterNodes(
            store,
            peers,
            new ClusterNodes.ProcessInfo(
                version, ManagementFactory.getRuntimeMXBean().getStartTime()),
            () ->
                Blocking.start(digests::newest)
                    .thenApply(
                        digest -> new NodeReport.Digest(digest.state().applied(), digest.sha256())),
            () -> keyCheck.findUnusableKeys(store.local()),
            () -> production.run().with(keyCheck.findUses(store.local())),
            Infrastructure.getDefaultWorkerPool());
    nodes.listen();
    return nodes;
  }
}

package dev.muster.boot;

import dev.muster.config.secret.MasterKeyCheck;
import dev.muster.config.secret.MasterKeys;
import dev.muster.ledger.ClusterNodes;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.NodeFigures;
import dev.muster.ledger.Peers;
import dev.muster.service.cluster.Digests;
import io.quarkus.runtime.Startup;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.management.ManagementFactory;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Makes what tells how all nodes do. */
class ClusterNodesProducer {
  /** At once: other nodes may ask before the first client of this one. */
  @Produces
  @Singleton
  @Startup
  ClusterNodes nodes(
      Ledger ledger,
      Peers peers,
      Digests digests,
      MasterKeys masterKeys,
      @ConfigProperty(name = "quarkus.application.version") String version) {
    var keyCheck = new MasterKeyCheck(masterKeys, Infrastructure.getDefaultWorkerPool());
    ClusterNodes nodes =
        new ClusterNodes(
            ledger,
            peers,
            new ClusterNodes.Program(version, ManagementFactory.getRuntimeMXBean().getStartTime()),
            () ->
                digests
                    .newest()
                    .thenApply(
                        digest ->
                            new NodeFigures.Digest(digest.state().applied(), digest.sha256())),
            () -> keyCheck.missing(ledger.local()),
            Infrastructure.getDefaultWorkerPool());
    nodes.listen();
    return nodes;
  }
}

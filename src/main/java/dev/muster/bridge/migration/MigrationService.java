package dev.muster.bridge.migration;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.discovery.ServiceSet.ServiceFilter;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Path;
import dev.muster.subscription.ClusterSubscriptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/** Reports the progress of a namespace's migration. */
@Singleton
public class MigrationService {
  private final BlockingQueries queries;
  private final ClusterSubscriptions cluster;

  MigrationService(BlockingQueries queries, ClusterSubscriptions cluster) {
    this.queries = queries;
    this.cluster = cluster;
  }

  /**
   * Asks all nodes for their consumers, and combines them with the namespace's instances. A node
   * that does not respond is named in the report. Fails if the namespace does not exist.
   */
  public Uni<Versioned<Migration>> report(
      Call call, String namespace, ServiceFilter filter, Cursor cursor, ReadOptions options) {
    Path services = InstanceKey.namespacePath(namespace);
    return call.perform(Action.READ, Addresses.services(namespace))
        .run(() ->
            Workers.resumeOnEventLoop(Uni.createFrom().completionStage(cluster.consumers(services)))
                .flatMap(consumers ->
                    queries.readOnWorker(
                        call,
                        options,
                        state -> {
                          NamespaceChecks.requireExists(state, namespace);
                          return new MigrationScan(state.tree().find(services), consumers)
                              .page(filter.search(), cursor);
                        }))
                .map(report -> report.largeIf(true)));
  }
}

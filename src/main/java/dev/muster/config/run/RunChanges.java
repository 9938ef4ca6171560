package dev.muster.config.run;

import dev.muster.config.application.process.Processes;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.history.Releases;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells which applications' runs may differ between two states, without deriving any run. The
 * expiry of a delivery record does not count.
 */
public final class RunChanges {
  private final Restarts restarts;
  private final long sinceRevision;
  private final Processes before;
  private final Processes now;

  /** The applications of the processes that have a changed item or a new delivery record. */
  private final Set<String> concerned = new HashSet<>();

  /** Compares a state and its processes with the processes of an earlier revision. */
  public RunChanges(
      State state, String namespace, Processes now, long sinceRevision, Processes before) {
    this.restarts = new Restarts(state, namespace);
    this.sinceRevision = sinceRevision;
    this.before = before;
    this.now = now;
    Set<String> items = new HashSet<>();
    Set<String> clients = new HashSet<>();
    state
        .tree()
        .children(Deliveries.of(namespace))
        .forEach(
            (segment, records) -> {
              String item = Segments.decode(segment);
              // The end of a rollout deletes its node, but touches the item's history.
              if (Stream.of(Releases.path(namespace, item), Rollouts.path(namespace, item))
                  .anyMatch(path -> state.tree().find(path) != null && isNew(path))) {
                items.add(item);
              }
              if (records.stat().subtreeRevision() > sinceRevision) {
                Deliveries.clientsAfter(state, namespace, item, sinceRevision)
                    .forEach(clients::add);
              }
            });
    Stream.concat(
            now.concernedBy(items, Set.of()).stream(),
            clients.stream().flatMap(client -> now.ofClient(client).stream()))
        .flatMap(process -> Stream.ofNullable(process.application()))
        .forEach(concerned::add);
  }

  private boolean isNew(Path path) {
    return restarts.state().tree().subtreeRevision(path) > sinceRevision;
  }

  public boolean concern(String application) {
    return concerned.contains(application)
        || isNew(restarts.consentsPath(application))
        || isNew(restarts.recordsPath(application))
        || !now.hasSame(application, before);
  }
}

package dev.muster.service.discovery;

import dev.muster.access.permission.Address;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.HostMaintenance.MaintenanceChanged;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts hosts into maintenance, which takes all instances at their address out of traffic. */
@Singleton
public class HostService {
  private static final Address HOSTS = Address.of("hosts");

  private final HostMaintenance hosts;
  private final BlockingQueries queries;

  HostService(HostMaintenance hosts, BlockingQueries queries) {
    this.hosts = hosts;
    this.queries = queries;
  }

  public record Host(String address, String reason, String since) {}

  public record HostPage(List<Host> hosts, @Nullable String next) {}

  public Uni<Versioned<HostPage>> list(Call call, Cursor cursor, ReadOptions options) {
    StateQuery<HostPage> query =
        state -> {
          var nodes = state.tree().children(HostMaintenance.ALL);
          return Observation.of(
              state.tree().subtreeRevision(HostMaintenance.ALL),
              () -> cursor.page(nodes, HostService::host, HostPage::new));
        };
    return call.perform(Action.READ, HOSTS)
        .run(() -> queries.poll(call, options, WatchPoint.subtree(HostMaintenance.ALL), query));
  }

  public Uni<Versioned<MaintenanceChanged>> beginMaintenance(
      Call call, String address, String reason) {
    return call.perform(Action.MAINTENANCE_PUT, HOSTS)
        .submit(() -> hosts.by(call.actor()).begin(address, reason), HostService::changed);
  }

  public Uni<Versioned<MaintenanceChanged>> endMaintenance(Call call, String address) {
    return call.perform(Action.MAINTENANCE_DELETE, HOSTS)
        .submit(() -> hosts.by(call.actor()).end(address), HostService::changed);
  }

  private static Host host(String address, Node node) {
    return new Host(
        address, node.data().utf8(), Instant.ofEpochMilli(node.stat().createdMillis()).toString());
  }

  private static Versioned<MaintenanceChanged> changed(MaintenanceChanged done) {
    return Versioned.at(done.revision(), done);
  }
}

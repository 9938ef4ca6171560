package dev.muster.service.discovery;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.computeOnWorker;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.HostMaintenance.Impact;
import dev.muster.discovery.registration.HostMaintenance.Updated;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts hosts into maintenance, which takes all instances at their address out of traffic. */
@Singleton
public class HostService {
  private static final Address HOSTS = Address.of("hosts");
  private static final int NAMED_SERVICES_MAX = 20;

  private final HostMaintenance hosts;
  private final BlockingQueries queries;
  private final ReplicatedStore store;

  HostService(HostMaintenance hosts, BlockingQueries queries, ReplicatedStore store) {
    this.store = store;
    this.hosts = hosts;
    this.queries = queries;
  }

  public record Host(String address, String reason, String since) {}

  public record HostPage(List<Host> hosts, @Nullable String next) {}

  public record MaintenancePreview(
      String address, int instances, @Nullable List<String> warnings) {}

  public record MaintenanceChanged(
      String address, int instances, long revision, @Nullable List<String> warnings) {}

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

  /** Says what a maintenance would take out of traffic, and changes nothing. */
  public Uni<Versioned<MaintenancePreview>> previewMaintenance(
      Call call, String address, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, HOSTS)
        .run(() -> queries.readOnWorker(call, options, state -> preview(call, state, address)));
  }

  /**
   * Begins a maintenance. Fails if its preview has a warning beyond the expected ones, if given.
   */
  public Uni<Versioned<MaintenanceChanged>> beginMaintenance(
      Call call, String address, String reason, @Nullable List<String> expectedWarnings) {
    return call.perform(Action.MAINTENANCE_PUT, HOSTS)
        .runBlocking(() -> {
          if (expectedWarnings != null) {
            requireExpected(call, address, expectedWarnings);
          }
          Updated done = hosts.by(call.actor()).begin(address, reason);
          var preview = computeOnWorker(() -> preview(call, store.local(), done.address()));
          return changed(done, preview.warnings());
        });
  }

  public Uni<Versioned<MaintenanceChanged>> endMaintenance(Call call, String address) {
    return call.perform(Action.MAINTENANCE_DELETE, HOSTS)
        .runBlocking(() -> changed(hosts.by(call.actor()).end(address), null));
  }

  private void requireExpected(Call call, String address, List<String> expected) {
    State state = await(store.linearizable());
    List<String> warnings = computeOnWorker(() -> preview(call, state, address)).warnings();
    if (warnings != null && !expected.containsAll(warnings)) {
      throw new MusterException(
          ErrorCode.REVISION_CONFLICT,
          "The maintenance has not begun, because its effect has changed. "
              + String.join(" ", warnings));
    }
  }

  private static Host host(String address, Node node) {
    return new Host(
        address, node.data().utf8(), Instant.ofEpochMilli(node.stat().createdMillis()).toString());
  }

  private static Versioned<MaintenanceChanged> changed(
      Updated done, @Nullable List<String> warnings) {
    return Versioned.at(
        done.revision(),
        new MaintenanceChanged(done.address(), done.instances(), done.revision(), warnings));
  }

  private static MaintenancePreview preview(Call call, State state, String address) {
    Impact impact = HostMaintenance.impact(state, address);
    List<String> readable = new ArrayList<>();
    for (Path service : impact.stoppedServices()) {
      String namespace = service.parent().name();
      if (call.isAllowed(Verb.READ, Addresses.service(namespace, service.name()))) {
        readable.add(namespace + "/" + service.name());
      }
    }
    List<String> warnings = new ArrayList<>();
    readable.stream()
        .limit(NAMED_SERVICES_MAX)
        .forEach(name -> warnings.add(name + " loses every serving instance."));
    if (readable.size() > NAMED_SERVICES_MAX) {
      warnings.add("In all, %d services lose every serving instance.".formatted(readable.size()));
    }
    if (readable.size() < impact.stoppedServices().size()) {
      warnings.add("At least one service that you may not read loses every serving instance.");
    }
    return new MaintenancePreview(
        impact.address(), impact.instances(), warnings.isEmpty() ? null : warnings);
  }
}

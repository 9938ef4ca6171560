package dev.muster.service.namespace;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.access.permission.Address;
import dev.muster.access.role.Roles;
import dev.muster.config.WriteResult;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.config.WriteResults;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists, configures and deletes namespaces. */
@Singleton
public class NamespaceService {
  private final Namespaces namespaces;
  private final BlockingQueries queries;
  private final NamespaceBridges bridges;

  NamespaceService(Namespaces namespaces, BlockingQueries queries, NamespaceBridges bridges) {
    this.bridges = bridges;
    this.namespaces = namespaces;
    this.queries = queries;
  }

  public record NamespacePage(
      List<Namespace> namespaces,
      @Nullable String next,
      long revision,
      @Nullable Boolean filtered) {}

  public record NamespaceWritten(String name, long revision, String result) {}

  /** Lists the namespaces that the caller can access. With usage counts, it never waits. */
  public Uni<Versioned<NamespacePage>> list(
      Call call, Cursor cursor, boolean usage, ReadOptions options) {
    StateQuery<NamespacePage> query =
        state -> {
          Node roles = state.tree().find(Roles.PATH);
          long version =
              Math.max(
                  state.tree().subtreeRevision(NamespaceNodes.ALL),
                  roles == null ? 0 : roles.stat().subtreeRevision());
          return Observation.of(version, () -> page(call, state, cursor, usage));
        };
    return call.perform(Action.BROWSE, Address.ALL)
        .run(() ->
            usage
                ? queries.readOnWorker(call, options, state -> page(call, state, cursor, true))
                : queries.poll(call, options, WatchPoint.subtree(NamespaceNodes.ALL), query));
  }

  /** Returns a namespace. With usage counts, it returns at once instead of long-polling. */
  public Uni<Versioned<Namespace>> get(Call call, String name, boolean usage, ReadOptions options) {
    WatchPoint point = WatchPoint.node(NamespaceNodes.path(NamespaceChecks.requireName(name)));
    StateQuery<Namespace> query =
        state -> {
          Node node = NamespaceNodes.find(state, name);
          return node == null
              ? Observation.absent(() -> NamespaceChecks.unknown(name))
              : Observation.of(
                  node.stat().modifiedRevision(), () -> Namespace.of(node, name, null));
        };
    return call.perform(Action.BROWSE, address(name))
        .run(() ->
            usage
                ? queries.readOnWorker(call, options, state -> withUsage(call, state, name))
                : queries.poll(call, options, point, query));
  }

  public Uni<Versioned<NamespaceWritten>> put(
      Call call, String name, Namespaces.NamespaceUpdate settings, Precondition precondition) {
    return call.perform(Action.NAMESPACE_PUT, address(name))
        .submit(
            () -> {
              call.recordAuditDetails(
                  Action.NAMESPACE_PUT, "namespaces/" + name, auditDetails(settings));
              return namespaces.put(name, settings, precondition, call.publication());
            },
            result -> {
              WriteResult.Written written = WriteResults.written(result);
              return WriteResults.versioned(
                  written,
                  new NamespaceWritten(
                      name, written.stat().modifiedRevision(), WriteResults.effectName(written)));
            });
  }

  /**
   * Deletes a namespace, which must be empty unless {@code force} is set. Fails if it has another
   * number of items or services than a given one.
   */
  public Uni<Versioned<Deleted>> delete(
      Call call,
      String name,
      boolean force,
      Precondition precondition,
      @Nullable Integer items,
      @Nullable Integer services) {
    return call.perform(Action.NAMESPACE_DELETE, address(name))
        .runBlocking(() -> {
          if (items != null || services != null) {
            NamespaceUsage.of(call, await(call.store().linearizable()), name)
                .require(items, services);
          }
          var writer = new Namespaces(call.store());
          WriteResult result = await(writer.delete(name, force, precondition));
          // The bridges are deleted only once nothing else prevents the deletion.
          if (force
              && result instanceof WriteResult.Rejected rejected
              && rejected.code() == ErrorCode.NAMESPACE_HAS_BRIDGES) {
            bridges.deleteAll(name);
            result = await(writer.delete(name, force, precondition));
          }
          return WriteResults.deleted(result, name);
        });
  }

  private static Address address(String name) {
    return Addresses.namespace(NamespaceChecks.requireName(name));
  }

  private static Namespace withUsage(Call call, State state, String name) {
    Node node = NamespaceNodes.find(state, name);
    if (node == null) {
      throw NamespaceChecks.unknown(name);
    }
    return Namespace.of(node, name, NamespaceUsage.of(call, state, name));
  }

  private static NamespacePage page(Call call, State state, Cursor cursor, boolean usage) {
    Visibility visibility = call.visibility(null, Addresses.NAMESPACES);
    var page =
        Namespaces.page(
            state,
            cursor.after(),
            cursor.limit(),
            name -> visibility.leadsTo(Addresses.namespace(name)));
    List<Namespace> found =
        page.entries().stream()
            .map(entry ->
                Namespace.of(
                    entry.getValue(),
                    entry.getKey(),
                    usage ? NamespaceUsage.of(call, state, entry.getKey()) : null))
            .toList();
    return new NamespacePage(
        found,
        page.next(last -> cursor.next(last.getKey())),
        state.tree().subtreeRevision(NamespaceNodes.ALL),
        visibility.flag());
  }

  /** Returns the audit details, which must show who turned off a safeguard such as reviews. */
  private static Map<String, String> auditDetails(Namespaces.NamespaceUpdate settings) {
    var reviewPolicy = settings.rule();
    Map<String, String> facts = new TreeMap<>();
    if (settings.appNamedLayers() != null) {
      facts.put("appNamedLayers", settings.appNamedLayers().toString());
    }
    if (settings.rollout() != null) {
      PlannedRollout rollout = PlannedRollout.of(settings.rollout());
      facts.put(
          "rollout", rollout.steps() + (rollout.bake() == null ? "" : " bake=" + rollout.bake()));
    }
    if (reviewPolicy.requiresCanary() != null) {
      facts.put("requireCanary", reviewPolicy.requiresCanary().toString());
    }
    if (reviewPolicy.approvals() != null) {
      facts.put("approvals", reviewPolicy.approvals().toString());
    }
    if (reviewPolicy.freezes() != null) {
      facts.put(
          "freezes",
          reviewPolicy.freezes().stream()
              .map(Namespace.Freeze::of)
              .map(freeze -> freeze.from() + "/" + freeze.until())
              .collect(Collectors.joining(" ")));
    }
    return facts;
  }
}

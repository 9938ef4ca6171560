package dev.muster.service.timeline;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.computeOnWorker;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.Point;
import dev.muster.config.history.Retention;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.namespace.Namespaces.NamespaceUpdate;
import dev.muster.config.review.ChangeRule;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.error.SuggestedCommand;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Permission;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.DownWarning;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Undoes an operator's action in a timeline. A change of items has a plan and a check, so a
 * rollback undoes that instead.
 */
@Singleton
public class UndoService {
  private final ReplicatedStore store;
  private final InstanceDrains drains;
  private final HostMaintenance hosts;
  private final Namespaces namespaces;

  UndoService(
      ReplicatedStore store, InstanceDrains drains, HostMaintenance hosts, Namespaces namespaces) {
    this.store = store;
    this.drains = drains;
    this.hosts = hosts;
    this.namespaces = namespaces;
  }

  public record EntryUndone(long undone, long revision, @Nullable List<String> warnings) {}

  /**
   * Takes back the entry of a revision. Fails with {@code revision-conflict} unless things are
   * still as the entry has left them, so a repeated undo never takes back somebody's later action.
   */
  public Uni<Versioned<EntryUndone>> undo(Call call, String namespace, long revision) {
    Address address = Addresses.namespace(NamespaceChecks.requireName(namespace));
    return call.perform(Action.TIMELINE_UNDO)
        .requiringWithin(Verb.READ, address)
        .runBlocking(() -> {
          State state = await(store.linearizable());
          NamespaceChecks.requireExists(state, namespace);
          TimelineEntry entry = computeOnWorker(() -> find(call, state, namespace, revision));
          Undo undo = entry.undo();
          if (undo == null) {
            throw new MusterException(
                ErrorCode.REVISION_CONFLICT,
                "Revision %d cannot be undone: it has been undone or changed since, or it has no undo. %s shows what came later."
                    .formatted(
                        revision, SuggestedCommand.in(namespace, "changes --since " + revision)));
          }
          Permission needed = undo.permission(namespace);
          call.require(needed.verb(), needed.resource());
          call.recordAuditDetails(
              Action.TIMELINE_UNDO,
              String.join("/", needed.resource().segments()),
              Map.of("undone", Long.toString(revision), "entry", entry.summary()));
          write(call, namespace, undo);
          State after = store.local();
          List<String> warnings =
              entry.service() == null || entry.kind() == EntryKind.SETTINGS
                  ? null
                  : DownWarning.of(after, InstanceKey.servicePath(namespace, entry.service()));
          return Versioned.at(
              after.revision(), new EntryUndone(revision, after.revision(), warnings));
        });
  }

  private static TimelineEntry find(Call call, State state, String namespace, long revision) {
    return Timeline.ofNamespace(state, namespace)
        .visibleTo(
            call.visibility(Addresses.configs(namespace)),
            call.visibility(Addresses.services(namespace)))
        .between(Point.ofRevision(revision - 1), Point.ofRevision(revision))
        .page(Timeline.Position.START, 1)
        .entries()
        .stream()
        .filter(entry -> entry.change() == null)
        .findFirst()
        .orElseThrow(() ->
            new MusterException(
                ErrorCode.UNKNOWN_ENTRY,
                "The timeline that you may read has no operator's action with revision %d. To undo a change of items, roll it back."
                    .formatted(revision)));
  }

  private void write(Call call, String namespace, Undo undo) {
    switch (undo) {
      case Undo.RestoreSettings(String service, ServiceSettings settings, long revision) -> {
        var writer = new ServiceSettingsStore(Actor.attributing(store, call.actor()));
        if (settings == null) {
          await(writer.reset(namespace, service, revision));
        } else {
          await(writer.update(namespace, service, revision, current -> settings));
        }
      }
      case Undo.CancelDrains(String service, Map<String, Long> instances) -> {
        Requester requester = Requester.ANYONE.by(call.actor());
        instances.forEach((id, revision) ->
            await(
                drains.end(
                    new InstanceKey(namespace, service, id), requester.expecting(revision))));
      }
      case Undo.EndMaintenance(Map<String, Long> revisions) ->
          revisions.forEach(hosts.by(call.actor())::end);
      case Undo.RestoreRules(ChangeRule rule, long revision) -> {
        var update =
            new NamespaceUpdate(
                null,
                Retention.Update.NONE,
                null,
                NamespaceQuota.Update.NONE,
                rule.asUpdate(),
                null);
        var unchanged = new Precondition.Modified(revision);
        await(namespaces.put(namespace, update, unchanged, call.publication())).orThrow();
      }
      case Undo.RollBackChange _, Undo.AbortRollout _ ->
          throw new IllegalArgumentException("a change of items is rolled back");
    }
  }
}

package dev.muster.config.namespace;

import static dev.muster.config.NamespaceAttributes.withAppNamedLayers;
import static dev.muster.store.namespace.NamespaceNodes.ALL;
import static dev.muster.store.namespace.NamespaceNodes.INSTANCES_MAX;
import static dev.muster.store.namespace.NamespaceNodes.bridges;
import static dev.muster.store.namespace.NamespaceNodes.configs;
import static dev.muster.store.namespace.NamespaceNodes.coordination;
import static dev.muster.store.namespace.NamespaceNodes.path;
import static dev.muster.store.namespace.NamespaceNodes.services;
import static dev.muster.store.namespace.NamespaceNodes.source;
import static dev.muster.store.namespace.NamespaceNodes.webhooks;

import dev.muster.config.ListPage;
import dev.muster.config.NamespaceAttributes;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.request.RequiredCanary;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Filling;
import dev.muster.config.history.LostHistories;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.MetricServer;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.DataKeys;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** Creates, configures, lists and deletes namespaces. */
@Singleton
public class Namespaces {
  public static final int DESCRIPTION_BYTES_MAX = 1_024;

  /** The highest instance quota that a namespace can be given. */
  public static final long INSTANCE_QUOTA_MAX = 2_000_000;

  private static final String DESCRIPTION = "description";

  private final ReplicatedStore store;

  public Namespaces(ReplicatedStore store) {
    this.store = store;
  }

  /** Returns the last revision that created or deleted a namespace, or 0 if none ever existed. */
  public static long listRevision(State state) {
    Node all = state.tree().find(ALL);
    return all == null ? 0 : all.stat().childrenRevision();
  }

  public static String description(Node namespace) {
    return namespace.attributes().getOrDefault(DESCRIPTION, "");
  }

  /** Returns the matching namespaces after a name, which is {@code ""} for the first page. */
  public static ListPage<Map.Entry<String, Node>> page(
      State state, String afterName, int limit, Predicate<String> filter) {
    return ListPage.of(
        ListPage.childrenAfter(state.tree().find(ALL), afterName)
            .filter(entry -> filter.test(entry.getKey())),
        limit);
  }

  /**
   * The settings to change. A null field keeps its value, or has the default in a new namespace.
   *
   * @param instancesMax the maximum number of instances across all of the namespace's services
   * @param rollout the {@link DefaultRollout}; {@link RolloutPlan#NONE} removes it
   */
  public record NamespaceUpdate(
      @Nullable String description,
      Retention.Update history,
      @Nullable Long instancesMax,
      NamespaceQuota.Update quota,
      ChangeRule.Update rule,
      @Nullable Boolean appNamedLayers,
      @Nullable RolloutPlan rollout) {
    public NamespaceUpdate(
        @Nullable String description,
        Retention.Update history,
        @Nullable Long instancesMax,
        NamespaceQuota.Update quota,
        ChangeRule.Update rule,
        @Nullable Boolean appNamedLayers) {
      this(description, history, instancesMax, quota, rule, appNamedLayers, null);
    }

    public NamespaceUpdate(
        @Nullable String description,
        Retention.Update history,
        @Nullable Long instancesMax,
        NamespaceQuota.Update quota) {
      this(description, history, instancesMax, quota, ChangeRule.Update.NONE, null);
    }

    public NamespaceUpdate {
      Limits.requireAtMost(
          "namespace.description",
          description == null ? 0 : Bytes.utf8(description).length(),
          DESCRIPTION_BYTES_MAX,
          "bytes");
      if (instancesMax != null) {
        Limits.requireBetween(
            "namespace.instances", instancesMax, 0, INSTANCE_QUOTA_MAX, "instances");
      }
    }

    /** Returns an update of only the description, or of nothing if that is null. */
    public static NamespaceUpdate ofDescription(@Nullable String description) {
      return new NamespaceUpdate(
          description, Retention.Update.NONE, null, NamespaceQuota.Update.NONE);
    }

    /** Returns a namespace's attributes after this update. */
    public PSortedMap<String, String> applyTo(PSortedMap<String, String> before) {
      String text = description == null ? before.getOrDefault(DESCRIPTION, "") : description;
      PSortedMap<String, String> withDescription =
          text.isEmpty() ? TreePMap.empty() : TreePMap.singleton(DESCRIPTION, text);
      var withInstancesMax =
          NamespaceAttributes.withSetting(withDescription, INSTANCES_MAX, instancesMax, before);
      var withRollout = DefaultRollout.addTo(withInstancesMax, rollout, before);
      return withAppNamedLayers(
          rule.addTo(history.addTo(quota.addTo(withRollout, before), before), before),
          appNamedLayers == null
              ? before.containsKey(NamespaceAttributes.APP_NAMED_LAYERS)
              : appNamedLayers);
    }
  }

  /** Creates a namespace, or sets the description of an existing one. */
  public CompletableFuture<WriteResult> put(
      String name, String description, Precondition precondition) {
    return put(name, NamespaceUpdate.ofDescription(description), precondition);
  }

  /** Creates a namespace with the default settings, unless it exists. */
  public CompletableFuture<WriteResult> ensure(String name) {
    return put(name, NamespaceUpdate.ofDescription(null), new Precondition.None());
  }

  /**
   * Creates a namespace that is {@link Filling} until the next import into it has completed.
   *
   * @param appNamedLayers the setting with which the imported items are meant to be read
   */
  public CompletableFuture<WriteResult> createUnfilled(String name, boolean appNamedLayers) {
    var update =
        new NamespaceUpdate(
            null,
            Retention.Update.NONE,
            null,
            NamespaceQuota.Update.NONE,
            ChangeRule.Update.NONE,
            appNamedLayers);
    return PlanWriter.run(
        store,
        state ->
            put(state, name, update, new Precondition.Absent(), Publication.ANONYMOUS)
                .with(List.of(), List.of(Filling.begin(name))));
  }

  /** Creates a namespace, or updates the settings of an existing one. */
  public CompletableFuture<WriteResult> put(
      String name, NamespaceUpdate update, Precondition precondition) {
    return put(name, update, precondition, Publication.ANONYMOUS);
  }

  /** Does the same, and names the author of a change of the rules for reviews. */
  public CompletableFuture<WriteResult> put(
      String name, NamespaceUpdate update, Precondition precondition, Publication by) {
    return PlanWriter.run(store, state -> put(state, name, update, precondition, by));
  }

  private static PlannedWrite put(
      State state, String name, NamespaceUpdate update, Precondition precondition, Publication by) {
    Path path = path(name);
    Node existing = state.tree().find(path);
    PSortedMap<String, String> attributes =
        update.applyTo(
            existing == null ? withAppNamedLayers(TreePMap.empty(), true) : existing.attributes());
    Preconditions.check(precondition, "the namespace '" + name + "'", existing);
    if (update.rollout != null || update.rule.requiresCanary() != null) {
      RequiredCanary.validateSetting(attributes);
    }
    if (existing == null) {
      List<Guard> guards = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      for (Path branch : List.of(configs(name), services(name))) {
        Node existingBranch = state.tree().find(branch);
        if (existingBranch == null) {
          guards.add(new Guard.Absent(branch));
        } else if (existingBranch.stat().lifetime() instanceof NodeLifetime.Container
            && existingBranch.children().isEmpty()
            && existingBranch.data().length() == 0) {
          // Curator creates an empty container as soon as a client queries a missing service.
          guards.add(new Guard.Unchanged(branch, state.revision()));
          changes.add(new Change.Delete(branch));
        } else {
          throw new Rejected(
                  ErrorCode.NAMESPACE_NOT_GONE,
                  branch
                      + " belongs to a ZooKeeper client, such as Kafka or Dubbo. Choose another name, or delete that node first.",
                  existingBranch.subtreeNodes())
              .toException();
        }
      }
      guards.add(new Guard.Absent(path));
      guards.add(new Guard.Absent(Releases.path(name)));
      changes.add(new Change.Ensure(configs(name), NodeLifetime.persistent()));
      changes.add(new Change.Ensure(services(name), NodeLifetime.persistent()));
      changes.add(new Change.Ensure(ALL, NodeLifetime.persistent()));
      changes.add(
          new Change.Create(path, Bytes.EMPTY, attributes, NodeLifetime.persistent(), false));
      return PlannedWrite.put(guards, changes, WriteResult.Effect.CREATED);
    }
    List<Guard> guards = List.of(new Guard.Modified(path, existing.stat().modifiedRevision()));
    return existing.attributes().equals(attributes)
        ? PlannedWrite.unchanged(guards, existing)
        : PlannedWrite.put(
            guards,
            Stream.concat(
                    ChangeRule.recordEdit(state, name, attributes, by).stream(),
                    Stream.of(new Change.SetAttributes(path, attributes)))
                .toList(),
            WriteResult.Effect.REPLACED);
  }

  /**
   * Deletes a namespace with its schemas, histories and data keys in one revision. No client reads
   * a part of it, and a crash leaves all of it or nothing.
   *
   * @param force whether to delete the contents too. Otherwise the namespace must be empty and have
   *     no restorable items
   */
  public CompletableFuture<WriteResult> delete(
      String name, boolean force, Precondition precondition) {
    return PlanWriter.run(store, state -> planDeletion(state, name, force, precondition));
  }

  private static PlannedWrite planDeletion(
      State state, String name, boolean force, Precondition precondition) {
    Path path = path(name);
    Node existing = state.tree().find(path);
    if (existing == null) {
      throw Rejected.unknownNamespace(name).toException();
    }
    Preconditions.check(precondition, "the namespace '" + name + "'", existing);
    // The change rule is checked first, because force does not override it.
    Rejected.throwIfPresent(ChangeRule.rejection(state, name));
    List<Change> changes = new ArrayList<>();
    for (Path branch : List.of(configs(name), services(name))) {
      Node node = state.tree().find(branch);
      if (node == null) {
        continue;
      }
      if (!force && !node.children().isEmpty()) {
        long contents = node.subtreeNodes() - 1;
        throw notEmpty(
            contents,
            "Namespace '%s' is not empty: %s has %d nodes. Delete them first, or use ?force=true."
                .formatted(name, branch, contents));
      }
      changes.add(force ? new Change.Drop(branch) : new Change.Delete(branch));
    }
    long restorable = countChildren(state, Releases.path(name));
    if (!force && restorable > 0) {
      throw notEmpty(
          restorable,
          "Namespace '%s' has deleted items that a rollback can still bring back. Use ?force=true to delete their history too."
              .formatted(name));
    }
    long coordinationObjects = countCoordinationObjects(state.tree().find(coordination(name)));
    if (!force && coordinationObjects > 0) {
      throw notEmpty(
          coordinationObjects,
          "Namespace '%s' has %d locks, elections, counters or other coordination objects in use. Use ?force=true to delete them too."
              .formatted(name, coordinationObjects));
    }
    // A bridge needs the namespace's data keys to remove its copies from the other registry.
    Node bridges = state.tree().find(bridges(name));
    if (bridges != null) {
      throw new Rejected(
              ErrorCode.NAMESPACE_HAS_BRIDGES,
              "Namespace '%s' has the bridges %s. Delete them first, or use ?force=true."
                  .formatted(name, bridges.children().keySet()))
          .toException();
    }
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Absent(bridges(name)));
    guards.add(new Guard.Modified(path, existing.stat().modifiedRevision()));
    deleteCoordination(state, name, force, guards, changes);
    List<Path> relatedBranches =
        List.of(
            Schemas.path(name),
            Rollouts.path(name),
            MetricServer.path(name),
            DataKeys.of(name),
            source(name),
            webhooks(name),
            NamespaceNodes.processes(name),
            NamespaceNodes.deliveries(name),
            Bake.path(name),
            RolloutNotes.path(name),
            Restarts.path(name),
            NamespaceNodes.reads(name),
            ChangeRecord.path(name),
            LostHistories.path(name),
            Filling.path(name),
            ChangeRequest.path(name),
            Releases.path(name));
    for (Path branch : relatedBranches) {
      if (state.tree().find(branch) == null) {
        guards.add(new Guard.Absent(branch)); // A concurrent write must not leave an orphan.
      } else {
        changes.add(new Change.Drop(branch));
      }
    }
    changes.add(new Change.Delete(path));
    return PlannedWrite.deletion(guards, changes);
  }

  private static RuntimeException notEmpty(long count, String detail) {
    return new Rejected(ErrorCode.NAMESPACE_NOT_EMPTY, detail, count).toException();
  }

  /** Counts the locks and other coordination objects, except empty ones that await removal. */
  private static long countCoordinationObjects(@Nullable Node namespace) {
    long inUse = 0;
    if (namespace != null) {
      for (Node collection : namespace.children().values()) {
        for (Node object : collection.children().values()) {
          inUse += object.children().isEmpty() && object.data().isEmpty() ? 0 : 1;
        }
      }
    }
    return inUse;
  }

  private static void deleteCoordination(
      State state, String name, boolean force, List<Guard> guards, List<Change> changes) {
    Path branch = coordination(name);
    Node node = state.tree().find(branch);
    if (node == null) {
      guards.add(new Guard.Absent(branch)); // A concurrent write must not leave an orphan.
      return;
    }
    if (!force) {
      guards.add(new Guard.Unchanged(branch, node.stat().subtreeRevision()));
    }
    changes.add(new Change.Drop(branch));
  }

  private static long countChildren(State state, Path branch) {
    return state.tree().children(branch).size();
  }
}

package dev.muster.config.change;

import dev.muster.config.ConfigLimits;
import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Configs;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.format.FormatException;
import dev.muster.format.schema.SchemaCheck;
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
import java.util.concurrent.CompletionException;
import org.pcollections.PSortedMap;

/** Sets and deletes the JSON Schemas of items and folders. */
@Singleton
public class SchemaWriter {
  private final ReplicatedStore store;

  public SchemaWriter(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * Sets a target's schema.
   *
   * @param json stored as is; rejected if it is not a valid schema
   * @param allowViolations whether to defer validating existing items until their next publish
   */
  public CompletableFuture<WriteResult> put(
      String namespace,
      String target,
      Scope scope,
      Bytes json,
      boolean allowViolations,
      Precondition precondition) {
    Limits.requireAtMost("schema.bytes", json.length(), ConfigLimits.SCHEMA_BYTES_MAX, "bytes");
    Path path = Schemas.path(namespace, target);
    Configs.path(namespace, target); // Rejects an invalid item or folder name.
    PSortedMap<String, String> attributes = scope.attributes();
    return ParseExecutor.run(true, () -> SchemaCheck.compile(json.array()))
        .thenCompose(
            check -> {
              ExistingItems existing =
                  new ExistingItems(namespace, target, scope, check, allowViolations);
              return PlanWriter.runOnWorker(
                  store,
                  ConfigLimits.EDIT_ATTEMPTS_MAX,
                  state -> put(state, namespace, path, json, attributes, existing, precondition));
            })
        .exceptionally(SchemaWriter::toRejection);
  }

  private static WriteResult toRejection(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof FormatException malformed)) {
      throw new CompletionException(cause);
    }
    return new Rejected(
        ErrorCode.INVALID_SCHEMA,
        String.valueOf(malformed.getMessage()),
        Map.of("problems", malformed.problems()));
  }

  private static PlannedWrite put(
      State state,
      String namespace,
      Path path,
      Bytes json,
      PSortedMap<String, String> attributes,
      ExistingItems existing,
      Precondition precondition) {
    Preconditions.requireNamespace(state, namespace);
    Node current = state.tree().find(path);
    Preconditions.check(precondition, "the schema of '" + existing.target() + "'", current);
    List<Guard> guards = new ArrayList<>(4);
    guards.add(new Guard.Exists(NamespaceNodes.path(namespace)));
    if (current != null && current.data().equals(json) && current.attributes().equals(attributes)) {
      guards.add(new Guard.Modified(path, current.stat().modifiedRevision()));
      return PlannedWrite.unchanged(guards, current);
    }
    Node all = state.tree().find(Schemas.path(namespace));
    if (current == null && all != null) {
      Limits.requireAtMost(
          "schemas", all.children().size() + 1L, ConfigLimits.SCHEMAS_MAX, "in a namespace");
    }
    Rejected.throwIfPresent(existing.check(state));
    NamespaceQuota.checkQuota(state, namespace, guards);
    guards.add(Schemas.unchanged(state, namespace));
    existing.unchangedGuard(state).ifPresent(guards::add);
    List<Change> changes =
        List.of(
            new Change.Ensure(Schemas.path(namespace), NodeLifetime.persistent()),
            new Change.Put(path, json, attributes));
    return PlannedWrite.put(
        guards,
        changes,
        current == null ? WriteResult.Effect.CREATED : WriteResult.Effect.REPLACED);
  }

  public CompletableFuture<WriteResult> delete(
      String namespace, String target, Precondition precondition) {
    Path path = Schemas.path(namespace, target);
    return PlanWriter.run(
        store,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          Node current = state.tree().find(path);
          if (current == null) {
            throw Schemas.notFound(target).toException();
          }
          Preconditions.check(precondition, "the schema of '" + target + "'", current);
          return PlannedWrite.deletion(
              List.of(new Guard.Modified(path, current.stat().modifiedRevision())),
              List.of(new Change.Delete(path)));
        });
  }
}

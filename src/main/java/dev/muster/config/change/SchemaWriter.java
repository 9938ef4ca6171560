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
import java.util.Set;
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
   * Sets a target's schema, which enforces formats. Repeating the stored one changes nothing.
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
    PSortedMap<String, String> attributes = Schemas.attributes(scope, true);
    Set<PSortedMap<String, String>> same = Set.of(attributes, Schemas.attributes(scope, false));
    return write(
        namespace,
        target,
        scope,
        new Stored(json, attributes, same),
        allowViolations,
        precondition);
  }

  /** Sets a schema as a backup or another region has it. Existing items are not validated. */
  public CompletableFuture<WriteResult> copy(
      String namespace,
      String target,
      Scope scope,
      Bytes json,
      boolean enforcesFormats,
      Precondition precondition) {
    PSortedMap<String, String> attributes = Schemas.attributes(scope, enforcesFormats);
    var stored = new Stored(json, attributes, Set.of(attributes));
    return write(namespace, target, scope, stored, true, precondition);
  }

  /**
   * The node of a schema.
   *
   * @param equivalent the attributes with which an existing node of the same JSON is left alone
   */
  private record Stored(
      Bytes json,
      PSortedMap<String, String> attributes,
      Set<PSortedMap<String, String>> equivalent) {
    boolean matches(Node node) {
      return node.data().equals(json) && equivalent.contains(node.attributes());
    }
  }

  private CompletableFuture<WriteResult> write(
      String namespace,
      String target,
      Scope scope,
      Stored schema,
      boolean allowViolations,
      Precondition precondition) {
    Bytes json = schema.json;
    Limits.requireAtMost("schema.bytes", json.length(), ConfigLimits.SCHEMA_BYTES_MAX, "bytes");
    Path path = Schemas.path(namespace, target);
    Configs.path(namespace, target); // Rejects an invalid item or folder name.
    return ParseExecutor.run(true, () -> SchemaCheck.compile(json.array()))
        .thenCompose(check -> {
          ExistingItems existing =
              new ExistingItems(namespace, target, scope, check, allowViolations);
          return PlanWriter.runOnWorker(
              store,
              ConfigLimits.EDIT_ATTEMPTS_MAX,
              state -> put(state, namespace, path, schema, existing, precondition));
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
      Stored schema,
      ExistingItems existing,
      Precondition precondition) {
    Preconditions.requireNamespace(state, namespace);
    Node current = state.tree().find(path);
    Preconditions.check(precondition, "the schema of '" + existing.target() + "'", current);
    List<Guard> guards = new ArrayList<>(4);
    guards.add(new Guard.Exists(NamespaceNodes.path(namespace)));
    if (current != null && schema.matches(current)) {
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
            new Change.Put(path, schema.json, schema.attributes));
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

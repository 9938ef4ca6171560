package dev.muster.service.backup;

import dev.muster.config.change.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.service.Errors;
import dev.muster.service.config.WriteResults;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** Plans the writes that restore a namespace's schemas and settings. */
final class SettingsRestore {
  /** One planned change. {@code write} blocks, and throws if the change is rejected. */
  record Step(String description, Runnable write) {}

  private final ReplicatedStore store;
  private final SchemaWriter schemas;
  private final String namespace;

  SettingsRestore(ReplicatedStore store, String namespace) {
    this.store = store;
    this.schemas = new SchemaWriter(store);
    this.namespace = namespace;
  }

  List<Step> plan(State current, State saved, BundleChanges.Mode mode) {
    List<Step> steps = new ArrayList<>();
    for (Schema schema : schemasIn(current)) {
      if (mode == BundleChanges.Mode.MIRROR
          && Schemas.find(saved, namespace, schema.target()) == null) {
        steps.add(
            new Step(
                "Deletes the schema of '" + schema.target() + "'.",
                () ->
                    WriteResults.accepted(
                        schemas.delete(namespace, schema.target(), unchanged(schema)).join())));
      }
    }
    for (Schema schema : schemasIn(saved)) {
      Schema existing = Schemas.find(current, namespace, schema.target());
      if (existing == null
          || existing.scope() != schema.scope()
          || !existing.node().data().equals(schema.node().data())) {
        steps.add(
            new Step(
                "Restores the schema of '" + schema.target() + "'.",
                () -> putSchema(schema, existing)));
      }
    }
    Node existing = NamespaceNodes.find(current, namespace);
    var settings = Objects.requireNonNull(NamespaceNodes.find(saved, namespace)).attributes();
    if (existing == null || !existing.attributes().equals(settings)) {
      steps.add(
          new Step(
              "Changes the namespace's settings from %s to %s."
                  .formatted(existing == null ? "the defaults" : existing.attributes(), settings),
              () -> putSettings(settings, existing)));
    }
    return steps;
  }

  private List<Schema> schemasIn(State state) {
    return Schemas.page(state, namespace, "", Integer.MAX_VALUE).entries();
  }

  private void putSchema(Schema schema, @Nullable Schema existing) {
    WriteResults.accepted(
        schemas
            .put(
                namespace,
                schema.target(),
                schema.scope(),
                schema.node().data(),
                true,
                unchanged(existing))
            .join());
  }

  private void putSettings(PSortedMap<String, String> settings, @Nullable Node existing) {
    var path = NamespaceNodes.path(namespace);
    List<Guard> guards =
        existing == null
            ? List.of()
            : List.of(new Guard.Modified(path, existing.stat().modifiedRevision()));
    var write = new Command.Transact(guards, List.of(new Change.SetAttributes(path, settings)));
    if (store.submit(write).join() instanceof Reply.Rejected rejected) {
      throw Errors.of(rejected);
    }
  }

  private static Precondition unchanged(@Nullable Schema schema) {
    return schema == null
        ? new Precondition.Absent()
        : new Precondition.Modified(schema.node().stat().modifiedRevision());
  }
}

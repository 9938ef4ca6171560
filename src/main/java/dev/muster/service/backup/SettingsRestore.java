package dev.muster.service.backup;

import dev.muster.config.schema.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.transfer.Plan;
import dev.muster.service.Errors;
import dev.muster.service.config.Outcomes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** Plans the writes that restore a namespace's schemas and settings. */
final class SettingsRestore {
  /** A change. Its write blocks, and throws if it is rejected. */
  record Step(String description, Runnable write) {}

  private final ReplicatedStore store;
  private final SchemaWriter schemas;
  private final String namespace;

  SettingsRestore(ReplicatedStore store, String namespace) {
    this.store = store;
    this.schemas = new SchemaWriter(store);
    this.namespace = namespace;
  }

  List<Step> plan(State current, State saved, Plan.Mode mode) {
    List<Step> steps = new ArrayList<>();
    for (Schema schema : schemasIn(current)) {
      if (mode == Plan.Mode.MIRROR && Schemas.find(saved, namespace, schema.target()) == null) {
        steps.add(
            new Step(
                "Deletes the schema of '" + schema.target() + "'.",
                () ->
                    Outcomes.accepted(
                        schemas.delete(namespace, schema.target(), unchanged(schema)).join())));
      }
    }
    for (Schema schema : schemasIn(saved)) {
      Schema now = Schemas.find(current, namespace, schema.target());
      if (now == null
          || now.scope() != schema.scope()
          || !now.node().data().equals(schema.node().data())) {
        steps.add(
            new Step(
                "Restores the schema of '" + schema.target() + "'.", () -> putSchema(schema, now)));
      }
    }
    Node now = NamespaceNodes.find(current, namespace);
    var settings = Objects.requireNonNull(NamespaceNodes.find(saved, namespace)).attributes();
    if (now == null || !now.attributes().equals(settings)) {
      steps.add(
          new Step(
              "Changes the namespace's settings from %s to %s."
                  .formatted(now == null ? "the defaults" : now.attributes(), settings),
              () -> putSettings(settings, now)));
    }
    return steps;
  }

  private List<Schema> schemasIn(State state) {
    return Schemas.page(state, namespace, "", Integer.MAX_VALUE).entries();
  }

  private void putSchema(Schema schema, @Nullable Schema now) {
    Outcomes.accepted(
        schemas
            .put(
                namespace,
                schema.target(),
                schema.scope(),
                schema.node().data(),
                true,
                unchanged(now))
            .join());
  }

  private void putSettings(PSortedMap<String, String> settings, @Nullable Node now) {
    var path = NamespaceNodes.path(namespace);
    List<Guard> guards =
        now == null ? List.of() : List.of(new Guard.Modified(path, now.stat().modifiedRevision()));
    var write = new Command.Transact(guards, List.of(new Change.SetAttributes(path, settings)));
    if (store.submit(write).join() instanceof Reply.Refused refused) {
      throw Errors.of(refused);
    }
  }

  private static Precondition unchanged(@Nullable Schema schema) {
    return schema == null
        ? new Precondition.Absent()
        : new Precondition.Modified(schema.node().stat().modifiedRevision());
  }
}

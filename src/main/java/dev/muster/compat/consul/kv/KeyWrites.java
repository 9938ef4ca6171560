package dev.muster.compat.consul.kv;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Planner;
import dev.muster.config.change.request.RequiredCanary;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas;
import dev.muster.config.transfer.archive.ContentTypes;
import dev.muster.config.write.PlannedWrite;
import dev.muster.error.MusterException;
import dev.muster.service.config.WriteResults;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pcollections.TreePMap;

/**
 * Builds one transaction that changes keys and their locks. The {@link Planner} checks the values
 * as it does any other publication.
 */
final class KeyWrites {
  private final State state;
  private final String namespace;
  private final List<Guard> guards = new ArrayList<>();
  private final List<ItemChange> items = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();

  KeyWrites(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
  }

  void require(List<Guard> additional) {
    guards.addAll(additional);
  }

  void add(Change change) {
    changes.add(change);
  }

  boolean isEmpty() {
    return items.isEmpty() && changes.isEmpty();
  }

  /** Deletes an existing key. */
  void delete(StoredKey stored) {
    items.add(new ItemChange(stored.id().name(), ItemEdits.DELETE));
    removeFromHolderSession(stored);
    if (stored.lockNode() != null) {
      changes.add(new Change.Delete(stored.lockPath()));
    }
  }

  /** Publishes a value. The item keeps its metadata, and a secret stays secret. */
  void put(StoredKey stored, Bytes value, long flags) {
    items.add(new ItemChange(stored.id().name(), edit(stored, value, flags)));
  }

  static ItemEdit edit(StoredKey stored, Bytes value, long flags) {
    // Without a schema, the type is chosen so that the value is valid.
    boolean hasSchema =
        !Schemas.covering(stored.state(), stored.id().namespace(), stored.id().name()).isEmpty();
    return ItemEdits.put(
        content(stored, value, hasSchema),
        StoredKey.FLAGS_LABEL,
        labels(stored, flags),
        hasSchema ? Validation.STRICT : Validation.SCHEMAS);
  }

  /** Gives the lock to a session, or releases it if the session is empty. */
  void setLock(StoredKey stored, String session, long lockIndex) {
    removeFromHolderSession(stored);
    changes.add(KvNodes.LOCKS.ensure(namespace));
    changes.add(stored.putLock(session, lockIndex));
    if (!session.isEmpty()) {
      // Fails the transaction if the session has ended, so that the write is planned again.
      changes.add(new Change.Put(heldKeyPath(session, stored), Bytes.EMPTY, TreePMap.empty()));
    }
  }

  /** Returns the transaction, or throws a {@link MusterException} that names the blocked item. */
  <T> WriteDecision<T> build(
      Planner planner, Publication publication, Function<Reply.Done, T> toResult) {

    if (items.isEmpty()) { // A plan guards the namespace only if it has items.
      guards.add(ChangeRule.unchanged(state, namespace));
    }
    Plan plan = planner.plan(state, new ChangeSet(namespace, items, publication).unchecked());
    try {
      PlannedWrite write = CheckedPlan.forPublication(plan).toWrite().with(guards, changes);
      Command.Transact command = write.toCommand(state);
      RequiredCanary.check(plan);
      Limits.check(command);
      return new WriteDecision.Submit<>(command, write.whenFull(), toResult);
    } catch (RejectedWriteException rejected) {
      Blocker first = plan.itemBlockers().stream().findFirst().orElse(null);
      String item = first == null ? null : first.item();
      throw WriteResults.error(rejected.rejection(), item == null ? items.get(0).item() : item);
    }
  }

  private void removeFromHolderSession(StoredKey stored) {
    KvEntry entry = stored.entry();
    if (entry != null && !entry.session().isEmpty()) {
      Path held = heldKeyPath(entry.session(), stored);
      if (state.tree().find(held) != null) {
        changes.add(new Change.Delete(held));
      }
    }
  }

  private Path heldKeyPath(String session, StoredKey stored) {
    return KvNodes.SESSIONS.path(namespace, session).child(Segments.encode(stored.id().name()));
  }

  private static SortedMap<String, String> labels(StoredKey stored, long flags) {
    Node item = stored.item();
    SortedMap<String, String> labels =
        item == null ? new TreeMap<>() : new TreeMap<>(ItemMetadata.of(item.attributes()).labels());
    labels.remove(StoredKey.FLAGS_LABEL);
    if (flags != 0) {
      labels.put(StoredKey.FLAGS_LABEL, Long.toUnsignedString(flags));
    }
    return labels;
  }

  /**
   * Keeps the item's type or infers one as an import does. A value that fits neither is opaque,
   * unless that would exempt it from a schema.
   */
  private static Content content(StoredKey stored, Bytes value, boolean hasSchema) {
    String name = stored.id().name();
    Node item = stored.item();
    Supplier<Content> inferred = () -> new Content(ContentTypes.of(name, value.array()), value);
    String type = item == null ? Content.TYPE_OPAQUE_VALUE : Configs.contentType(item);
    boolean untyped = type.equals(Content.TYPE_OPAQUE_VALUE) || type.equals(Content.TYPE_DEFAULT);
    Content preferred =
        item == null || untyped ? inferred.get() : Content.of(item).replacedBy(value);
    if (preferred.format(name).isStructured() && hasSchema) {
      return preferred;
    }
    if (ContentValidator.checkSyntaxUnlessBlank(name, preferred) == null) {
      return preferred;
    }
    return !untyped && ContentValidator.checkSyntaxUnlessBlank(name, inferred.get()) == null
        ? inferred.get()
        : new Content(Content.TYPE_OPAQUE_VALUE, value);
  }
}

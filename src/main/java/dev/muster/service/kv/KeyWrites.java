package dev.muster.service.kv;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.Publisher;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas;
import dev.muster.config.transfer.archive.ContentTypes;
import dev.muster.error.MusterException;
import dev.muster.service.config.WriteResults;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Builds one transaction that changes keys, under the rules of any other publication: reviews,
 * freezes, rollouts, schemas, quotas and encryption. A violation throws a {@link MusterException}.
 */
final class KeyWrites {
  /** The type of a value that is not valid in the format that its name implies. */
  private static final String OPAQUE_TYPE = "application/x-consul-value";

  private final State state;
  private final String namespace;
  private final Set<Guard> guards = new LinkedHashSet<>();
  private final List<Change> changes = new ArrayList<>();
  private int created;
  private boolean publishes;

  KeyWrites(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
    guards.add(ChangeRule.unchanged(state, namespace));
  }

  void require(List<Guard> additional) {
    guards.addAll(additional);
  }

  void add(Change change) {
    changes.add(change);
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  /** Deletes an existing key. Call it for children before their parent, and before any put. */
  void delete(StoredKey stored, Publication publication) {
    List<Guard> required = beginPublication(stored);
    Node item = Objects.requireNonNull(stored.item());
    ItemWriter.addDeletion(state, stored.id().path(), item, publication, required, changes);
    require(required);
    removeFromHolderSession(stored);
    if (stored.lockNode() != null) {
      changes.add(new Change.Delete(stored.lockPath()));
    }
  }

  /** Publishes a value. The item keeps its metadata, and a secret stays secret. */
  void put(
      StoredKey stored, Bytes value, long flags, Publisher publisher, Publication publication) {
    List<Guard> required = beginPublication(stored);
    String name = stored.id().name();
    ItemMetadata metadata = metadata(stored, flags);
    Content content = content(stored, value);
    if (!content.isBlank() || !Schemas.covering(state, namespace, name).isEmpty()) {
      throwIfRejected(publisher.validate(state, namespace, name, content, metadata), name);
    }
    if (metadata.isSecret()) {
      content = publisher.encrypt(state, namespace, name, content, required, changes);
    }
    required.add(Schemas.unchanged(state, namespace));
    require(required);
    Path path = stored.id().path();
    changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
    Publisher.addWrite(
        state,
        path,
        new ItemEdit.NewVersion(
            content, metadata, Releases.Action.PUBLISHED, 0, ItemEdit.Validation.SCHEMAS, true),
        publication,
        changes);
    created += stored.item() == null ? 1 : 0;
    publishes = true;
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

  Command.Transact build() {
    List<Guard> all = new ArrayList<>(guards);
    if (publishes) {
      NamespaceQuota.checkQuota(state, namespace, created, all);
    }
    int leading = Math.min(all.size(), Limits.TRANSACTION_GUARDS_MAX);
    Stream<Change> rest = all.stream().skip(leading).map(Change.Require::new);
    Command.Transact command =
        new Command.Transact(
            all.subList(0, leading), Stream.concat(rest, changes.stream()).toList());
    Limits.check(command);
    return command;
  }

  private List<Guard> beginPublication(StoredKey stored) {
    String name = stored.id().name();
    throwIfRejected(ChangeRule.rejection(state, namespace), name);
    throwIfRejected(Rollouts.findBlocker(state, namespace, name), name);
    List<Guard> required = new ArrayList<>();
    Rollouts.addHaltedRolloutRemoval(state, namespace, name, required, changes);
    return required;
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

  private ItemMetadata metadata(StoredKey stored, long flags) {
    Node item = stored.item();
    ItemMetadata before =
        item == null
            ? ItemMetadata.NONE.withSecret(Releases.wasSecret(state, namespace, stored.id().name()))
            : ItemMetadata.of(item.attributes());
    SortedMap<String, String> labels = new TreeMap<>(before.labels());
    labels.remove(StoredKey.FLAGS_LABEL);
    if (flags != 0) {
      labels.put(StoredKey.FLAGS_LABEL, Long.toUnsignedString(flags));
    }
    return new MetadataChange(null, null, labels, null).applyTo(before);
  }

  /**
   * Keeps the item's type or infers one as an import does. A value that fits neither is opaque,
   * unless that would exempt it from a schema.
   */
  private Content content(StoredKey stored, Bytes value) {
    String name = stored.id().name();
    Node item = stored.item();
    Content inferred = new Content(ContentTypes.of(name, value.array()), value);
    String type = item == null ? OPAQUE_TYPE : Configs.contentType(item);
    boolean untyped = type.equals(OPAQUE_TYPE) || type.equals(Content.TYPE_DEFAULT);
    Content preferred = untyped ? inferred : new Content(type, value);
    if (preferred.format(name).isStructured()
        && !Schemas.covering(state, namespace, name).isEmpty()) {
      return preferred;
    }
    return Stream.of(preferred, inferred)
        .filter(content -> ContentValidator.checkSyntaxUnlessBlank(name, content) == null)
        .findFirst()
        .orElse(new Content(OPAQUE_TYPE, value));
  }

  private static void throwIfRejected(@Nullable Rejected rejection, String item) {
    if (rejection != null) {
      throw WriteResults.error(rejection, item);
    }
  }
}

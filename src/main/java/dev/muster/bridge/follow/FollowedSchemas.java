package dev.muster.bridge.follow;

import dev.muster.bridge.follow.ConfigSnapshot.SnapshotSchema;
import dev.muster.config.WriteResult;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.item.Content;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Copies a region's schemas. Each is a change of its own that needs no review, as it was in the
 * followed region. Like an item, a schema has a mark with the revision at which it last matched,
 * and is not overwritten if it has been edited since.
 *
 * <p>An item that is older than its schema may violate it. The schema then waits until that item is
 * published here, as it did in the followed region.
 */
record FollowedSchemas(ReplicatedStore store, Secrets secrets, FollowPlan.Target target) {
  /** Writes and deletes the schemas that differ, and returns those that stay different. Blocks. */
  List<KeyProblem> sync(ConfigSnapshot snapshot, boolean isForced) {
    State state = store.local();
    FollowRecord record = FollowRecord.find(state, target.recordId());
    Map<String, Long> marks = record.schemaMarks();
    Map<String, SnapshotSchema> wanted = new HashMap<>();
    snapshot.schemas().forEach(schema -> wanted.put(schema.target(), schema));
    var names = new TreeSet<>(marks.keySet());
    names.addAll(wanted.keySet());
    List<KeyProblem> problems = new ArrayList<>();
    for (String name : names) {
      Schema local = Schemas.find(state, target.namespace(), name);
      SnapshotSchema remote = wanted.get(name);
      long revision = local == null ? 0 : local.node().stat().modifiedRevision();
      boolean isAtMark = revision == marks.getOrDefault(name, 0L);
      String problem = null;
      String older = remote == null ? null : olderItem(state, snapshot, remote);
      if (older != null && (isAtMark || isForced)) {
        problem = local == null ? null : write(record, name, null, revision);
        problem =
            problem != null ? problem : "It waits for '" + older + "', which is older than it.";
      } else if (remote == null
          && (local == null || !target.config().selects(selectedName(local)))) {
        Follower.write(store, List.of(record.deleteSchemaMark(name)));
      } else if (remote != null && local != null && matches(local, remote)) {
        if (!isAtMark) {
          Follower.write(
              store, record.withParents(Stream.of(record.putSchemaMark(name, revision))));
        }
      } else if (!isAtMark && !isForced) {
        problem = "Edited in this region. Make both regions equal, or force a sync.";
      } else {
        problem = write(record, name, remote, revision);
      }
      if (problem != null) {
        problems.add(new KeyProblem("schema:" + name, problem));
      }
    }
    return problems;
  }

  /** Returns an item that this region still lacks, and that the schema would keep out, or null. */
  private @Nullable String olderItem(State state, ConfigSnapshot snapshot, SnapshotSchema remote) {
    Node root = Objects.requireNonNull(state.tree().find(NamespaceNodes.path(target.namespace())));
    var attributes = Schemas.attributes(scope(remote), remote.enforcesFormats());
    Node node = Node.assemble(text(remote), attributes, root.stat(), TreePMap.empty());
    List<Schema> schema = List.of(new Schema(remote.target(), scope(remote), node));
    var validator = new ContentValidator();
    for (var item : snapshot.items()) {
      String name = item.name();
      boolean isCovered =
          remote.coversFolder()
              ? remote.target().isEmpty() || name.startsWith(remote.target() + "/")
              : name.equals(remote.target());
      Content content = isCovered ? item.toContent() : null;
      if (content != null
          && !item.isStoredIn(state, target.namespace(), secrets)
          && validator.checkSchemas(name, schema, content) != null) {
        return name;
      }
    }
    return null;
  }

  /** Replaces or deletes a schema, and then its mark. Returns why that failed, or null. */
  private @Nullable String write(
      FollowRecord record, String name, @Nullable SnapshotSchema remote, long revision) {
    var writer = new SchemaWriter(store);
    Precondition unchanged =
        revision == 0 ? new Precondition.Absent() : new Precondition.Modified(revision);
    // The items that satisfy a stricter schema are published after it.
    WriteResult result =
        (remote == null
                ? writer.delete(target.namespace(), name, unchanged)
                : writer.copy(
                    target.namespace(),
                    name,
                    scope(remote),
                    text(remote),
                    remote.enforcesFormats(),
                    unchanged))
            .join();
    if (result instanceof WriteResult.Rejected rejected) {
      return rejected.detail();
    }
    Change mark =
        result instanceof WriteResult.Written written
            ? record.putSchemaMark(name, written.stat().modifiedRevision())
            : record.deleteSchemaMark(name);
    Follower.write(
        store,
        record.withParents(
            Stream.concat(Stream.of(mark), target.audit(Map.of("schema", name)).stream())));
    return null;
  }

  private static String selectedName(Schema schema) {
    return schema.target() + (schema.scope() == Scope.PREFIX ? "/" : "");
  }

  private static boolean matches(Schema local, SnapshotSchema remote) {
    return local.scope() == scope(remote)
        && local.enforcesFormats() == remote.enforcesFormats()
        && local.node().data().equals(text(remote));
  }

  private static Scope scope(SnapshotSchema schema) {
    return schema.coversFolder() ? Scope.PREFIX : Scope.ITEM;
  }

  private static Bytes text(SnapshotSchema schema) {
    return Bytes.wrap(Base64.getDecoder().decode(schema.content()));
  }
}

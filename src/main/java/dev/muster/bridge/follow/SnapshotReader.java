package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.ConfigSnapshot.SnapshotItem;
import dev.muster.bridge.follow.ConfigSnapshot.SnapshotSchema;
import dev.muster.config.ConfigLimits;
import dev.muster.config.ListPage;
import dev.muster.config.history.Releases;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link ConfigSnapshot} of a namespace, in the region that is followed.
 *
 * @param prefixes at least one. The empty prefix selects all items.
 */
public record SnapshotReader(State state, String namespace, List<String> prefixes) {
  /** The total size of the contents. Their Base64 must fit in a response that a bridge accepts. */
  public static final int BYTES_MAX = 32 << 20;

  /** Returns a snapshot without items and schemas, at a cost that does not depend on them. */
  public ConfigSnapshot versionOnly() {
    List<String> upstream = upstream();
    Node node = Objects.requireNonNull(NamespaceNodes.find(state, namespace));
    String epoch = "%x.%x".formatted(node.stat().createdMillis(), state.restoredRevision());
    long items = lastChanged(NamespaceNodes.configs(namespace));
    long schemas = lastChanged(Schemas.path(namespace));
    String version = "%s-%x-%x-%x".formatted(epoch, items, schemas, upstream.hashCode());
    return new ConfigSnapshot(epoch, version, upstream, List.of(), List.of(), null);
  }

  /**
   * Returns the whole snapshot. Blocks while it decrypts secrets. Fails if the items are too many
   * or too large.
   */
  public ConfigSnapshot read(Secrets secrets, Predicate<String> mayReveal) {
    SortedMap<String, List<Long>> revisions = revisions();
    Map<Long, Integer> itemCounts = new HashMap<>();
    revisions.values().forEach(all -> all.forEach(at -> itemCounts.merge(at, 1, Integer::sum)));
    List<SnapshotItem> items = new ArrayList<>();
    long bytes = 0;
    for (var entry : revisions.entrySet()) {
      Node node = Configs.find(state, namespace, entry.getKey());
      bytes += node == null ? 0 : node.data().length();
      Limits.requireAtMost("snapshot.bytes", bytes, BYTES_MAX, "bytes");
      List<Long> own = entry.getValue();
      List<Long> shared = own.stream().filter(at -> itemCounts.getOrDefault(at, 0) > 1).toList();
      items.add(item(entry.getKey(), node, own.get(own.size() - 1), shared, secrets, mayReveal));
    }
    ConfigSnapshot head = versionOnly();
    return new ConfigSnapshot(
        head.epoch(), head.version(), head.upstream(), items, schemas(), null);
  }

  /** Returns the revisions of the retained changes, oldest first, of each item or deleted item. */
  private SortedMap<String, List<Long>> revisions() {
    SortedMap<String, List<Long>> revisions = new TreeMap<>();
    for (String prefix : prefixes) {
      for (var item :
          ConfigPages.page(state, namespace, prefix, "", RemoteKeys.KEYS_MAX + 1).items()) {
        revisions.put(item.name(), List.of(item.node().stat().modifiedRevision()));
      }
    }
    Limits.requireAtMost("bridge.keys", revisions.size(), RemoteKeys.KEYS_MAX, "keys");
    ListPage.childrenAfter(state.tree().find(Releases.path(namespace)), "")
        .forEach(history -> {
          String name = Segments.decode(history.getKey());
          var releases = history.getValue().children().values();
          if (ConfigSnapshot.selects(prefixes, name) && !releases.isEmpty()) {
            revisions.put(
                name, releases.stream().map(each -> each.stat().createdRevision()).toList());
          }
        });
    return revisions;
  }

  private SnapshotItem item(
      String name,
      @Nullable Node node,
      long revision,
      List<Long> shared,
      Secrets secrets,
      Predicate<String> mayReveal) {
    ItemMetadata metadata = node == null ? ItemMetadata.NONE : ItemMetadata.of(node.attributes());
    Bytes content = node == null || metadata.isSecret() ? null : node.data();
    String withheld = null;
    if (node != null && metadata.isSecret()) {
      withheld = "The credential lacks the permission 'reveal' for this secret.";
      try {
        if (mayReveal.test(name)) {
          content = secrets.decrypt(state, namespace, name, node.data());
          withheld = null;
        }
      } catch (SecretException failure) {
        withheld = "The followed region cannot decrypt this secret: " + failure.getMessage();
      }
    }
    return new SnapshotItem(
        name,
        revision,
        shared,
        node == null,
        node == null ? "" : Content.of(node).type(),
        content == null ? null : base64(content),
        withheld,
        metadata.owner(),
        metadata.description(),
        metadata.labels(),
        metadata.isSecret());
  }

  private List<SnapshotSchema> schemas() {
    List<SnapshotSchema> schemas = new ArrayList<>();
    for (var schema :
        Schemas.page(state, namespace, "", ConfigLimits.SCHEMAS_MAX, target -> true).entries()) {
      boolean coversFolder = schema.scope() == Schemas.Scope.PREFIX;
      if (ConfigSnapshot.selects(prefixes, schema.target() + (coversFolder ? "/" : ""))) {
        schemas.add(
            new SnapshotSchema(
                schema.target(),
                coversFolder,
                base64(schema.node().data()),
                schema.enforcesFormats()));
      }
    }
    return schemas;
  }

  /** Returns the bridges that follow some of the selected items, and the bridges before those. */
  private List<String> upstream() {
    SortedSet<String> ids = new TreeSet<>();
    for (FollowPlan.Target target : FollowedServers.regions(state, Bridge.list(state, namespace))) {
      if (overlaps(target.config())) {
        ids.add(target.recordId());
        ids.addAll(FollowRecord.find(state, target.recordId()).progress().upstream());
      }
    }
    return List.copyOf(ids);
  }

  private boolean overlaps(ConfigSettings other) {
    return prefixes.stream().anyMatch(other::selects)
        || other.prefixes().stream().anyMatch(theirs -> ConfigSnapshot.selects(prefixes, theirs));
  }

  private long lastChanged(Path path) {
    Node node = state.tree().find(path);
    return node == null ? 0 : node.stat().subtreeRevision();
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.array());
  }
}

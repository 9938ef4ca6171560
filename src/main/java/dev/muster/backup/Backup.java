package dev.muster.backup;

import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.DataKeys;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.core.Tree;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.version.Version;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The replicated state at one revision. Secrets stay encrypted.
 *
 * @param version the Muster version that took the backup
 * @param part null for a backup of the whole cluster
 */
public record Backup(String version, Instant createdAt, @Nullable Part part, State state) {
  /** The items of a namespace whose names start with a prefix, which may be empty. */
  public record Part(String namespace, String prefix) {}

  /**
   * What a backup contains, for display.
   *
   * @param masterKeys the ids of the master keys that its secrets and credentials need
   */
  public record Summary(
      String version,
      String createdAt,
      long revision,
      long nodes,
      long dataBytes,
      List<String> namespaces,
      List<String> masterKeys) {}

  public static Backup of(State state, Instant createdAt) {
    return new Backup(Version.CURRENT, createdAt, null, state);
  }

  public Summary summary() {
    Node root = state.tree().root();
    return new Summary(
        version,
        createdAt.toString(),
        state.revision(),
        root.subtreeNodes(),
        root.subtreeBytes(),
        List.copyOf(state.tree().children(NamespaceNodes.ALL).keySet()),
        DataKeys.masterKeyIds(state));
  }

  /**
   * Returns only what a namespace restore needs, so that a client does not upload a whole backup.
   *
   * @throws InvalidBackupException if this backup does not cover those items
   */
  public Backup extract(String namespace, String prefix) throws InvalidBackupException {
    List<String> namespaces = summary().namespaces();
    if (!namespaces.contains(namespace)) {
      throw new InvalidBackupException(
          "The backup has no namespace '" + namespace + "'. It has " + namespaces + ".");
    }
    if (part != null && !prefix.startsWith(part.prefix())) {
      throw new InvalidBackupException(
          "The backup only has the items with the prefix '" + part.prefix() + "'.");
    }
    Path items = NamespaceNodes.CONFIG.child(namespace);
    List<Path> subtrees =
        List.of(
            NamespaceNodes.ALL.child(namespace), DataKeys.of(namespace), Schemas.path(namespace));
    Node root =
        filter(
            Path.ROOT,
            state.tree().root(),
            path ->
                path.toString().startsWith(items + "/" + prefix)
                    || subtrees.stream().anyMatch(path::isAtOrUnder));
    State extracted =
        new State(
            state.applied(),
            state.revision(),
            state.timeMillis(),
            new Tree(Objects.requireNonNull(root), TreePSet.empty()),
            TreePMap.empty(),
            TreePMap.empty(),
            state.settings(),
            state.chain());
    return new Backup(version, createdAt, new Part(namespace, prefix), extracted);
  }

  /** Keeps the selected nodes and their ancestors, except for nodes that a session owns. */
  private static @Nullable Node filter(Path path, Node node, Predicate<Path> selected) {
    SortedMap<String, Node> children = new TreeMap<>();
    node.children()
        .forEach((name, child) -> {
          Node filtered = filter(path.trustedChild(name), child, selected);
          if (filtered != null) {
            children.put(name, filtered);
          }
        });
    return node.stat().lifetime().isEphemeral() || (children.isEmpty() && !selected.test(path))
        ? null
        : Node.assemble(
            node.data(), node.attributes(), node.stat(), TreePMap.fromSortedMap(children));
  }
}

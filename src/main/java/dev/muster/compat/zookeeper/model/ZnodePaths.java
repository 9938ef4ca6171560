package dev.muster.compat.zookeeper.model;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.InvalidPathException;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the paths that ZooKeeper clients use and the paths in the tree.
 *
 * <p>They differ in two places, because the leader deletes unknown children of {@code /history},
 * and discovery parses every {@code /services/a/b/c} as an instance. Clients' own znodes there are
 * stored under an escaped name, which every Muster version ignores for both purposes.
 */
public final class ZnodePaths {
  static final Path HISTORY = Path.of("/history");
  static final Path SYSTEM = Path.of("/zookeeper");
  public static final Path QUOTA = SYSTEM.child("quota");
  public static final Path CONFIG = SYSTEM.child("config");
  public static final Set<String> UNDELETABLE =
      Set.of("/", SYSTEM.toString(), QUOTA.toString(), CONFIG.toString());

  /** Stands in for the suffix of a sequential node until it is known. */
  public static final String SEQUENCE_PLACEHOLDER = "0000000000";

  /** Starts with a dot, which no instance id does. Stored in the tree, so it cannot change. */
  private static final String ESCAPE = ".zk-";

  /** Names that look escaped are escaped again, so that no two paths share a node. */
  private static final Pattern HISTORY_NAME =
      Pattern.compile("(?:" + Pattern.quote(ESCAPE) + ")*+" + HISTORY.name());

  private ZnodePaths() {}

  /** Returns null if the path is invalid. As in ZooKeeper, the empty path is the root. */
  public static @Nullable Path parse(String text) {
    try {
      return text.isEmpty() ? Path.ROOT : Path.of(text);
    } catch (InvalidPathException | LimitExceededException invalid) {
      return null;
    }
  }

  /** Like {@link #parse}, with ZooKeeper's additional rules for writes. */
  public static @Nullable Path parseStrictly(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c >= '\ud800' && c <= '\uf8ff') || c >= '\ufff0') {
        return null;
      }
    }
    return text.isEmpty() ? null : parse(text);
  }

  /** Returns the tree path for a path in a request, or null if it is invalid. */
  public static @Nullable Path resolve(State state, @Nullable String text) {
    Path path = text == null ? null : parse(text);
    return path == null ? null : toTree(state, path);
  }

  public static Path toTree(State state, Path path) {
    int index = escapableSegment(path);
    if (index < 0 || (index == InstanceKey.SERVICE_DEPTH && isNamespace(state, path.segment(1)))) {
      return path;
    }
    return replace(path, index, ESCAPE + path.segment(index));
  }

  public static Path toClient(Path path) {
    if (!isEscaped(path)) {
      return path;
    }
    int index = escapableSegment(path);
    return replace(path, index, path.segment(index).substring(ESCAPE.length()));
  }

  public static boolean isEscaped(Path path) {
    int index = escapableSegment(path);
    return index >= 0 && path.segment(index).startsWith(ESCAPE);
  }

  public static boolean isNamespace(State state, String name) {
    return NamespaceNodes.isName(name) && NamespaceNodes.exists(state, name);
  }

  /**
   * Returns whether the path is {@code /config} or {@code /services}, which hold both namespaces
   * and clients' nodes.
   */
  public static boolean isSharedRoot(Path path) {
    return path.equals(NamespaceNodes.CONFIG) || path.equals(InstanceKey.SERVICES);
  }

  /** Returns the index of the segment that may need escaping, or -1. */
  private static int escapableSegment(Path path) {
    if (path.isAtOrUnder(InstanceKey.SERVICES)) {
      return path.depth() > InstanceKey.SERVICE_DEPTH ? InstanceKey.SERVICE_DEPTH : -1;
    }
    String top = path.isRoot() ? "" : path.segment(0);
    return top.endsWith(HISTORY.name()) && HISTORY_NAME.matcher(top).matches() ? 0 : -1;
  }

  private static Path replace(Path path, int index, String name) {
    Path replaced = path.ancestor(index).sequentialPrefix(name);
    for (String segment : path.segments().subList(index + 1, path.depth())) {
      replaced = replaced.sequentialPrefix(segment);
    }
    return replaced;
  }
}

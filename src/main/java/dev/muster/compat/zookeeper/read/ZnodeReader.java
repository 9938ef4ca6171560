package dev.muster.compat.zookeeper.read;

import dev.muster.compat.zookeeper.model.Acls;
import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeQuotas;
import dev.muster.compat.zookeeper.model.ZnodeStat;
import dev.muster.compat.zookeeper.model.ZnodeVisibility;
import dev.muster.service.Action;
import dev.muster.service.tree.TreeAccess;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves one client's reads from one snapshot. Failures are {@link ZnodeException}s. */
public final class ZnodeReader {
  /** Fewer names are encoded faster than they are cached. */
  private static final int SHARED_CHILDREN_MIN = 32;

  private final State state;
  private final ZnodeClient client;
  private final ZnodeCaller caller;
  private final @Nullable ZnodeWatches watches;

  /**
   * Creates a reader that cannot set watches. {@link ClientWatches#reader} returns one that can.
   */
  public ZnodeReader(ZnodeSnapshot snapshot, ZnodeClient client) {
    this(snapshot.state, client, null);
  }

  ZnodeReader(State state, ZnodeClient client, @Nullable ZnodeWatches watches) {
    this.state = state;
    this.client = client;
    this.caller = client.caller();
    this.watches = watches;
  }

  public record WithStat<T>(T value, ZnodeStat stat) {}

  /**
   * The names of a node's children, which are listed on demand.
   *
   * @param source the same object ({@code ==}) for all callers that get the same long list from a
   *     path. Null if the list is short, or depends on the caller's permissions
   */
  public record Children(@Nullable Object source, Supplier<List<String>> names) {}

  public ZnodeSnapshot snapshot() {
    return new ZnodeSnapshot(state);
  }

  /** Returns a node's stat. A requested watch is set even if the node does not exist. */
  public ZnodeStat exists(@Nullable String path, boolean watch) {
    if (path == null || path.indexOf('\0') >= 0) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    try {
      Node node = existing(resolve(path));
      watchData(path, watch);
      return ZnodeStat.of(node);
    } catch (ZnodeException error) {
      if (error.code() == KeeperCode.NO_NODE) {
        watchData(path, watch);
      }
      throw error;
    }
  }

  /**
   * Finds a node for {@code exists}. The ACLs of {@code /config} and {@code /services} are ignored
   * once there are namespaces: clients check each ancestor before they register, and would be
   * locked out of every namespace.
   */
  private Node existing(Path path) {
    if (ZnodePaths.isSharedRoot(path) && caller.canSee(path)) {
      Node root = state.tree().find(path);
      Node namespaces = state.tree().find(NamespaceNodes.ALL);
      if (root != null && namespaces != null && !namespaces.children().isEmpty()) {
        return root;
      }
    }
    return visible(path);
  }

  /** Returns a node's data, which is {@link Bytes#NONE} for null data. */
  public WithStat<Bytes> data(String text, boolean watch) {
    Path path = resolve(text);
    Node node = readable(path, Acl.READ);
    if (TreeAccess.holdsSecret(state, path, node)) {
      throw caller.deny(Action.READ, path, TreeAccess.secretDenied(path));
    }
    watchData(text, watch);
    return new WithStat<>(node.data(), ZnodeStat.of(node));
  }

  public WithStat<Children> children(String text, boolean watch) {
    Path path = resolve(text);
    Node node = visible(path);
    if (watch && watches != null) {
      watches.children.add(text, client, WatchMode.ONCE);
    }
    if (ZnodeVisibility.isService(path)) {
      client.onInstancesListed(path, state.revision());
    }
    Object source =
        node.children().size() >= SHARED_CHILDREN_MIN
                && ZnodeVisibility.showsAllChildren(path, caller)
            ? node.children()
            : null;
    return new WithStat<>(
        new Children(source, () -> ZnodeVisibility.children(path, node, caller)),
        ZnodeStat.of(node));
  }

  /** Returns a node's ACL. Password hashes are masked unless the caller may change the ACL. */
  public WithStat<List<Acl.Rule>> acl(String path) {
    Node node = readable(resolve(path), Acl.READ | Acl.ADMIN);
    Acl acl = Acl.of(node);
    return new WithStat<>(
        caller.isPermittedBy(acl, Acl.ADMIN)
            ? acl.rules()
            : acl.rules().stream().map(Acls::maskDigest).toList(),
        ZnodeStat.of(node));
  }

  public int countDescendants(String text) {
    Path path = resolve(text);
    Node node = readable(path, Acl.READ);
    long count = path.isRoot() ? ZnodeVisibility.nodesBelowRoot(node) : node.subtreeNodes() - 1;
    return (int) Math.min(Integer.MAX_VALUE, count);
  }

  /** Lists the ephemeral nodes of the client's own session. */
  public List<String> ephemerals(String prefix) {
    Session session = state.sessions().get(client.sessionId());
    return session == null
        ? List.of()
        : session.ephemerals().stream()
            .map(path -> ZnodePaths.toClient(path).toString())
            .filter(path -> path.startsWith(prefix))
            .toList();
  }

  private Path resolve(@Nullable String text) {
    Path path = ZnodePaths.resolve(state, text);
    if (path == null) {
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
    return path;
  }

  private Node visible(Path path) {
    return caller.canSee(path) ? find(path, Acl.READ) : readable(path, Acl.READ);
  }

  private Node readable(Path path, int aclPermissions) {
    caller.require(Action.READ, path);
    return find(path, aclPermissions);
  }

  private Node find(Path path, int aclPermissions) {
    Node node = ZnodeVisibility.isHidden(path) ? null : state.tree().find(path);
    if (node == null) {
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
    if (!caller.isPermittedBy(Acl.of(node), aclPermissions)) {
      throw caller.denyByNode(Action.READ, path);
    }
    return ZnodeQuotas.withUsage(
        state, caller, path, CuratorInstances.render(state, path, node, client.sessionId()));
  }

  private void watchData(String path, boolean watch) {
    if (watch && watches != null) {
      watches.data.add(path, client, WatchMode.ONCE);
    }
  }
}

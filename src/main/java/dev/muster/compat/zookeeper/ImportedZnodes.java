package dev.muster.compat.zookeeper;

import dev.muster.compat.zookeeper.model.Acls;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeVisibility;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import org.pcollections.TreePMap;

/** Validates imported znodes by the same rules as znodes that a client creates. */
public final class ImportedZnodes {
  private ImportedZnodes() {}

  /**
   * Returns the znode as the tree stores it.
   *
   * @throws IllegalArgumentException if the path is reserved or the ACL is not supported
   * @throws dev.muster.store.core.InvalidPathException if the path has a character that the tree
   *     does not allow
   * @throws dev.muster.store.core.LimitExceededException if the path, data or ACL is too large
   */
  public static Change.Create validate(
      String clientPath, Bytes data, List<Acl.Rule> rules, NodeLifetime lifetime) {
    // Parsed twice, because escaping can take a path over the length limit.
    Path path = Path.of(ZnodePaths.toTree(State.EMPTY, Path.of(clientPath)).toString());
    if (ZnodeVisibility.isHidden(path)) {
      throw new IllegalArgumentException("The path is reserved for Muster.");
    }
    Acl acl = acl(rules);
    var open = new Change.Create(path, data, TreePMap.empty(), lifetime, false);
    Change.Create create = acl.equals(Acl.OPEN) ? open : open.with(Acl.ATTRIBUTE, acl.toString());
    Limits.check(new Command.Transact(List.of(), List.of(create)));
    return create;
  }

  private static Acl acl(List<Acl.Rule> rules) {
    try {
      return Acls.validate(rules, List.of());
    } catch (ZnodeException e) {
      List<String> schemes =
          rules.stream().map(rule -> rule.principal().scheme()).distinct().toList();
      throw new IllegalArgumentException(
          "The ACL is invalid or has an unsupported scheme: " + schemes + ".", e);
    }
  }
}

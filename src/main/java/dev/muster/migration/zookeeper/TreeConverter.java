package dev.muster.migration.zookeeper;

import dev.muster.compat.zookeeper.ImportedZnodes;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.StatPersisted;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Converts ZooKeeper's tree into Muster's, and lists every znode that it leaves out. */
final class TreeConverter {
  final List<ZnodeFinding> omitted = new ArrayList<>();
  final List<ZnodeFinding> unsupported = new ArrayList<>();

  private record Accepted(Change.Create content, SourceTree.Znode source) {}

  private final NavigableMap<String, Accepted> accepted = new TreeMap<>();

  Tree convert(SourceTree source, long lastZxid) throws IOException {
    source.znodes().forEach(this::classify);
    Map<Path, SortedMap<String, Node>> childrenByParent = new HashMap<>();
    SortedSet<Path> expiring = new TreeSet<>();
    for (Accepted znode : accepted.descendingMap().values()) {
      Change.Create content = znode.content;
      Path path = content.path();
      SortedMap<String, Node> children = childrenByParent.remove(path);
      Node node =
          Node.assemble(
              content.data(),
              content.attributes(),
              stat(znode.source, lastZxid),
              children == null ? TreePMap.empty() : TreePMap.fromSortedMap(children));
      if (path.isRoot()) {
        return new Tree(node, TreePSet.fromSortedSet(expiring));
      }
      childrenByParent
          .computeIfAbsent(path.parent(), parent -> new TreeMap<>())
          .put(path.name(), node);
      if (content.lifetime().isExpirable()) {
        expiring.add(path);
      }
    }
    throw new IOException("The znode / cannot be imported. " + unsupported.get(0).reason());
  }

  private void classify(String key, SourceTree.Znode znode) {
    String path = key.isEmpty() ? "/" : key;
    if (znode.lifetime() instanceof NodeLifetime.Ephemeral owner) {
      omitted.add(
          new ZnodeFinding(path, "Ephemeral, owned by session 0x%x.".formatted(owner.session())));
    } else if (path.equals("/zookeeper/config")) {
      omitted.add(new ZnodeFinding(path, "Describes the old ensemble."));
    } else if (!key.isEmpty() && !accepted.containsKey(SourceTree.parent(key))) {
      unsupported.add(new ZnodeFinding(path, "Its parent is not imported."));
    } else {
      List<Acl.Rule> acl = znode.acl().stream().map(TreeConverter::rule).toList();
      try {
        accepted.put(
            key,
            new Accepted(
                ImportedZnodes.validate(path, znode.data(), acl, znode.lifetime()), znode));
      } catch (IllegalArgumentException e) {
        unsupported.add(new ZnodeFinding(path, String.valueOf(e.getMessage())));
      }
    }
  }

  private static Acl.Rule rule(ACL entry) {
    String id = Objects.requireNonNullElse(entry.getId().getId(), "");
    return new Acl.Rule(
        entry.getPerms() & Acl.ALL, new Acl.Principal(entry.getId().getScheme(), id));
  }

  /** Uses mtime for the last child change, which ZooKeeper lacks. This keeps TTL deadlines. */
  private static Stat stat(SourceTree.Znode znode, long lastZxid) {
    StatPersisted stat = znode.stat();
    return new Stat(
        stat.getCzxid(),
        stat.getCtime(),
        stat.getMzxid(),
        stat.getMtime(),
        stat.getPzxid(),
        /* childrenMillis= */ stat.getMtime(),
        /* subtreeRevision= */ lastZxid,
        stat.getVersion(),
        stat.getAversion(),
        stat.getCversion(),
        znode.lifetime());
  }
}

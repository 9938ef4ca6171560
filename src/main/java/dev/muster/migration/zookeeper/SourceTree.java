package dev.muster.migration.zookeeper;

import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.NodeLifetime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's tree during recovery. As in its files, the root's path is the empty string.
 *
 * <p>Snapshots are fuzzy: they may already include some of the transactions that are replayed on
 * them. A change to a missing znode is therefore ignored, since a later transaction deletes that
 * znode, and a create replaces the whole subtree, since later transactions rebuild it.
 */
final class SourceTree {
  static final List<ACL> OPEN_ACL = List.of(new ACL(Acl.ALL, new Id("world", "anyone")));

  // The owner field holds a session id or one of these markers. A TTL is in the low 40 bits.
  static final long CONTAINER = Long.MIN_VALUE;
  static final long TTL = 0xffL << 56;
  private static final long TTL_MILLIS_MASK = (1L << 40) - 1;

  private final NavigableMap<String, Znode> znodes = new TreeMap<>();
  private final Map<Long, Set<String>> ephemerals = new HashMap<>();

  /** Unlike on the wire, the stat's {@code cversion} counts only the children that were created. */
  record Znode(Bytes data, List<ACL> acl, StatPersisted stat) {
    Znode(byte @Nullable [] data, List<ACL> acl, StatPersisted stat) {
      this(data == null ? Bytes.NONE : Bytes.wrap(data), acl, stat);
    }

    NodeLifetime lifetime() {
      long owner = stat.getEphemeralOwner();
      if (owner == 0) {
        return NodeLifetime.persistent();
      }
      if (owner == CONTAINER) {
        return NodeLifetime.container();
      }
      return (owner & ~TTL_MILLIS_MASK) == TTL
          ? new NodeLifetime.Ttl(owner & TTL_MILLIS_MASK)
          : new NodeLifetime.Ephemeral(owner);
    }

    long lastZxid() {
      return Math.max(stat.getMzxid(), stat.getPzxid());
    }
  }

  /** Creates the tree of a new server. */
  SourceTree() {
    for (String path : List.of("", "/zookeeper", "/zookeeper/quota")) {
      znodes.put(path, new Znode(Bytes.EMPTY, OPEN_ACL, new StatPersisted()));
    }
  }

  /** Returns all znodes by path, parents before their children. */
  Map<String, Znode> znodes() {
    return Collections.unmodifiableMap(znodes);
  }

  static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  void put(String path, Znode znode) {
    znodes.put(path, znode);
    if (znode.lifetime() instanceof NodeLifetime.Ephemeral owner) {
      ephemerals.computeIfAbsent(owner.session(), id -> new HashSet<>()).add(path);
    }
  }

  void create(
      TxnHeader header,
      String path,
      byte @Nullable [] data,
      List<ACL> acl,
      long owner,
      int parentCversion) {
    Znode parent = znodes.get(parent(path));
    if (parent == null) {
      return;
    }
    long zxid = header.getZxid();
    long time = header.getTime();
    if (parentCversion > parent.stat.getCversion()) {
      parent.stat.setCversion(parentCversion);
      parent.stat.setPzxid(zxid);
    }
    removeSubtree(path);
    put(
        path,
        new Znode(data, acl, new StatPersisted(zxid, zxid, time, time, 0, 0, 0, owner, zxid)));
  }

  void delete(String path, long zxid) {
    removeSubtree(path);
    Znode parent = znodes.get(parent(path));
    if (parent != null) {
      parent.stat.setPzxid(Math.max(zxid, parent.stat.getPzxid()));
    }
  }

  private void removeSubtree(String path) {
    znodes.remove(path);
    znodes.subMap(path + '/', path + (char) ('/' + 1)).clear();
  }

  void setData(TxnHeader header, SetDataTxn change) {
    update(
        change.getPath(),
        znode -> {
          znode.stat.setVersion(change.getVersion());
          znode.stat.setMzxid(header.getZxid());
          znode.stat.setMtime(header.getTime());
          return new Znode(change.getData(), znode.acl, znode.stat);
        });
  }

  void setAcl(SetACLTxn change) {
    update(
        change.getPath(),
        znode -> {
          znode.stat.setAversion(change.getVersion());
          return new Znode(znode.data, change.getAcl(), znode.stat);
        });
  }

  private void update(String path, UnaryOperator<Znode> change) {
    znodes.computeIfPresent(path.equals("/") ? "" : path, (key, znode) -> change.apply(znode));
  }

  void closeSession(long session, long zxid) {
    for (String path : ephemerals.getOrDefault(session, Set.of())) {
      Znode znode = znodes.get(path);
      if (znode != null && znode.stat.getEphemeralOwner() == session) {
        delete(path, zxid);
      }
    }
    ephemerals.remove(session);
  }

  /** Computes version 2 of the digest that ZooKeeper 3.6 and later log with each transaction. */
  long digest() {
    return znodes.entrySet().stream()
        .filter(entry -> !entry.getKey().startsWith("/zookeeper/"))
        .mapToLong(entry -> digest(entry.getKey(), entry.getValue()))
        .sum();
  }

  private static long digest(String path, Znode znode) {
    StatPersisted stat = znode.stat;
    var crc = new CRC32();
    crc.update(path.getBytes(StandardCharsets.UTF_8));
    crc.update(znode.data.array());
    crc.update(
        ByteBuffer.allocate(6 * Long.BYTES + 3 * Integer.BYTES)
            .putLong(stat.getCzxid())
            .putLong(stat.getMzxid())
            .putLong(stat.getPzxid())
            .putLong(stat.getCtime())
            .putLong(stat.getMtime())
            .putInt(stat.getVersion())
            .putInt(stat.getCversion())
            .putInt(stat.getAversion())
            .putLong(stat.getEphemeralOwner())
            .flip());
    return crc.getValue();
  }
}

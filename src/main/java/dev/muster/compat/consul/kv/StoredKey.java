package dev.muster.compat.consul.kv;

import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.config.ItemKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Scope;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that make up a key in one state. The item holds the value, and the flags as a label.
 * The lock is separate, so that locking a key publishes nothing.
 *
 * @param item null if the key does not exist
 */
record StoredKey(State state, String key, ItemKey id, @Nullable Node item) {
  static final String FLAGS_LABEL = "consul.flags";

  private static final String SESSION = "session";
  private static final String LOCK_INDEX = "lock-index";

  static StoredKey find(State state, String namespace, String key) {
    ItemKey id = new ItemKey(namespace, KeyNames.item(key));
    return new StoredKey(state, key, id, Configs.find(state, namespace, id.name()));
  }

  static StoredKey ofItem(State state, String namespace, String item) {
    return find(state, namespace, KeyNames.key(item));
  }

  Path lockPath() {
    return KvNodes.LOCKS.path(id.namespace(), id.name());
  }

  /** Returns the lock's node, which may be left from an item that another protocol deleted. */
  @Nullable Node lockNode() {
    return KvNodes.LOCKS.find(state, id.namespace(), id.name());
  }

  /** Returns the change that stores the lock. An empty session releases it. */
  Change putLock(String session, long lockIndex) {
    return new Change.Put(
        lockPath(),
        Bytes.EMPTY,
        Change.attributes(Map.of(SESSION, session, LOCK_INDEX, Long.toString(lockIndex))));
  }

  /** Returns guards on the item and its lock. */
  List<Guard> unchanged() {
    return List.of(
        Guard.asRead(id.path(), state.tree().find(id.path())),
        Guard.asRead(lockPath(), lockNode()));
  }

  /**
   * Returns guards on the lock alone. A lock ends with its item, so an item that has one must not
   * have been deleted and created again.
   */
  List<Guard> lockUnchanged() {
    Node lock = lockNode();
    Guard sameLock = Guard.asRead(lockPath(), lock);
    return item == null
            || lock == null
            || lock.stat().modifiedRevision() < item.stat().createdRevision()
        ? List.of(sameLock)
        : List.of(sameLock, new Guard.Created(id.path(), item.stat().createdRevision()));
  }

  /**
   * Returns the revision of the key's latest change. If the key is absent, that may be a change to
   * a sibling.
   */
  long index() {
    if (item == null) {
      return Math.max(
          Scope.NODE.lastChangeUpperBound(state, id.path()),
          Rollouts.lastChanged(state, id.namespace()));
    }
    return index(item, lockNode());
  }

  private long index(Node existing, @Nullable Node lock) {
    return Math.max(
        Math.max(
            existing.stat().modifiedRevision(), lock == null ? 0 : lock.stat().modifiedRevision()),
        Rollouts.lastChanged(state, id.namespace(), id.name()));
  }

  /** Returns the entry without its value, or null if the key does not exist. */
  @Nullable KvEntry entry() {
    if (item == null) {
      return null;
    }
    long created = item.stat().createdRevision();
    Node lock = lockNode();
    Map<String, String> lockAttributes =
        lock == null || lock.stat().modifiedRevision() < created ? Map.of() : lock.attributes();
    return new KvEntry(
        key,
        Bytes.EMPTY,
        flags(ItemMetadata.of(item.attributes())),
        lockAttributes.getOrDefault(SESSION, ""),
        Long.parseLong(lockAttributes.getOrDefault(LOCK_INDEX, "0")),
        created,
        index(item, lock));
  }

  static long flags(ItemMetadata metadata) {
    try {
      return Long.parseUnsignedLong(metadata.labels().getOrDefault(FLAGS_LABEL, "0"));
    } catch (NumberFormatException malformed) {
      return 0;
    }
  }
}

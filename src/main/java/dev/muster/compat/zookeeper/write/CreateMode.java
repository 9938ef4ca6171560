package dev.muster.compat.zookeeper.write;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodeLimits;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;

/**
 * The kind of node to create.
 *
 * @param flags as in ZooKeeper's {@code CreateMode}
 * @param ttlMillis negative for none
 * @param container set by the request type, whatever the flags say
 */
public record CreateMode(int flags, long ttlMillis, boolean container) {
  private static final int EPHEMERAL = 1;
  private static final int SEQUENTIAL = 2;
  private static final int EPHEMERAL_SEQUENTIAL = 3;
  public static final int CONTAINER = 4;
  private static final int TTL = 5;
  private static final int TTL_SEQUENTIAL = 6;

  public static boolean hasTtl(int flags) {
    return flags == TTL || flags == TTL_SEQUENTIAL;
  }

  boolean isSequential() {
    return flags == SEQUENTIAL || flags == EPHEMERAL_SEQUENTIAL || flags == TTL_SEQUENTIAL;
  }

  NodeLifetime lifetime(long session) {
    if (container) {
      return NodeLifetime.container();
    }
    if (hasTtl(flags)
        && ttlMillis >= Limits.NODE_TTL_MILLIS_MIN
        && ttlMillis <= ZnodeLimits.TTL_MILLIS_MAX) {
      return new NodeLifetime.Ttl(ttlMillis);
    }
    if (flags < 0 || flags > CONTAINER || ttlMillis >= 0) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    return flags == EPHEMERAL || flags == EPHEMERAL_SEQUENTIAL
        ? new NodeLifetime.Ephemeral(session)
        : NodeLifetime.persistent();
  }
}

package dev.muster.protocol.zookeeper;

import dev.muster.service.znode.ConsistentView;
import dev.muster.service.znode.ZnodeService;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What all connections of a node share. Any thread. */
final class ServerContext {
  private final ZnodeService znodes;
  private final ZooKeeperSettings settings;

  private final ServerStats stats = new ServerStats();
  private final FourLetterWords words = new FourLetterWords(this);
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  private volatile boolean isReadOnly;

  /** Which connection speaks for a session here. */
  private final Map<Long, Connection> holders = new ConcurrentHashMap<>();

  ServerContext(ZnodeService znodes, ZooKeeperSettings settings) {
    this.znodes = znodes;
    this.settings = settings;
  }

  ZnodeService znodes() {
    return znodes;
  }

  ZooKeeperSettings settings() {
    return settings;
  }

  ConsistentView view() {
    return znodes.view();
  }

  ServerStats stats() {
    return stats;
  }

  FourLetterWords words() {
    return words;
  }

  /** Whether this node has no majority, and serves those who only want to read. */
  boolean isReadOnly() {
    return isReadOnly;
  }

  void setReadOnly(boolean readOnly) {
    isReadOnly = readOnly;
  }

  /** All that are open. */
  Set<Connection> connections() {
    return connections;
  }

  /** A clock that only goes on. */
  long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** A connection speaks for a session from now on; the one that did before is closed. */
  void holds(Connection connection, long session) {
    Connection before = holders.put(session, connection);
    if (before != null && before != connection) {
      before.closeSoon();
    }
  }

  /** A connection is gone. Its session stays until it is silent for too long. */
  void left(Connection connection) {
    connections.remove(connection);
    holders.remove(connection.sessionId(), connection);
    view().removeWatches(connection);
  }
}

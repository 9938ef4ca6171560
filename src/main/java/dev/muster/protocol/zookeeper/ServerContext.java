package dev.muster.protocol.zookeeper;

import dev.muster.service.znode.ConsistentView;
import dev.muster.service.znode.ZnodeService;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The state that all connections of a node share. Thread-safe. */
final class ServerContext {
  private final ZnodeService znodes;
  private final ZooKeeperSettings settings;

  private final ServerStats stats = new ServerStats();
  private final FourLetterWords words = new FourLetterWords(this);
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  private volatile boolean isReadOnly;

  /** The connection that holds each session on this node. */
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

  /** Returns whether this node has no quorum and serves only read-only clients. */
  boolean isReadOnly() {
    return isReadOnly;
  }

  void setReadOnly(boolean readOnly) {
    isReadOnly = readOnly;
  }

  Set<Connection> connections() {
    return connections;
  }

  /** Returns monotonic time. */
  long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** Binds a session to a connection, and closes its previous connection. */
  void holds(Connection connection, long session) {
    Connection before = holders.put(session, connection);
    if (before != null && before != connection) {
      before.closeSoon();
    }
  }

  /** Unregisters a closed connection. Its session remains until it times out. */
  void left(Connection connection) {
    connections.remove(connection);
    holders.remove(connection.sessionId(), connection);
    view().removeWatches(connection);
  }
}

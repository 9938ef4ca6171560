package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.ZnodeService;
import dev.muster.compat.zookeeper.read.ConsistentView;
import dev.muster.protocol.zookeeper.ZooKeeperServer.InstanceListener;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.service.watch.Views;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The state that all connections of a node share. Thread-safe. */
final class ServerContext {
  private final ZnodeService znodes;
  private final Views responses = new Views();
  private final ZooKeeperSettings settings;
  private final @Nullable SaslAuthenticator sasl;

  private final ServerStats stats = new ServerStats();
  private final FourLetterWords fourLetterWords;
  private final Set<ZooKeeperClientConnection> connections = ConcurrentHashMap.newKeySet();

  private volatile boolean isReadOnly;
  private volatile InstanceListener instanceListener = (client, service, revision) -> {};

  /** The current connection of each session on this node. */
  private final Map<Long, ZooKeeperClientConnection> connectionsBySession =
      new ConcurrentHashMap<>();

  ServerContext(
      ZnodeService znodes,
      ZooKeeperSettings settings,
      @Nullable SaslAuthenticator sasl,
      Timer fsync) {
    this.znodes = znodes;
    this.settings = settings;
    this.sasl = sasl;
    this.fourLetterWords = new FourLetterWords(this, fsync);
  }

  ZnodeService znodes() {
    return znodes;
  }

  Views responses() {
    return responses;
  }

  ZooKeeperSettings settings() {
    return settings;
  }

  /** Returns null if SASL is off. */
  @Nullable SaslAuthenticator sasl() {
    return sasl;
  }

  ConsistentView view() {
    return znodes.view();
  }

  ServerStats stats() {
    return stats;
  }

  FourLetterWords fourLetterWords() {
    return fourLetterWords;
  }

  /** Returns whether this node has no quorum and serves only read-only clients. */
  boolean isReadOnly() {
    // The flag lags by up to one sweep, in which a node that is ready would turn clients away.
    return isReadOnly && znodes.clusterStatus().leader() == null;
  }

  void setReadOnly(boolean readOnly) {
    isReadOnly = readOnly;
  }

  InstanceListener instanceListener() {
    return instanceListener;
  }

  void setInstanceListener(InstanceListener listener) {
    instanceListener = listener;
  }

  Set<ZooKeeperClientConnection> connections() {
    return connections;
  }

  long monotonicMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** Binds a session to a connection, and closes its previous connection. */
  void bindSession(ZooKeeperClientConnection connection, long session) {
    ZooKeeperClientConnection previous = connectionsBySession.put(session, connection);
    if (previous != null && previous != connection) {
      previous.closeAsync();
    }
  }

  /** Unregisters a closed connection. Its session remains until it times out. */
  void unregister(ZooKeeperClientConnection connection) {
    connections.remove(connection);
    connectionsBySession.remove(connection.sessionId(), connection);
    view().removeWatches(connection);
  }
}

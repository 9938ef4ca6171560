package dev.muster.protocol.zookeeper;

import dev.muster.core.Acl;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Guard;
import dev.muster.core.Life;
import dev.muster.core.Reply;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.RefusedException;
import dev.muster.ledger.UnavailableException;
import dev.muster.session.Sessions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** What all connections of a node share. Any thread. */
final class ServerContext {
  private final Ledger ledger;
  private final Sessions sessions;
  private final ZooKeeperSettings settings;
  private final Visitors visitors;
  private final View view;
  private final Quotas quotas;

  private final ServerStats figures = new ServerStats();
  private final FourLetterWords words = new FourLetterWords(this);
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  private volatile boolean isReadOnly;

  /** Which connection speaks for a session here. */
  private final Map<Long, Connection> holders = new ConcurrentHashMap<>();

  ServerContext(Ledger ledger, Sessions sessions, Visitors visitors, ZooKeeperSettings settings) {
    this.ledger = ledger;
    this.sessions = sessions;
    this.settings = settings;
    this.visitors = visitors;
    this.view = new View(ledger);
    this.quotas = new Quotas(settings.enforcesQuotas());
  }

  Ledger ledger() {
    return ledger;
  }

  Sessions sessions() {
    return sessions;
  }

  ZooKeeperSettings settings() {
    return settings;
  }

  Visitors visitors() {
    return visitors;
  }

  View view() {
    return view;
  }

  Quotas quotas() {
    return quotas;
  }

  ServerStats figures() {
    return figures;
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

  /**
   * Sees to it that the nodes are there that every client expects. What is submitted after this
   * finds them.
   */
  void ensureOwnNodes() {
    if (ledger.local().tree().find(Names.CONFIG) == null) {
      var unused =
          ledger.submit(
              new Command.Transact(
                  List.of(new Guard.Absent(Names.CONFIG)),
                  List.of(
                      new Change.Ensure(Names.QUOTA, Life.persistent()),
                      new Change.Ensure(Names.CONFIG, Life.persistent()),
                      new Change.Protect(Names.CONFIG, Acl.READABLE))));
    }
  }

  /** The session lives. */
  void heard(long session) {
    try {
      sessions.heard(session);
    } catch (UnavailableException leaderless) {
      // Nobody can hear it, and nobody can end it; the server sends its client away if it lasts.
    }
  }

  /** A connection speaks for a session from now on; the one that did before is closed. */
  void holds(Connection connection, long session) {
    Connection before = holders.put(session, connection);
    if (before != null && before != connection) {
      before.closeSoon();
    }
  }

  /** Ends a session, if the connection still speaks for it; answers the revision. */
  CompletableFuture<Long> close(Connection.Held held) {
    return ledger
        .submit(
            new Command.CloseSessions(
                List.of(new Guard.SessionHeld(held.session(), held.holder())),
                List.of(held.session())))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Done done) {
                return done.revision();
              }
              throw new RefusedException((Reply.Refused) reply);
            });
  }

  /** A connection is gone. Its session stays until it is silent for too long. */
  void left(Connection connection) {
    connections.remove(connection);
    holders.remove(connection.session(), connection);
    view.watching(
        watches -> {
          watches.removeAll(connection);
          return true;
        });
  }
}

package dev.muster.compat.zookeeper;

import dev.muster.compat.zookeeper.model.ZnodeLimits;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.read.ConsistentView;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.SessionErrors;
import dev.muster.store.session.SessionId;
import dev.muster.store.session.SessionKind;
import dev.muster.store.session.Sessions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Opens, resumes and closes sessions. If a future fails, the client should try another node. */
public final class ZnodeSessions {
  private final ReplicatedStore store;
  private final Sessions sessions;
  private final ConsistentView view;

  ZnodeSessions(ReplicatedStore store, Sessions sessions, ConsistentView view) {
    this.store = store;
    this.sessions = sessions;
    this.view = view;
  }

  /** Returns the unit, in milliseconds, to which a session's expiry is rounded up. */
  public static ToLongFunction<Session> expiryGranularity(Duration tick) {
    long tickMillis = Math.max(1, tick.toMillis());
    return session -> SessionKind.of(session) == SessionKind.ZOOKEEPER ? tickMillis : 1;
  }

  /** Waits briefly for this node to reach the newest revision that a client has seen. */
  public CompletableFuture<?> catchUp(long revision) {
    return store.at(revision).orTimeout(ZnodeLimits.CATCH_UP_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  public CompletableFuture<ZnodeSession> open(int timeoutMillis, String address) {
    createSystemNodes();
    Command.OpenSession open =
        sessions.newSession(timeoutMillis, SessionKind.ZOOKEEPER.owner(address));
    var session = new ZnodeSession(open.id(), 0, timeoutMillis, open.secret());
    return store.submit(open).thenCompose(reply -> whenVisible(revision(reply), session));
  }

  /** Opens a session that is not replicated, for reading without a quorum. */
  public CompletableFuture<ZnodeSession> openReadOnly(int timeoutMillis, long seenRevision) {
    Command.OpenSession local = sessions.newSession(timeoutMillis, "");
    return whenVisible(
        seenRevision, new ZnodeSession(local.id(), 0, timeoutMillis, local.secret()));
  }

  /** Takes a session over from its previous connection, or returns {@link ZnodeSession#EXPIRED}. */
  public CompletableFuture<ZnodeSession> resume(long id, Bytes password, int timeoutMillis) {
    long holder = ThreadLocalRandom.current().nextLong() | 1; // Never 0, which is the first holder.
    var session = new ZnodeSession(id, holder, timeoutMillis, password);
    Session stored = store.local().sessions().get(id);
    // It may have just been opened on another node.
    return stored != null
        ? takeOver(stored, session)
        : store.linearizable().thenCompose(state -> takeOver(state.sessions().get(id), session));
  }

  private CompletableFuture<ZnodeSession> takeOver(@Nullable Session stored, ZnodeSession session) {
    var expired = CompletableFuture.completedFuture(ZnodeSession.EXPIRED);
    if (stored == null
        || !MessageDigest.isEqual(stored.secret().array(), session.password().array())) {
      return expired;
    }
    // If the renewal finds that the session has ended, the command is rejected.
    var hold = new Command.HoldSession(session.id(), session.holder());
    var held = sessions.renew(session.id()).thenCompose(renewed -> store.submit(hold));
    if (stored.ttlMillis() != session.timeoutMillis()) {
      var setTimeout = new Command.SetTimeToLive(session.id(), session.timeoutMillis());
      held = held.thenCompose(reply -> store.submit(setTimeout));
    }
    return held.thenCompose(reply ->
        reply instanceof Reply.Done done ? whenVisible(done.revision(), session) : expired);
  }

  /** Renews the session. Fails if it has ended or no leader confirms the renewal. */
  public CompletableFuture<Void> renew(ZnodeSession session) {
    return sessions
        .renew(session.id())
        .thenAccept(renewed -> {
          if (!renewed) {
            throw SessionErrors.noSession(SessionId.format(session.id()));
          }
        });
  }

  /** Returns false if the session has ended or moved to another connection. */
  public boolean isHeld(ZnodeSession session) {
    Session stored = store.local().sessions().get(session.id());
    return stored != null && stored.holder() == session.holder();
  }

  /** Ends a session unless it has moved, and returns the revision. */
  public CompletableFuture<Long> close(ZnodeSession session) {
    var close = new Command.CloseSessions(List.of(session.guard()), List.of(session.id()));
    return store.submit(close).thenApply(ZnodeSessions::revision);
  }

  /**
   * Creates {@code /zookeeper} and its children if needed. Commands apply in order, so the next
   * session finds them.
   */
  private void createSystemNodes() {
    if (store.local().tree().find(ZnodePaths.CONFIG) == null) {
      var _ =
          store.submit(
              new Command.Transact(
                  List.of(new Guard.Absent(ZnodePaths.CONFIG)),
                  List.of(
                      new Change.Ensure(ZnodePaths.QUOTA, NodeLifetime.persistent()),
                      new Change.Ensure(ZnodePaths.CONFIG, NodeLifetime.persistent()),
                      new Change.SetAcl(ZnodePaths.CONFIG, Acl.READABLE))));
    }
  }

  private CompletableFuture<ZnodeSession> whenVisible(long revision, ZnodeSession session) {
    CompletableFuture<ZnodeSession> visible = new CompletableFuture<>();
    view.whenAt(revision, () -> visible.complete(session));
    return visible;
  }

  private static long revision(Reply reply) {
    return RejectedException.requireDone(reply).revision();
  }
}

package dev.muster.store.session;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import dev.muster.store.core.PlainText;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.write.RetryLoop;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Opens, renews and closes sessions. Non-blocking and thread-safe. Futures fail like those of
 * {@link ReplicatedStore}, or with {@link MusterException} or {@link RejectedException} on a
 * rejection.
 */
public final class Sessions {
  private static final int OPEN_ATTEMPTS_MAX = 3;

  private final ReplicatedStore store;
  private final Heartbeats heartbeats;
  private final SecureRandom random;

  public Sessions(ReplicatedStore store, Heartbeats heartbeats) {
    this(store, heartbeats, new SecureRandom());
  }

  /** Takes the source of ids and secrets, which a simulation seeds. */
  public Sessions(ReplicatedStore store, Heartbeats heartbeats, SecureRandom random) {
    this.random = random;
    this.store = store;
    this.heartbeats = heartbeats;
  }

  /** A new session. This is the only result that includes its secret. */
  public record Opened(long id, String secret, long ttlMillis, long revision) {
    /** Omits the secret. */
    @Override
    public String toString() {
      return "Opened[" + SessionId.format(id) + "]";
    }
  }

  /**
   * Opens a session, which expires after its TTL without a heartbeat.
   *
   * @throws dev.muster.store.core.LimitExceededException if the TTL or the owner is outside its
   *     limits
   * @throws MusterException if the owner is not {@link PlainText}
   */
  public CompletableFuture<Opened> open(long ttlMillis, String owner) {
    PlainText.firstInvalidIndex(owner)
        .ifPresent(index -> {
          throw new MusterException(
              ErrorCode.INVALID_FIELD, "Invalid owner: " + PlainText.describe(owner, index) + ".");
        });
    return RetryLoop.repeat(
            OPEN_ATTEMPTS_MAX,
            () -> {
              Command.OpenSession open = newSession(ttlMillis, owner);
              return store.submit(open).thenApply(reply -> new OpenAttempt(open, reply));
            },
            OpenAttempt::isIdTaken)
        .thenApply(OpenAttempt::toOpened);
  }

  private record OpenAttempt(Command.OpenSession open, Reply reply) {
    boolean isIdTaken() {
      return reply instanceof Reply.Rejected rejected
          && rejected.reason() == RejectionReason.SESSION_EXISTS;
    }

    Opened toOpened() {
      long revision = RejectedException.requireDone(reply).revision();
      return new Opened(open.id(), SessionSecret.format(open.secret()), open.ttlMillis(), revision);
    }
  }

  /** Returns a command that opens a session with an unguessable id and secret. */
  public Command.OpenSession newSession(long ttlMillis, String owner) {
    long id;
    do {
      id = random.nextLong() & Long.MAX_VALUE;
    } while (id == 0);
    Bytes secret = SessionSecret.random(random);
    return new Command.OpenSession(id, ttlMillis, owner, secret);
  }

  /** Authenticates and {@linkplain #renew renews} the session. */
  public CompletableFuture<Session> keepAlive(long id, String secret) {
    return authenticate(id, secret)
        .thenCompose(heartbeats::renew)
        .thenApply(recorded -> find(store.local(), id));
  }

  /**
   * Renews a session that this node has seen, without writing to the Raft log. Completes with false
   * if it has ended, and fails with {@link UnavailableException} if no leader confirms the renewal.
   */
  public CompletableFuture<Boolean> renew(long id) {
    Session session = store.local().sessions().get(id);
    return session == null
        ? CompletableFuture.completedFuture(false)
        : heartbeats.renew(session).thenApply(recorded -> store.local().sessions().containsKey(id));
  }

  /** Returns the handle with which a stream keeps a session alive. */
  public KeptSession keep(long id, long ttlMillis) {
    return new KeptSession() {
      @Override
      public long id() {
        return id;
      }

      @Override
      public long ttlMillis() {
        return ttlMillis;
      }

      @Override
      public boolean hasEnded() {
        return !store.local().sessions().containsKey(id);
      }

      @Override
      public CompletableFuture<Boolean> renew() {
        return Sessions.this.renew(id);
      }

      @Override
      public CompletableFuture<?> end() {
        return Sessions.this.end(id);
      }
    };
  }

  /** Returns the time until the session expires, if this node is the leader and tracks it. */
  public OptionalLong millisLeft(long id) {
    return heartbeats.millisLeft(id);
  }

  /** Ends the session and deletes the nodes that it owns. */
  public CompletableFuture<Reply.Done> close(long id, String secret) {
    return authenticate(id, secret).thenCompose(session -> end(id));
  }

  /** Like {@link #close}, for a caller that is already authorized. */
  public CompletableFuture<Reply.Done> end(long id) {
    return store
        .submit(new Command.CloseSessions(List.of(), List.of(id)))
        .thenApply(RejectedException::requireDone);
  }

  /** Returns the session, or fails if it does not exist or the secret is wrong. */
  public CompletableFuture<Session> authenticate(long id, String secret) {
    return find(id)
        .thenApply(session -> {
          if (!SessionSecret.matches(session, secret)) {
            throw new MusterException(
                ErrorCode.INVALID_SECRET,
                "The secret does not match session "
                    + SessionId.format(id)
                    + ". Send the secret returned when the session was opened.");
          }
          return session;
        });
  }

  /**
   * Returns the session, or fails if a linearizable read does not find it. A local miss is not
   * enough: it may have just been opened on another node.
   */
  public CompletableFuture<Session> find(long id) {
    Session known = store.local().sessions().get(id);
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    return store.linearizable().thenApply(state -> find(state, id));
  }

  private static Session find(State state, long id) {
    Session session = state.sessions().get(id);
    if (session == null) {
      throw SessionErrors.noSession(SessionId.format(id));
    }
    return session;
  }
}

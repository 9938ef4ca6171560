package dev.muster.session;

import dev.muster.core.Bytes;
import dev.muster.core.Command;
import dev.muster.core.PlainText;
import dev.muster.core.Refusal;
import dev.muster.core.Reply;
import dev.muster.core.Session;
import dev.muster.core.State;
import dev.muster.duty.Heartbeats;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.RefusedException;
import dev.muster.ledger.RetryLoop;
import dev.muster.ledger.UnavailableException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Opens, renews and closes sessions. Non-blocking and thread-safe. Futures fail like those of
 * {@link Ledger}, or with {@link SessionException} or {@link RefusedException} on a rejection.
 */
public final class Sessions {
  private static final int OPEN_ATTEMPTS_MAX = 3;

  private final Ledger ledger;
  private final Heartbeats heartbeats;
  private final SecureRandom random = new SecureRandom();

  public Sessions(Ledger ledger, Heartbeats heartbeats) {
    this.ledger = ledger;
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

  public record Closed(long id, long revision) {}

  /**
   * Opens a session, which expires after its TTL without a heartbeat.
   *
   * @throws dev.muster.core.LimitExceededException if the TTL or the owner is outside its limits
   * @throws SessionException if the owner is not {@link PlainText}
   */
  public CompletableFuture<Opened> open(long ttlMillis, String owner) {
    PlainText.firstFault(owner)
        .ifPresent(
            fault -> {
              throw SessionException.invalidOwner(PlainText.describe(owner, fault));
            });
    return RetryLoop.repeat(
            OPEN_ATTEMPTS_MAX,
            () -> {
              Command.OpenSession open = newSession(ttlMillis, owner);
              return ledger.submit(open).thenApply(reply -> new OpenAttempt(open, reply));
            },
            OpenAttempt::isIdTaken)
        .thenApply(last -> last.opened(ttlMillis));
  }

  private record OpenAttempt(Command.OpenSession open, Reply reply) {
    boolean isIdTaken() {
      return reply instanceof Reply.Refused refused && refused.why() == Refusal.SESSION_EXISTS;
    }

    Opened opened(long ttlMillis) {
      if (reply instanceof Reply.Done done) {
        return new Opened(
            open.id(), SessionSecret.format(open.secret()), ttlMillis, done.revision());
      }
      throw new RefusedException((Reply.Refused) reply);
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
        .thenApply(recorded -> find(ledger.local(), id));
  }

  /**
   * Renews a session that this node has seen, without writing to the Raft log. Yields false if it
   * has ended, and fails with {@link UnavailableException} if no leader confirms the renewal.
   */
  public CompletableFuture<Boolean> renew(long id) {
    Session session = ledger.local().sessions().get(id);
    return session == null
        ? CompletableFuture.completedFuture(false)
        : heartbeats
            .renew(session)
            .thenApply(recorded -> ledger.local().sessions().containsKey(id));
  }

  /** Ends the session and deletes the nodes that it owns. */
  public CompletableFuture<Closed> close(long id, String secret) {
    return authenticate(id, secret).thenCompose(session -> end(id));
  }

  /** Like {@link #close}, for a caller that is already authorized. */
  public CompletableFuture<Closed> end(long id) {
    return ledger
        .submit(new Command.CloseSessions(List.of(), List.of(id)))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Done done) {
                return new Closed(id, done.revision());
              }
              throw new RefusedException((Reply.Refused) reply);
            });
  }

  /** Returns the session, or fails if it does not exist or the secret is wrong. */
  public CompletableFuture<Session> authenticate(long id, String secret) {
    return find(id)
        .thenApply(
            session -> {
              if (!SessionSecret.matches(session, secret)) {
                throw SessionException.wrongSecret(id);
              }
              return session;
            });
  }

  /**
   * Returns the session, or fails if a linearizable read does not find it. A local miss is not
   * enough: it may have just been opened on another node.
   */
  public CompletableFuture<Session> find(long id) {
    Session known = ledger.local().sessions().get(id);
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    return ledger.fresh().thenApply(state -> find(state, id));
  }

  private static Session find(State state, long id) {
    Session session = state.sessions().get(id);
    if (session == null) {
      throw SessionException.noSession(SessionId.format(id));
    }
    return session;
  }
}

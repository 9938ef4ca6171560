package dev.muster.service.session;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.access.permission.Address;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Seconds;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.SessionId;
import dev.muster.store.session.Sessions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Opens, renews and closes sessions. A session's secret protects it from other callers. */
@Singleton
public class SessionService {
  private static final Address SESSIONS = Address.of("sessions");
  private static final int PATHS_MAX = 100;

  private final ReplicatedStore store;
  private final Sessions sessions;
  private final BlockingQueries queries;
  private final WaitingCalls waiting;

  SessionService(
      ReplicatedStore store, Sessions sessions, BlockingQueries queries, WaitingCalls waiting) {
    this.store = store;
    this.sessions = sessions;
    this.queries = queries;
    this.waiting = waiting;
  }

  public record SessionOpened(String id, String secret, Number ttlSeconds, long revision) {
    /** Omits the secret. */
    @Override
    public String toString() {
      return "SessionOpened[" + id + "]";
    }
  }

  public record SessionSummary(
      String id,
      String owner,
      Number ttlSeconds,
      long openedMillis,
      long nodes,
      @Nullable Long millisLeft) {}

  @Schema(requiredProperties = {"id", "owner", "ttlSeconds", "openedMillis", "nodes", "paths"})
  public record SessionDetail(@JsonUnwrapped SessionSummary summary, List<String> paths) {}

  public record SessionPage(List<SessionSummary> sessions, long total, @Nullable String next) {}

  public record SessionRenewed(String id, Number ttlSeconds) {}

  public record SessionClosed(String id, long revision) {}

  public Uni<Versioned<SessionOpened>> open(Call call, long ttlMillis, String owner) {
    return call.perform(Action.SESSION_CREATE, Address.ALL)
        .submit(() -> sessions.open(ttlMillis, owner), SessionService::opened);
  }

  public Uni<Versioned<SessionPage>> list(Call call, Cursor cursor, ReadOptions options) {
    long after =
        cursor.after().isEmpty() ? 0 : SessionId.parse(cursor.after()).orElseThrow(Cursor::invalid);
    return call.perform(Action.READ, SESSIONS)
        .run(() -> queries.read(call, options, state -> page(state, cursor, after)));
  }

  public Uni<Versioned<SessionDetail>> get(Call call, long id, ReadOptions options) {
    return call.perform(Action.READ, SESSIONS)
        .run(() -> queries.read(call, options, state -> detail(state, id)));
  }

  public Uni<Versioned<SessionRenewed>> renew(Call call, long id, String secret) {
    return call.perform(Action.SESSION_PUT, Address.ALL)
        .submit(
            () -> sessions.keepAlive(id, secret),
            session ->
                Versioned.at(
                    store.local().revision(),
                    new SessionRenewed(
                        SessionId.format(id), Seconds.ofMillis(session.ttlMillis()))));
  }

  /** Renews a session, and returns a handle that keeps renewing it for an open connection. */
  public Uni<Versioned<KeepAlive>> keepAlive(Call call, long id, String secret) {
    return call.perform(Action.SESSION_STREAM, Address.ALL)
        .submit(
            () -> sessions.keepAlive(id, secret),
            session ->
                Versioned.at(
                    store.local().revision(),
                    new KeepAlive(waiting, call, sessions.keep(id, session.ttlMillis()))));
  }

  /** Ends a session and deletes its ephemeral nodes. */
  public Uni<Versioned<SessionClosed>> close(Call call, long id, String secret) {
    return call.perform(Action.SESSION_DELETE, Address.ALL)
        .submit(() -> sessions.close(id, secret), done -> closed(id, done.revision()));
  }

  /** Ends a session for an administrator, who does not have its secret. */
  public Uni<Versioned<SessionClosed>> forceClose(Call call, long id) {
    return call.perform(Action.SESSION_FORCE_DELETE, SESSIONS)
        .submit(
            () ->
                sessions
                    .find(id)
                    .thenCompose(session -> {
                      call.recordAuditDetails(
                          Action.SESSION_FORCE_DELETE,
                          "sessions/" + SessionId.format(id),
                          Map.of("owner", session.owner()));
                      return sessions.end(id);
                    }),
            done -> closed(id, done.revision()));
  }

  private static Versioned<SessionClosed> closed(long id, long revision) {
    return Versioned.at(revision, new SessionClosed(SessionId.format(id), revision));
  }

  private static Versioned<SessionOpened> opened(Sessions.Opened done) {
    var value =
        new SessionOpened(
            SessionId.format(done.id()),
            done.secret(),
            Seconds.ofMillis(done.ttlMillis()),
            done.revision());
    return Versioned.at(done.revision(), value).createdIf(true);
  }

  private SessionPage page(State state, Cursor cursor, long after) {
    int limit = cursor.limit();
    List<SessionSummary> found =
        state.sessions().tailMap(after, false).values().stream()
            .limit(limit + 1L)
            .map(this::summary)
            .toList();
    return new SessionPage(
        found.subList(0, Math.min(limit, found.size())),
        state.sessions().size(),
        cursor.next(found, limit, SessionSummary::id));
  }

  private SessionDetail detail(State state, long id) {
    Session session = state.sessions().get(id);
    if (session == null) {
      throw new MusterException(
          ErrorCode.UNKNOWN_SESSION,
          "Session " + SessionId.format(id) + " does not exist or has ended.");
    }
    return new SessionDetail(
        summary(session),
        session.ephemerals().stream().limit(PATHS_MAX).map(Object::toString).toList());
  }

  private SessionSummary summary(Session session) {
    OptionalLong left = sessions.millisLeft(session.id());
    return new SessionSummary(
        SessionId.format(session.id()),
        session.owner(),
        Seconds.ofMillis(session.ttlMillis()),
        session.openedMillis(),
        session.ephemerals().size(),
        left.isPresent() ? left.getAsLong() : null);
  }
}

package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The sessions that a client keeps alive. Thread-safe. */
final class SessionManager {
  private final Muster.ClientContext context;
  private final WatchRegistry watches;
  private final Set<DefaultSession> sessions = new HashSet<>();
  private boolean closed;

  SessionManager(Muster.ClientContext context, WatchRegistry watches) {
    this.context = context;
    this.watches = watches;
    context.calls().cluster().onMove(() -> openSessions().forEach(DefaultSession::onClusterMove));
  }

  Session open(Duration ttl) {
    long seconds = ttl.toSeconds();
    if (!ttl.equals(Duration.ofSeconds(seconds))
        || seconds < Limits.SESSION_TTL_SECONDS_MIN
        || seconds > Limits.SESSION_TTL_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "the session TTL must be "
              + Limits.SESSION_TTL_SECONDS_MIN
              + " to "
              + Limits.SESSION_TTL_SECONDS_MAX
              + " whole seconds, not "
              + ttl);
    }
    checkCanOpen();
    long ttlMillis = seconds * 1_000;
    long sentMillis = context.timer().nowMillis();
    String body =
        "{\"ttlSeconds\":" + seconds + ",\"owner\":" + Json.quote(context.clientName()) + "}";
    // A retry may open a second session, but the orphan holds nothing and expires.
    Call call =
        Call.write("POST", "sessions", body.getBytes(StandardCharsets.UTF_8), true)
            .withHeader("Content-Type", "application/json");
    ApiResponse opened =
        awaitSuccess(context.calls().callWithRetries(call, context.operationTimeoutMillis()));
    String id = JsonBody.of(opened).text("id");
    String secret = JsonBody.of(opened).text("secret");
    if (context.timer().nowMillis() - sentMillis
        >= ttlMillis / 3) { // Retries used part of the TTL.
      sentMillis = context.timer().nowMillis();
      var unused =
          awaitSuccess(
              context
                  .calls()
                  .tryEachServer(
                      DefaultSession.keepAliveCall(id, secret),
                      DefaultSession.heartbeatTimeoutMillis(ttlMillis)));
    }
    DefaultSession session =
        new DefaultSession(
            context, watches, opened.cluster(), id, secret, ttlMillis, sentMillis, this::remove);
    synchronized (this) {
      checkCanOpen();
      sessions.add(session);
    }
    session.start();
    return session;
  }

  private synchronized void checkCanOpen() {
    if (closed) {
      throw new IllegalStateException("this client is closed");
    }
    if (sessions.size() >= Limits.SESSIONS_MAX) {
      throw new MusterException(
          MusterException.LIMIT_EXCEEDED,
          "a client can have at most " + Limits.SESSIONS_MAX + " sessions open");
    }
  }

  private static ApiResponse awaitSuccess(CompletableFuture<ApiResponse> future) {
    ApiResponse response = Futures.join(future);
    if (!response.isSuccess()) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    }
    return response;
  }

  boolean holdsLocks() {
    return openSessions().stream().anyMatch(session -> session.holdings().holdsLocks());
  }

  private synchronized List<DefaultSession> openSessions() {
    return List.copyOf(sessions);
  }

  private synchronized void remove(DefaultSession session) {
    sessions.remove(session);
  }

  CompletableFuture<Void> closeAsync() {
    List<DefaultSession> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(sessions);
    }
    CompletableFuture<?>[] closing =
        open.stream().map(DefaultSession::closeAsync).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(closing);
  }
}

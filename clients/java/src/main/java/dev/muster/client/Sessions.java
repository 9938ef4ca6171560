package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The sessions that a client keeps alive. Thread-safe. */
final class Sessions {
  private static final Logger LOG = System.getLogger(Sessions.class.getName());

  private final Muster.Parts parts;
  private final Followers followers;
  private final Set<KeptSession> all = new HashSet<>();
  private boolean closed;

  Sessions(Muster.Parts parts, Followers followers) {
    this.parts = parts;
    this.followers = followers;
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
    demandRoom();
    long ttlMillis = seconds * 1_000;
    long sentMillis = parts.timer().nowMillis();
    String body =
        "{\"ttlSeconds\":" + seconds + ",\"owner\":" + Json.quote(parts.clientName()) + "}";
    // Sent twice it opens two, of which the one that nobody knows holds nothing, and runs out.
    Call call =
        Call.write("POST", "sessions", body.getBytes(StandardCharsets.UTF_8), true)
            .withHeader("Content-Type", "application/json");
    Answer opened = done(parts.calls().call(call, parts.operationTimeoutMillis()));
    String id = Body.of(opened).text("id");
    String secret = Body.of(opened).text("secret");
    if (parts.timer().nowMillis() - sentMillis >= ttlMillis / 3) { // of which tries took a part
      sentMillis = parts.timer().nowMillis();
      var unused =
          done(parts.calls().round(KeptSession.keep(id, secret), KeptSession.tryMillis(ttlMillis)));
    }
    KeptSession session =
        new KeptSession(parts, followers, id, secret, ttlMillis, sentMillis, this::forget);
    synchronized (this) {
      demandRoom();
      all.add(session);
    }
    session.begin();
    return session;
  }

  private synchronized void demandRoom() {
    if (closed) {
      throw new IllegalStateException("this client is closed");
    }
    if (all.size() >= Limits.SESSIONS_MAX) {
      throw new MusterException(
          MusterException.LIMIT_EXCEEDED,
          "a client can have at most " + Limits.SESSIONS_MAX + " sessions open");
    }
  }

  private static Answer done(CompletableFuture<Answer> future) {
    Answer answer = Futures.join(future);
    if (!answer.isDone()) {
      throw answer.exception(Outcome.NOT_DONE);
    }
    return answer;
  }

  private synchronized void forget(KeptSession session) {
    all.remove(session);
  }

  void close() {
    List<KeptSession> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(all);
    }
    CompletableFuture<?>[] closing =
        open.stream().map(KeptSession::closeLater).toArray(CompletableFuture<?>[]::new);
    CompletableFuture<Void> done = CompletableFuture.allOf(closing).thenApply(all_ -> null);
    Timer.Task timeout = parts.timer().after(parts.closeTimeoutMillis(), () -> done.complete(null));
    try {
      Futures.join(done);
    } catch (MusterException interrupted) {
      LOG.log(Level.WARNING, "Closing was interrupted; open sessions will expire after their TTL");
    } finally {
      timeout.cancel();
    }
  }
}

package dev.muster.service.access;

import dev.muster.access.user.SsoSessions;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads and writes {@link SsoSessions}. It runs before authentication, so a session's secret is the
 * only credential.
 */
@Singleton
public class SsoSessionService {
  private final SsoSessions sessions;
  private final BlockingQueries queries;

  SsoSessionService(SsoSessions sessions, BlockingQueries queries) {
    this.sessions = sessions;
    this.queries = queries;
  }

  /** Returns a new secret for the user who has this subject id at the identity provider. */
  public String newSecret(String subject) {
    return sessions.newSecret(subject);
  }

  /** Creates or replaces a session, and returns the revision to pass to {@link #find}. */
  public Uni<Long> put(String secret, String content, Duration ttl) {
    return toUni(sessions.put(secret, content, ttl));
  }

  /** Reads a session once this node has applied the revision that wrote it. */
  public Uni<Optional<String>> find(Call call, String secret, long revision) {
    return queries
        .state(call, ReadOptions.LOCAL.atLeast(revision))
        // A cookie from a cluster that was since rebuilt must not lock its browser out.
        .onFailure(failure ->
            failure instanceof MusterException error
                && error.code() == ErrorCode.REVISION_NOT_REACHED)
        .recoverWithUni(
            () -> queries.state(call, new ReadOptions(true, 0, List.of(), Duration.ZERO)))
        .map(state -> Optional.ofNullable(SsoSessions.content(state, secret)));
  }

  public Uni<Void> delete(String secret) {
    return toUni(sessions.delete(secret)).replaceWithVoid();
  }

  private static <T> Uni<T> toUni(CompletionStage<T> write) {
    return Workers.resumeOnEventLoop(Uni.createFrom().completionStage(write))
        .onFailure()
        .transform(Errors::of);
  }
}

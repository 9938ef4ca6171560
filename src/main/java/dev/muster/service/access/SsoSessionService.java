package dev.muster.service.access;

import dev.muster.access.AccessLimits;
import dev.muster.access.token.BearerSecret;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Replicates single sign-on sessions that are too large for a cookie. It runs before
 * authentication, so a session's secret is the only credential.
 */
@Singleton
public class SsoSessionService {
  /** Outside /muster/access, where every refresh would make all open streams reauthorize. */
  private static final Path PATH = Path.of("/muster/sso-sessions");

  private static final String SECRET_PREFIX = "muster-sso_";

  private final OptimisticWriter writer;
  private final SecureRandom random = new SecureRandom();
  private final BlockingQueries queries;

  SsoSessionService(OptimisticWriter writer, BlockingQueries queries) {
    this.writer = writer;
    this.queries = queries;
  }

  /** Returns a new secret for the user who has this subject id at the identity provider. */
  public String newSecret(String subject) {
    String user = UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8)).toString();
    return BearerSecret.create(SECRET_PREFIX, user, random).text();
  }

  /**
   * Creates or replaces a session, and returns the revision to pass to {@link #find}. If the user
   * is at the session limit, evicts the least recently written session.
   */
  public Uni<Long> put(String secret, String content, Duration ttl) {
    Path path = Objects.requireNonNull(path(secret));
    Path user = path.parent();
    return toUni(
        writer.run(
            user,
            state -> {
              Node sessions = state.tree().find(user);
              List<Change> changes = new ArrayList<>();
              changes.add(new Change.Ensure(PATH, NodeLifetime.persistent()));
              changes.add(new Change.Ensure(user, NodeLifetime.container()));
              if (state.tree().find(path) != null) {
                changes.add(new Change.Delete(path));
              } else if (sessions != null
                  && sessions.children().size() >= AccessLimits.SESSIONS_PER_USER_MAX) {
                changes.add(new Change.Delete(user.child(oldest(sessions))));
              }
              changes.add(
                  new Change.Create(
                      path,
                      Bytes.utf8(content),
                      TreePMap.empty(),
                      new NodeLifetime.Ttl(ttl.toMillis()),
                      false));
              Guard unchanged =
                  sessions == null
                      ? new Guard.Absent(user)
                      : new Guard.Unchanged(user, sessions.stat().subtreeRevision());
              return new WriteDecision.Submit<>(
                  new Command.Transact(List.of(unchanged), changes), Reply.Done::revision);
            }));
  }

  /** Reads a session once this node has applied the revision that wrote it. */
  public Uni<Optional<String>> find(Call call, String secret, long revision) {
    return queries
        .state(call, ReadOptions.LOCAL.atLeast(revision))
        // A cookie from a cluster that was since rebuilt must not lock its browser out.
        .onFailure(
            failure ->
                failure instanceof MusterException error
                    && error.code() == ErrorCode.REVISION_NOT_REACHED)
        .recoverWithUni(
            () -> queries.state(call, new ReadOptions(true, 0, List.of(), Duration.ZERO)))
        .map(state -> Optional.ofNullable(content(state, secret)));
  }

  public Uni<Void> delete(String secret) {
    Path path = Objects.requireNonNull(path(secret));
    var delete =
        new Command.Transact(List.of(new Guard.Exists(path)), List.of(new Change.Delete(path)));
    CompletableFuture<Boolean> deleted =
        writer.run(
            path.parent(),
            state ->
                state.tree().find(path) == null
                    ? new WriteDecision.Return<>(false)
                    : new WriteDecision.Submit<>(delete, done -> true));
    return toUni(deleted).replaceWithVoid();
  }

  /** Returns a session's content, or null if the session has ended. */
  static @Nullable String content(State state, String secret) {
    Path path = path(secret);
    Node session = path == null ? null : state.tree().find(path);
    return session == null ? null : session.data().utf8();
  }

  private static String oldest(Node sessions) {
    return Collections.min(
            sessions.children().entrySet(),
            Comparator.comparingLong(session -> session.getValue().stat().createdRevision()))
        .getKey();
  }

  private static @Nullable Path path(String text) {
    BearerSecret secret = BearerSecret.parse(SECRET_PREFIX, text);
    return secret == null ? null : PATH.child(secret.name()).child(secret.digest());
  }

  private static <T> Uni<T> toUni(CompletionStage<T> write) {
    return Workers.resumeOnEventLoop(Uni.createFrom().completionStage(write))
        .onFailure()
        .transform(Errors::of);
  }
}

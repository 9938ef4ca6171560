package dev.muster.access.user;

import dev.muster.access.AccessLimits;
import dev.muster.access.token.BearerSecret;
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
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Stores the single sign-on sessions that are too large for a cookie. Each expires by a TTL. */
public final class SsoSessions {
  /** Outside /muster/access, where every refresh would make all open streams reauthorize. */
  private static final Path PATH = Path.of("/muster/sso-sessions");

  private static final String SECRET_PREFIX = "muster-sso_";

  private final OptimisticWriter writer;
  private final SecureRandom random = new SecureRandom();

  public SsoSessions(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Returns a new secret for the user who has this subject id at the identity provider. */
  public String newSecret(String subject) {
    String user = UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8)).toString();
    return BearerSecret.create(SECRET_PREFIX, user, random).text();
  }

  /**
   * Creates or replaces a session, and returns the revision of the write. If the user is at the
   * session limit, evicts the least recently written session.
   */
  public CompletableFuture<Long> put(String secret, String content, Duration ttl) {
    Path path = Objects.requireNonNull(path(secret));
    Path user = path.parent();
    return writer.run(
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
        });
  }

  /** Deletes a session, and returns whether it existed. */
  public CompletableFuture<Boolean> delete(String secret) {
    Path path = Objects.requireNonNull(path(secret));
    var delete =
        new Command.Transact(List.of(new Guard.Exists(path)), List.of(new Change.Delete(path)));
    return writer.run(
        path.parent(),
        state ->
            state.tree().find(path) == null
                ? new WriteDecision.Return<>(false)
                : new WriteDecision.Submit<>(delete, done -> true));
  }

  /** Returns a session's content, or null if the session has ended. */
  public static @Nullable String content(State state, String secret) {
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
}

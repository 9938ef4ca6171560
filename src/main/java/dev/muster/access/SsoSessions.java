package dev.muster.access;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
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

/**
 * Stores the single sign-on sessions that are too large for a cookie. Each is addressed by a
 * secret, of which only a digest is stored.
 */
public final class SsoSessions {
  /** Not below {@link AccessNodes#PATH}, where every refresh would make all streams reauthorize. */
  private static final Path PATH = Path.of("/muster/sso-sessions");

  private static final String PREFIX = "muster-sso_";

  private final Steps steps;
  private final SecureRandom random = new SecureRandom();

  public SsoSessions(Steps steps) {
    this.steps = steps;
  }

  /** Returns a secret for the user with this id at the identity provider. */
  public String newSecret(String subject) {
    String user = UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8)).toString();
    return Secret.create(PREFIX, user, random).text();
  }

  /**
   * Creates or replaces a session and returns the revision. At the user's limit, their least
   * recently written session ends.
   */
  public CompletableFuture<Long> put(String secret, String content, Duration ttl) {
    Path path = Objects.requireNonNull(path(secret));
    Path user = path.parent();
    return steps.run(
        user,
        state -> {
          Node sessions = state.tree().find(user);
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Ensure(PATH, Life.persistent()));
          changes.add(new Change.Ensure(user, Life.container()));
          if (state.tree().find(path) != null) {
            changes.add(new Change.Delete(path));
          } else if (sessions != null
              && sessions.children().size() >= AccessLimits.SIGN_INS_OF_USER_MAX) {
            changes.add(new Change.Delete(user.child(oldest(sessions))));
          }
          changes.add(
              new Change.Create(
                  path,
                  Bytes.utf8(content),
                  TreePMap.empty(),
                  new Life.Ttl(ttl.toMillis()),
                  false));
          Guard unchanged =
              sessions == null
                  ? new Guard.Absent(user)
                  : new Guard.Unchanged(user, sessions.stat().subtreeRevision());
          return new Step.Submit<>(
              new Command.Transact(List.of(unchanged), changes), Reply.Done::revision);
        });
  }

  /** Returns a session's content, or null if it has ended. */
  public static @Nullable String find(State state, String secret) {
    Path path = path(secret);
    Node session = path == null ? null : state.tree().find(path);
    return session == null ? null : session.data().utf8();
  }

  /** Ends a session, and returns whether it existed. */
  public CompletableFuture<Boolean> delete(String secret) {
    Path path = Objects.requireNonNull(path(secret));
    var delete =
        new Command.Transact(List.of(new Guard.Exists(path)), List.of(new Change.Delete(path)));
    return steps.run(
        path.parent(),
        state ->
            state.tree().find(path) == null
                ? new Step.Tell<>(false)
                : new Step.Submit<>(delete, done -> true));
  }

  private static String oldest(Node sessions) {
    return Collections.min(
            sessions.children().entrySet(),
            Comparator.comparingLong(session -> session.getValue().stat().createdRevision()))
        .getKey();
  }

  private static @Nullable Path path(String text) {
    Secret secret = Secret.parse(PREFIX, text);
    return secret == null ? null : PATH.child(secret.name()).child(secret.digest());
  }
}

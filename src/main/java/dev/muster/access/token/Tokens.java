package dev.muster.access.token;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.access.AccessWrites;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Creates, deletes and authenticates API tokens. Thread-safe and non-blocking. Futures fail with
 * {@link MusterException} if a write is rejected.
 */
public final class Tokens {
  public static final String PREFIX = BearerSecret.TOKEN_PREFIX;

  /** The parent of all tokens. It is created with the first token and never deleted. */
  public static final Path PATH = AccessNodes.TOKENS;

  private static final String DIGEST = "sha256";

  private final ReplicatedStore store;
  private final OptimisticWriter writer;
  private final ClusterClock clock;
  private final Administrators administrators;
  private final SecureRandom random = new SecureRandom();

  private final LastUseRecorder lastUse;

  public Tokens(
      ReplicatedStore store,
      OptimisticWriter writer,
      ClusterClock clock,
      Administrators administrators) {
    this.administrators = administrators;
    this.store = store;
    this.writer = writer;
    this.clock = clock;
    this.lastUse = new LastUseRecorder(store);
  }

  /** Returns whether the text has the format of a token, without authenticating it. */
  public static boolean isToken(String text) {
    return BearerSecret.parse(BearerSecret.TOKEN_PREFIX, text) != null;
  }

  /** Returns whether a token has expired since it was authenticated. */
  public boolean isExpired(Token token) {
    return token.isExpired(clock.millis());
  }

  /** Authenticates a token against this node's state. Fails if it is unknown or has expired. */
  public Token authenticate(String text) {
    BearerSecret secret = BearerSecret.parse(BearerSecret.TOKEN_PREFIX, text);
    if (secret == null) {
      throw invalid();
    }
    Path path = PATH.trustedChild(secret.name());
    Node node = store.local().tree().find(path);
    if (node == null || !secret.matches(node.attributes().getOrDefault(DIGEST, ""))) {
      throw invalid();
    }
    return checkAndRecordUse(path, node);
  }

  /**
   * Returns a token without checking its secret, for a caller that was authenticated in another
   * way. Fails if the token does not exist or has expired.
   */
  public Token authenticateByName(String name) {
    Path path = PATH.child(name);
    Node node = store.local().tree().find(path);
    if (node == null) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "These credentials need the token '" + name + "', which does not exist.");
    }
    return checkAndRecordUse(path, node);
  }

  private Token checkAndRecordUse(Path path, Node node) {
    Token token = Token.of(path.name(), node);
    long now = clock.millis();
    if (token.isExpired(now)) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN, "The token '" + token.name() + "' has expired.");
    }
    lastUse.record(path, node, now);
    return token;
  }

  private static MusterException invalid() {
    return new MusterException(
        ErrorCode.INVALID_TOKEN,
        "The token is not valid for this cluster. It may have been deleted.");
  }

  /**
   * A token to create. The constructor rejects invalid names and values beyond the limits.
   *
   * @param seconds the lifetime, or null if the token does not expire
   */
  public record Spec(String name, List<String> roles, @Nullable Long seconds) {
    public Spec {
      if (!Role.isValidName(name)) {
        throw new MusterException(
            ErrorCode.INVALID_NAME, "A token name must be " + Role.NAME_RULE + ".");
      }
      roles = roles.stream().distinct().toList();
      Limits.requireAtMost(
          "access.roles", roles.size(), AccessLimits.ROLES_PER_IDENTITY_MAX, "roles");
      if (seconds != null) {
        Limits.requireBetween(
            "access.token.seconds",
            seconds,
            AccessLimits.TOKEN_SECONDS_MIN,
            AccessLimits.TOKEN_SECONDS_MAX,
            "seconds");
      }
    }
  }

  /** A new token with its secret text, which cannot be read again. */
  public record Created(Token token, String text, long revision) {
    /** Omits the secret, so that it is safe to log. */
    @Override
    public String toString() {
      return "Created[" + token + "]";
    }
  }

  public CompletableFuture<Created> create(Spec spec, AuditedOperation event) {
    BearerSecret secret = BearerSecret.create(BearerSecret.TOKEN_PREFIX, spec.name(), random);
    return writer.run(PATH, state -> create(state, spec, secret, event));
  }

  private WriteDecision.Submit<Created> create(
      State state, Spec spec, BearerSecret secret, AuditedOperation event) {
    NavigableMap<String, Node> all = nodes(state);
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();

    long now = clock.millis();
    if (all.containsKey(spec.name())) {
      throw new MusterException(
          ErrorCode.ALREADY_EXISTS,
          "Token '" + spec.name() + "' already exists. Revoke it first or choose another name.");
    }
    List<Change> expired = deleteExpired(all, now);
    AccessLimits.checkCount("tokens", all.size() - expired.size(), AccessLimits.TOKENS_MAX);
    changes.addAll(expired);
    for (String role : spec.roles()) {
      Roles.requireExists(state, role, guards);
    }
    Long expires = spec.seconds() == null ? null : now + spec.seconds() * 1_000;
    changes.addAll(
        changesToCreate(spec.name(), secret.digest(), spec.roles(), event.author(), expires));
    Token token = new Token(spec.name(), spec.roles(), now, event.author(), expires, null);
    return new WriteDecision.Submit<>(
        AccessWrites.audited(state, event, guards, changes),
        done -> new Created(token, secret.text(), done.revision()));
  }

  /** Returns the changes that create a token, for a caller that guards them itself. */
  public static List<Change> changesToCreate(
      String name,
      String digest,
      List<String> roles,
      String createdBy,
      @Nullable Long expiresMillis) {
    PSortedMap<String, String> attributes =
        TreePMap.singleton(DIGEST, digest)
            .plus(AccessNodes.ROLES, String.join(",", roles))
            .plus(AccessNodes.CREATED_BY, createdBy);
    if (expiresMillis != null) {
      attributes = attributes.plus(AccessNodes.EXPIRES, expiresMillis.toString());
    }
    return List.of(
        new Change.Ensure(PATH, NodeLifetime.persistent()),
        new Change.Create(
            PATH.child(name), Bytes.EMPTY, attributes, NodeLifetime.persistent(), false));
  }

  /** Returns the hash of a token's secret. */
  public static String digest(Node token) {
    return token.attributes().getOrDefault(DIGEST, "");
  }

  private boolean isObsolete(Token token, long now) {
    Long expiresMillis = token.expiresMillis();
    return expiresMillis != null
        && token.isExpired(now)
        && clock.ageMillis(expiresMillis) >= AccessLimits.EXPIRED_RETENTION_MILLIS;
  }

  /** Returns the changes that delete a few tokens that expired long ago. */
  private List<Change> deleteExpired(Map<String, Node> all, long now) {
    return all.entrySet().stream()
        .filter(token -> isObsolete(Token.of(token.getKey(), token.getValue()), now))
        .limit(10)
        .<Change>map(token -> new Change.Delete(PATH.child(token.getKey())))
        .toList();
  }

  /** Generates a secret for {@link #createFirst}, without storing it. */
  public String generateSecret(String name) {
    return BearerSecret.create(BearerSecret.TOKEN_PREFIX, name, random).text();
  }

  /**
   * Creates the initial administrator token, unless the cluster has ever had a token.
   *
   * @param text from {@link #generateSecret}; pass the same text to retry after an unknown outcome
   * @param save saves the text. It runs before the write, which may still fail
   * @return whether the token was created
   */
  public CompletableFuture<Boolean> createFirst(String text, Runnable save) {
    BearerSecret secret = BearerSecret.parse(BearerSecret.TOKEN_PREFIX, text);
    if (secret == null) {
      throw invalid();
    }
    Spec spec = new Spec(secret.name(), List.of(Role.ADMIN.name()), null);
    AuditedOperation event =
        new AuditedOperation(
            "token.create",
            "access/tokens/" + spec.name(),
            "",
            "the first one",
            "",
            Map.of("roles", Role.ADMIN.name()));
    return writer.run(
        PATH,
        state -> {
          if (state.tree().find(PATH) != null) {
            return new WriteDecision.Return<>(false);
          }
          save.run();
          Command.Transact first = create(state, spec, secret, event).command();
          List<Guard> guards = new ArrayList<>(first.guards());
          guards.add(new Guard.Absent(PATH));
          return new WriteDecision.Submit<>(
              new Command.Transact(guards, first.changes()), done -> true);
        });
  }

  /** Deletes a token, which revokes it at once. Fails if it is the last administrator. */
  public CompletableFuture<Long> delete(
      String name, Precondition precondition, AuditedOperation event) {
    return writer.run(
        PATH,
        state -> {
          get(state, name);
          Path path = PATH.child(name);
          Node node = Objects.requireNonNull(state.tree().find(path));
          precondition.require("the token '" + name + "'", node);
          List<Guard> guards =
              new ArrayList<>(administrators.requireAfterAssigning(state, path, List.of()));
          guards.add(new Guard.Created(path, node.stat().createdRevision()));
          List<Change> changes = List.of(new Change.Delete(path));
          return new WriteDecision.Submit<>(
              AccessWrites.audited(state, event, guards, changes), Reply.Done::revision);
        });
  }

  /** Returns a token, or fails with {@link ErrorCode#UNKNOWN_TOKEN}. */
  public static Token get(State state, String name) {
    Node node = Role.isValidName(name) ? state.tree().find(PATH.child(name)) : null;
    if (node == null) {
      throw new MusterException(ErrorCode.UNKNOWN_TOKEN, "Token '" + name + "' does not exist.");
    }
    return Token.of(name, node);
  }

  /** Returns the nodes of all tokens by name. */
  public static NavigableMap<String, Node> nodes(State state) {
    return state.tree().children(PATH);
  }
}

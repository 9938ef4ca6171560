package dev.muster.access;

import dev.muster.audit.Act;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Creates, deletes and authenticates API tokens. Thread-safe and non-blocking. Futures fail with
 * {@link MusterException} if a write is rejected.
 */
public final class Tokens {
  public static final String PREFIX = Secret.TOKEN;

  /** The parent of all tokens. It is created with the first token and never deleted. */
  public static final Path PATH = AccessNodes.TOKENS;

  private static final String DIGEST = "sha256";

  private final ReplicatedStore store;
  private final Steps steps;
  private final LongSupplier clock;
  private final SecureRandom random = new SecureRandom();

  private final Uses uses;

  public Tokens(ReplicatedStore store, Steps steps, LongSupplier clock) {
    this.store = store;
    this.steps = steps;
    this.clock = clock;
    this.uses = new Uses(store);
  }

  /** Returns whether the text has the format of a token, without authenticating it. */
  public static boolean isToken(String text) {
    return Secret.parse(Secret.TOKEN, text) != null;
  }

  /** Returns whether a token has expired since it was authenticated. */
  public boolean isExpired(Token token) {
    return token.isExpired(clock.getAsLong());
  }

  /**
   * Authenticates a token against this node's state.
   *
   * @throws MusterException if the token is unknown, deleted or expired
   */
  public Token authenticate(String text) {
    Secret secret = Secret.parse(Secret.TOKEN, text);
    if (secret == null) {
      throw invalid();
    }
    Path path = PATH.child(secret.name());
    Node node = store.local().tree().find(path);
    if (node == null || !secret.isOf(node.attributes().getOrDefault(DIGEST, ""))) {
      throw invalid();
    }
    return use(secret.name(), node);
  }

  /**
   * Returns a token for a caller that has already proved its right to it in another way.
   *
   * @throws MusterException if the token does not exist or has expired
   */
  public Token assume(String name) {
    Node node = store.local().tree().find(PATH.child(name));
    if (node == null) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "These credentials need the token '" + name + "', which does not exist.");
    }
    return use(name, node);
  }

  private Token use(String name, Node node) {
    Token token = Token.of(name, node);
    long now = clock.getAsLong();
    if (token.isExpired(now)) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN, "The token '" + token.name() + "' has expired.");
    }
    uses.note(PATH.child(name), node, now);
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
  public record Wish(String name, List<String> roles, @Nullable Long seconds) {
    public Wish {
      if (!Role.isName(name)) {
        throw new MusterException(
            ErrorCode.INVALID_NAME, "A token name must be " + Role.NAME_RULE + ".");
      }
      roles = roles.stream().distinct().toList();
      Limits.atMost("access.roles", roles.size(), AccessLimits.ROLES_OF_ONE_MAX, "roles");
      if (seconds != null) {
        Limits.between(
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

  public CompletableFuture<Created> create(Wish wish, Act act) {
    Secret secret = Secret.create(Secret.TOKEN, wish.name(), random);
    return steps.run(PATH, state -> create(state, wish, secret, act));
  }

  private Step.Submit<Created> create(State state, Wish wish, Secret secret, Act act) {
    Node all = state.tree().find(PATH);
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(PATH, Life.persistent()));
    long now = clock.getAsLong();
    if (all != null) {
      if (all.child(wish.name()) != null) {
        throw new MusterException(
            ErrorCode.ALREADY_EXISTS,
            "Token '" + wish.name() + "' already exists. Delete it first or choose another name.");
      }
      int gone = forgetExpired(all, now, changes);
      if (all.children().size() - gone >= AccessLimits.TOKENS_MAX) {
        throw new MusterException(
            ErrorCode.TOO_MANY_TOKENS,
            "The limit of " + AccessLimits.TOKENS_MAX + " tokens has been reached.");
      }
    }
    for (String role : wish.roles()) {
      Roles.demand(state, role, guards);
    }
    Long expires = wish.seconds() == null ? null : now + wish.seconds() * 1_000;
    PSortedMap<String, String> attributes =
        TreePMap.singleton(DIGEST, secret.digest())
            .plus(AccessNodes.ROLES, String.join(",", wish.roles()))
            .plus(AccessNodes.CREATED_BY, act.author());
    if (expires != null) {
      attributes = attributes.plus(Token.EXPIRES, expires.toString());
    }
    Path path = PATH.child(wish.name());
    changes.add(new Change.Create(path, Bytes.EMPTY, attributes, Life.persistent(), false));
    Token token = new Token(wish.name(), wish.roles(), now, act.author(), expires, null);
    return new Step.Submit<>(
        AccessWrites.audited(state, act, guards, changes),
        done -> new Created(token, secret.text(), done.revision()));
  }

  /** Deletes a few tokens that expired long ago, and returns their number. */
  private static int forgetExpired(Node all, long now, List<Change> changes) {
    int before = changes.size();
    all.children().entrySet().stream()
        .filter(
            token ->
                Token.of(token.getKey(), token.getValue())
                    .isExpired(now - AccessLimits.EXPIRED_KEPT_MILLIS))
        .limit(10)
        .forEach(token -> changes.add(new Change.Delete(PATH.child(token.getKey()))));
    return changes.size() - before;
  }

  /** Generates a secret for {@link #createFirst}, without storing it. */
  public String draw(String name) {
    return Secret.create(Secret.TOKEN, name, random).text();
  }

  /**
   * Creates the initial administrator token, unless the cluster has ever had a token.
   *
   * @param text from {@link #draw}; pass the same text to retry after an unknown outcome
   * @param keep saves the text. It runs before the write, which may still fail
   * @return whether the token was created
   */
  public CompletableFuture<Boolean> createFirst(String text, Runnable keep) {
    Secret secret = Secret.parse(Secret.TOKEN, text);
    if (secret == null) {
      throw invalid();
    }
    Wish wish = new Wish(secret.name(), List.of(Role.ADMIN.name()), null);
    Act act =
        new Act(
            "token.create",
            "access/tokens/" + wish.name(),
            "",
            "the first one",
            "",
            Map.of("roles", Role.ADMIN.name()));
    return steps.run(
        PATH,
        state -> {
          if (state.tree().find(PATH) != null) {
            return new Step.Tell<>(false);
          }
          keep.run();
          Command.Transact first = create(state, wish, secret, act).command();
          List<Guard> guards = new ArrayList<>(first.guards());
          guards.add(new Guard.Absent(PATH));
          return new Step.Submit<>(new Command.Transact(guards, first.changes()), done -> true);
        });
  }

  /** Deletes a token, which revokes it at once. */
  public CompletableFuture<Long> delete(String name, Act act) {
    return steps.run(
        PATH,
        state -> {
          find(state, name);
          List<Change> changes = List.of(new Change.Delete(PATH.child(name)));
          return new Step.Submit<>(
              AccessWrites.audited(state, act, List.of(), changes), Reply.Done::revision);
        });
  }

  /**
   * Returns a token.
   *
   * @throws MusterException if it does not exist
   */
  public static Token find(State state, String name) {
    Node node = Role.isName(name) ? state.tree().find(PATH.child(name)) : null;
    if (node == null) {
      throw new MusterException(ErrorCode.UNKNOWN_TOKEN, "Token '" + name + "' does not exist.");
    }
    return Token.of(name, node);
  }

  /** Returns the nodes of all tokens by name. */
  public static NavigableMap<String, Node> nodes(State state) {
    Node all = state.tree().find(PATH);
    return all == null ? TreePMap.empty() : all.children();
  }
}

package dev.muster.access;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Signs users in with a password, and authenticates the session secrets that they get in return.
 * Thread-safe and non-blocking. Futures fail with {@link MusterException} if a request is rejected.
 */
public final class SignIns {
  private static final String ENDS = "ends";

  private final ReplicatedStore store;
  private final Steps steps;
  private final Passwords passwords;
  private final LongSupplier clock;
  private final SecureRandom random = new SecureRandom();
  private final Uses uses;
  private final SignInThrottle byUser;
  private final SignInThrottle byAddress;

  public SignIns(Users users, ReplicatedStore store, Steps steps, LongSupplier clock) {
    this.store = store;
    this.steps = steps;
    this.passwords = users.passwords;
    this.clock = clock;
    this.uses = new Uses(store);
    this.byUser = new SignInThrottle(AccessLimits.FAILURES_FREE_OF_USER, clock);
    this.byAddress = new SignInThrottle(AccessLimits.FAILURES_FREE_OF_ADDRESS, clock);
  }

  /**
   * The credentials of a sign-in attempt.
   *
   * @param address the client's network address
   * @param browser the device secret from an earlier sign-in, if any
   */
  public record Attempt(String name, String password, String address, @Nullable String browser) {
    /** Omits the password, so that it is safe to log. */
    @Override
    public String toString() {
      return "Attempt[" + name + ", " + address + "]";
    }
  }

  /**
   * A successful sign-in.
   *
   * @param secret authenticates later requests
   * @param browser the device secret, which exempts later sign-ins from the delays that other
   *     clients' failures cause
   */
  public record SignedIn(Identity who, String secret, String browser, long revision) {
    /** Omits the secrets, so that it is safe to log. */
    @Override
    public String toString() {
      return "SignedIn[" + who + "]";
    }
  }

  public boolean knows(String name) {
    return Users.node(store.local(), name) != null;
  }

  /** Verifies the password and opens a session. Rehashes the password if its hash is outdated. */
  public CompletableFuture<SignedIn> signIn(Attempt attempt) {
    return prove(attempt)
        .thenCompose(
            kept ->
                PasswordHash.isOutdated(kept)
                    ? passwords
                        .hash(attempt.password())
                        .thenCompose(hash -> open(attempt, kept, new Renewal(hash, null)))
                    : open(attempt, kept, null));
  }

  /**
   * Changes a password, and replaces all the user's sessions with a new one.
   *
   * @param attempt holds the old password
   */
  public CompletableFuture<SignedIn> changePassword(Attempt attempt, String password, Act act) {
    Passwords.check(attempt.name(), password);
    return prove(attempt)
        .thenCompose(
            kept ->
                passwords
                    .hash(password)
                    .thenCompose(hash -> open(attempt, kept, new Renewal(hash, act))));
  }

  /**
   * Verifies the password and returns its stored hash. An unknown user gets the same error as a
   * wrong password, after the same time.
   */
  private CompletableFuture<String> prove(Attempt attempt) {
    Runnable forgive;
    try {
      forgive = begin(attempt, Users.node(store.local(), attempt.name()));
    } catch (TooManySignInsException waiting) {
      return CompletableFuture.failedFuture(waiting);
    }
    return store
        .linearizable()
        .thenCompose(
            state -> {
              Node user = Users.node(state, attempt.name());
              Optional<String> kept =
                  Optional.ofNullable(user)
                      .filter(node -> !node.attributes().containsKey(User.DISABLED))
                      .map(node -> node.attributes().get(Users.PASSWORD));
              return passwords
                  .matches(kept.orElse(null), attempt.password())
                  .thenApply(right -> kept.filter(hash -> right));
            })
        .whenComplete(
            (proven, failed) -> {
              if (failed != null || proven.isPresent()) {
                forgive.run();
              }
            })
        .thenApply(proven -> proven.orElseThrow(SignIns::wrong));
  }

  private static MusterException wrong() {
    return new MusterException(
        ErrorCode.WRONG_PASSWORD,
        "The username or password is incorrect, or the user is disabled.");
  }

  /** Counts the attempt against the throttles, and returns a task that takes it back. */
  private Runnable begin(Attempt attempt, @Nullable Node user) {
    Secret browser = browser(attempt, user);
    if (browser != null) {
      String known = "/" + browser.digest(); // A username cannot start with a slash.
      byUser.begin(known);
      return () -> byUser.forgive(known);
    }
    // Invalid names share one entry, because they can be arbitrarily long.
    String name = Role.isName(attempt.name()) ? attempt.name() : "";
    byUser.begin(name);
    try {
      byAddress.begin(attempt.address());
    } catch (TooManySignInsException waiting) {
      byUser.forgive(name); // The password was not checked.
      throw waiting;
    }
    return () -> {
      byUser.forgive(name);
      byAddress.forgive(attempt.address());
    };
  }

  /**
   * Returns the attempt's device secret if the user has signed in with it before, otherwise null.
   */
  private static @Nullable Secret browser(Attempt attempt, @Nullable Node user) {
    Secret shown =
        attempt.browser() == null ? null : Secret.parse(Secret.BROWSER, attempt.browser());
    return shown != null
            && user != null
            && shown.name().equals(attempt.name())
            && browsers(user).contains(shown.digest())
        ? shown
        : null;
  }

  private static List<String> browsers(Node user) {
    return Arrays.asList(user.attributes().getOrDefault(AccessNodes.BROWSERS, "").split(",", -1));
  }

  /**
   * A new password hash to store.
   *
   * @param act the audit event, or null if the same password was only rehashed
   */
  private record Renewal(String hash, @Nullable Act act) {}

  private CompletableFuture<SignedIn> open(
      Attempt attempt, String kept, @Nullable Renewal renewal) {
    Path path = Users.PATH.child(attempt.name());
    Secret secret = Secret.create(Secret.SIGN_IN, attempt.name(), random);
    Secret newBrowser = Secret.create(Secret.BROWSER, attempt.name(), random);
    return steps.run(
        path,
        state -> {
          Node user = Users.node(state, attempt.name());
          if (user == null
              || !kept.equals(user.attributes().get(Users.PASSWORD))
              || user.attributes().containsKey(User.DISABLED)) {
            throw wrong();
          }
          long now = clock.getAsLong();
          Secret known = browser(attempt, user);
          Secret browser = known == null ? newBrowser : known;
          PSortedMap<String, String> attributes =
              user.attributes()
                  .plus(AccessNodes.LAST_SIGN_IN, Long.toString(now))
                  .plus(AccessNodes.BROWSERS, String.join(",", with(browser, browsers(user))));
          List<Change> changes = new ArrayList<>();
          if (renewal == null) {
            changes.addAll(forgetOld(path, user, now));
          } else {
            attributes = attributes.plus(Users.PASSWORD, renewal.hash());
            changes.addAll(Users.signOut(path, user));
            if (renewal.act() != null) {
              changes.addAll(AuditTrail.record(state, renewal.act()));
            }
          }
          changes.add(new Change.SetAttributes(path, attributes));
          changes.add(
              new Change.Create(
                  path.child(secret.digest()),
                  Bytes.EMPTY,
                  TreePMap.singleton(ENDS, Long.toString(now + AccessLimits.SIGN_IN_MILLIS_MAX)),
                  new Life.Ttl(AccessLimits.SIGN_IN_IDLE_MILLIS),
                  false));
          User signedIn = User.of(attempt.name(), user);
          return new Step.Submit<>(
              new Command.Transact(
                  List.of(new Guard.Modified(path, user.stat().modifiedRevision())), changes),
              done ->
                  new SignedIn(
                      signedIn.identity(), secret.text(), browser.text(), done.revision()));
        });
  }

  /** Moves the device to the end of the list, and drops the oldest devices beyond the limit. */
  private static List<String> with(Secret browser, List<String> browsers) {
    List<String> newest = new ArrayList<>(browsers);
    newest.remove("");
    newest.remove(browser.digest());
    newest.add(browser.digest());
    return newest.subList(
        Math.max(0, newest.size() - AccessLimits.BROWSERS_OF_USER_MAX), newest.size());
  }

  /** Deletes expired sessions, and the least recently used ones if the user is at the limit. */
  private static List<Change> forgetOld(Path path, Node user, long now) {
    List<Map.Entry<String, Node>> newest = new ArrayList<>(user.children().entrySet());
    newest.removeIf(signIn -> isOver(signIn.getValue(), now));
    newest.sort(
        Comparator.comparing(
            (Map.Entry<String, Node> signIn) -> -signIn.getValue().stat().modifiedMillis()));
    List<String> staying =
        newest.stream()
            .limit(AccessLimits.SIGN_INS_OF_USER_MAX - 1L)
            .map(Map.Entry::getKey)
            .toList();
    return user.children().keySet().stream()
        .filter(signIn -> !staying.contains(signIn))
        .map(signIn -> (Change) new Change.Delete(path.child(signIn)))
        .toList();
  }

  private static boolean isOver(Node signIn, long now) {
    return Long.parseLong(signIn.attributes().getOrDefault(ENDS, "0")) <= now;
  }

  /** Returns whether the text has the prefix of a session secret rather than an API token. */
  public static boolean isSecret(String text) {
    return text.startsWith(Secret.SIGN_IN);
  }

  /**
   * Authenticates a session secret against this node's state.
   *
   * @throws MusterException if the session is unknown or has ended
   */
  public Identity authenticate(String text) {
    State state = store.local();
    Secret secret = Secret.parse(Secret.SIGN_IN, text);
    Node user = secret == null ? null : Users.node(state, secret.name());
    String digest = secret == null ? "" : secret.digest();
    Node signIn = user == null ? null : user.child(digest);
    long now = clock.getAsLong();
    if (secret == null || user == null || signIn == null || isOver(signIn, now)) {
      throw new MusterException(ErrorCode.INVALID_TOKEN, "Your session has ended. Sign in again.");
    }
    uses.note(Users.PATH.child(secret.name()).child(digest), signIn, now);
    return User.of(secret.name(), user).identity();
  }

  private static Path path(Secret secret) {
    return Users.PATH.child(secret.name()).child(secret.digest());
  }

  /** Ends a session. Does nothing if it does not exist. */
  public CompletableFuture<Void> signOut(String text) {
    Secret secret = Secret.parse(Secret.SIGN_IN, text);
    if (secret == null || store.local().tree().find(path(secret)) == null) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .submit(new Command.Transact(List.of(), List.of(new Change.Delete(path(secret)))))
        .thenAccept(reply -> {});
  }
}

package dev.muster.access.user;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.awaitUncancellably;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.access.identity.Identity;
import dev.muster.access.role.Role;
import dev.muster.access.token.BearerSecret;
import dev.muster.access.token.LastUseRecorder;
import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Signs users in with a password, and authenticates the session secrets that they get in return.
 * Thread-safe. A method that checks a password blocks. A rejected request fails with {@link
 * MusterException}.
 */
public final class SignIns {
  private static final String EXPIRES = "ends";

  private final ReplicatedStore store;
  private final OptimisticWriter writer;
  private final Passwords passwords;
  private final ClusterClock clock;
  private final SecureRandom random = new SecureRandom();
  private final LastUseRecorder lastUse;
  private final SignInThrottle byUser;
  private final SignInThrottle byAddress;

  public SignIns(Users users, ReplicatedStore store, OptimisticWriter writer, ClusterClock clock) {
    this.store = store;
    this.writer = writer;
    this.passwords = users.passwords;
    this.clock = clock;
    this.lastUse = new LastUseRecorder(store);
    this.byUser =
        new SignInThrottle(AccessLimits.UNTHROTTLED_FAILURES_PER_USER, clock::monotonicMillis);
    this.byAddress =
        new SignInThrottle(AccessLimits.UNTHROTTLED_FAILURES_PER_ADDRESS, clock::monotonicMillis);
  }

  /** A sign-in attempt from a network address, with any device secret from an earlier sign-in. */
  public record Attempt(String name, String password, String address, @Nullable String device) {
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
   * @param device the device secret, which exempts later sign-ins from throttling caused by other
   *     clients
   */
  public record SignedIn(Identity identity, String secret, String device, long revision) {
    /** Omits the secrets, so that it is safe to log. */
    @Override
    public String toString() {
      return "SignedIn[" + identity + "]";
    }
  }

  public boolean userExists(String name) {
    return Users.node(store.local(), name) != null;
  }

  /** Verifies the password and opens a session. Rehashes the password if its hash is outdated. */
  public SignedIn signIn(Attempt attempt) {
    String storedHash = verifyPassword(attempt);
    NewHash rehashed =
        PasswordHash.isOutdated(storedHash)
            ? new NewHash(passwords.hash(attempt.password()), null)
            : null;
    return await(openSession(attempt, storedHash, rehashed));
  }

  /** Verifies the old password, stores the new one, and replaces all sessions with a new one. */
  public SignedIn changePassword(Attempt attempt, String password, AuditedOperation event) {
    Passwords.checkStrength(attempt.name(), password);
    String storedHash = verifyPassword(attempt);
    return await(openSession(attempt, storedHash, new NewHash(passwords.hash(password), event)));
  }

  /**
   * Verifies the password and returns its stored hash. An unknown user gets the same error as a
   * wrong password, after the same time. A wrong password counts even if the client disconnects.
   */
  private String verifyPassword(Attempt attempt) {
    Runnable refund = beginAttempt(attempt, Users.node(store.local(), attempt.name()));
    try {
      Node user = Users.node(awaitUncancellably(store.linearizable()), attempt.name());
      String storedHash =
          user == null || user.attributes().containsKey(AccessNodes.DISABLED)
              ? null
              : user.attributes().get(Users.PASSWORD);
      if (passwords.matches(storedHash, attempt.password()) && storedHash != null) {
        refund.run();
        return storedHash;
      }
    } catch (RuntimeException notChecked) {
      refund.run();
      throw notChecked;
    }
    throw wrongPassword();
  }

  private static MusterException wrongPassword() {
    return new MusterException(
        ErrorCode.WRONG_PASSWORD,
        "The username or password is incorrect, or the user is disabled.");
  }

  /** Counts the attempt against the throttles, and returns a task that takes it back. */
  private Runnable beginAttempt(Attempt attempt, @Nullable Node user) {
    BearerSecret device = knownDevice(attempt, user);
    if (device != null) {
      String deviceKey = "/" + device.digest(); // A username cannot start with a slash.
      byUser.begin(deviceKey);
      return () -> byUser.refund(deviceKey);
    }
    // Invalid names share one entry, because they can be arbitrarily long.
    String name = Role.isValidName(attempt.name()) ? attempt.name() : "";
    byUser.begin(name);
    try {
      byAddress.begin(attempt.address());
    } catch (TooManySignInsException throttled) {
      byUser.refund(name); // The password was not checked.
      throw throttled;
    }
    return () -> {
      byUser.refund(name);
      byAddress.refund(attempt.address());
    };
  }

  /**
   * Returns the attempt's device secret if the user has signed in with it before, otherwise null.
   */
  private static @Nullable BearerSecret knownDevice(Attempt attempt, @Nullable Node user) {
    BearerSecret presented =
        attempt.device() == null
            ? null
            : BearerSecret.parse(BearerSecret.DEVICE_PREFIX, attempt.device());
    return presented != null
            && user != null
            && presented.name().equals(attempt.name())
            && devices(user).contains(presented.digest())
        ? presented
        : null;
  }

  private static List<String> devices(Node user) {
    return Arrays.asList(user.attributes().getOrDefault(AccessNodes.DEVICES, "").split(",", -1));
  }

  /** A password hash to store. It has no audit event if the same password was only rehashed. */
  private record NewHash(String hash, @Nullable AuditedOperation event) {}

  private CompletableFuture<SignedIn> openSession(
      Attempt attempt, String storedHash, @Nullable NewHash newHash) {
    Path path = Users.PATH.child(attempt.name());
    BearerSecret secret = BearerSecret.create(BearerSecret.SESSION_PREFIX, attempt.name(), random);
    BearerSecret newDevice =
        BearerSecret.create(BearerSecret.DEVICE_PREFIX, attempt.name(), random);
    return writer.run(
        path,
        state -> {
          Node user = Users.node(state, attempt.name());
          if (user == null
              || !storedHash.equals(user.attributes().get(Users.PASSWORD))
              || user.attributes().containsKey(AccessNodes.DISABLED)) {
            throw wrongPassword();
          }
          long now = clock.millis();
          BearerSecret knownDevice = knownDevice(attempt, user);
          BearerSecret device = knownDevice == null ? newDevice : knownDevice;
          PSortedMap<String, String> attributes =
              user.attributes()
                  .plus(AccessNodes.LAST_SIGN_IN, Long.toString(now))
                  .plus(AccessNodes.DEVICES, String.join(",", addDevice(device, devices(user))));
          List<Change> changes = new ArrayList<>();
          if (newHash == null) {
            changes.addAll(evictSessions(path, user, now));
          } else {
            attributes = attributes.plus(Users.PASSWORD, newHash.hash());
            changes.addAll(Users.deleteSessions(path, user));
            if (newHash.event() != null) {
              changes.addAll(AuditEvents.record(state, newHash.event()));
            }
          }
          changes.add(new Change.SetAttributes(path, attributes));
          changes.add(
              new Change.Create(
                  path.child(secret.digest()),
                  Bytes.EMPTY,
                  TreePMap.singleton(EXPIRES, Long.toString(now + AccessLimits.SIGN_IN_MILLIS_MAX)),
                  new NodeLifetime.Ttl(AccessLimits.SIGN_IN_IDLE_MILLIS),
                  false));
          User signedIn = User.of(attempt.name(), user);
          return new WriteDecision.Submit<>(
              new Command.Transact(
                  List.of(new Guard.Modified(path, user.stat().modifiedRevision())), changes),
              done ->
                  new SignedIn(signedIn.identity(), secret.text(), device.text(), done.revision()));
        });
  }

  /** Moves the device to the end of the list, and drops the oldest devices beyond the limit. */
  private static List<String> addDevice(BearerSecret device, List<String> devices) {
    List<String> newest = new ArrayList<>(devices);
    newest.remove("");
    newest.remove(device.digest());
    newest.add(device.digest());
    return newest.subList(
        Math.max(0, newest.size() - AccessLimits.DEVICES_PER_USER_MAX), newest.size());
  }

  /** Deletes expired sessions, and the least recently used ones if the user is at the limit. */
  private static List<Change> evictSessions(Path path, Node user, long now) {
    Comparator<Map.Entry<String, Node>> newestFirst =
        Comparator.comparingLong(signIn -> -signIn.getValue().stat().modifiedMillis());
    List<String> retained =
        user.children().entrySet().stream()
            .filter(signIn -> !isExpired(signIn.getValue(), now))
            .sorted(newestFirst)
            .limit(AccessLimits.SESSIONS_PER_USER_MAX - 1L)
            .map(Map.Entry::getKey)
            .toList();
    return user.children().keySet().stream()
        .filter(signIn -> !retained.contains(signIn))
        .map(signIn -> (Change) new Change.Delete(path.child(signIn)))
        .toList();
  }

  private static boolean isExpired(Node signIn, long now) {
    return Long.parseLong(signIn.attributes().getOrDefault(EXPIRES, "0")) <= now;
  }

  /** Returns whether the text has the prefix of a session secret rather than an API token. */
  public static boolean isSessionSecret(String text) {
    return text.startsWith(BearerSecret.SESSION_PREFIX);
  }

  /**
   * Authenticates a session secret against this node's state. Fails if it is unknown or expired.
   */
  public Identity authenticate(String text) {
    State state = store.local();
    BearerSecret secret = BearerSecret.parse(BearerSecret.SESSION_PREFIX, text);
    Node user = secret == null ? null : Users.node(state, secret.name());
    String digest = secret == null ? "" : secret.digest();
    Node signIn = user == null ? null : user.child(digest);
    long now = clock.millis();
    if (secret == null || user == null || signIn == null || isExpired(signIn, now)) {
      throw new MusterException(ErrorCode.INVALID_TOKEN, "Your session has ended. Sign in again.");
    }
    lastUse.record(path(secret), signIn, now);
    return User.of(secret.name(), user).identity();
  }

  private static Path path(BearerSecret secret) {
    return Users.PATH.child(secret.name()).child(secret.digest());
  }

  /** Ends a session. Does nothing if it does not exist. */
  public CompletableFuture<Void> signOut(String text) {
    BearerSecret secret = BearerSecret.parse(BearerSecret.SESSION_PREFIX, text);
    if (secret == null || store.local().tree().find(path(secret)) == null) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .submit(new Command.Transact(List.of(), List.of(new Change.Delete(path(secret)))))
        .thenAccept(reply -> {});
  }
}

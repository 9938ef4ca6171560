package dev.muster.access.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.AccessLimits;
import dev.muster.access.identity.Identity;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.audit.AuditedOperation;
import dev.muster.concurrent.Blocking;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class UsersTest {
  private static final AuditedOperation EVENT =
      new AuditedOperation("test", "access", "root", "", "", Map.of());
  private static final String PASSWORD = "correct horse battery";
  private static final String ADDRESS = "10.0.0.1";

  private final LocalStore store = new LocalStore();
  private final OptimisticWriter writer = new OptimisticWriter(store, new WriteQueues());
  private long now = 1_000_000;
  private final Users users = new Users(store, writer, Administrators.EVERY_CALLER);
  private final SignIns signIns = new SignIns(users, store, writer, () -> now);
  private final Roles roles = new Roles(writer, Administrators.EVERY_CALLER);

  @AfterEach
  void close() {
    store.close();
  }

  private static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(60, TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError(failure);
    } catch (Exception failure) {
      throw new AssertionError(failure);
    }
  }

  private Users.Written put(String name, @Nullable String password, String... roleNames) {
    return put(new Users.Spec(name, List.of(roleNames), false, password, false));
  }

  private Users.Written put(Users.Spec spec) {
    return users.put(spec, new Precondition.None(), newPassword -> EVENT);
  }

  private static SignIns.Attempt attempt(String name, String password) {
    return new SignIns.Attempt(name, password, ADDRESS, null);
  }

  private SignIns.SignedIn signIn(String name, String password) {
    return signIns.signIn(attempt(name, password));
  }

  private static MusterException assertRejected(ErrorCode code, Runnable action) {
    MusterException error = assertThrows(MusterException.class, action::run);
    assertEquals(code, error.code());
    return error;
  }

  private void assertSignedOut(SignIns.SignedIn session) {
    assertRejected(ErrorCode.INVALID_TOKEN, () -> signIns.authenticate(session.secret()));
  }

  @Test
  @Tag("gate")
  void signsInWithGeneratedPassword() {
    Users.Written written = put("jane", null, "reader");
    assertTrue(written.created());
    SignIns.SignedIn jane = signIn("jane", Objects.requireNonNull(written.password()));

    Identity identity = new Identity(Identity.Kind.USER, "jane", List.of("reader"));
    assertEquals(identity, jane.identity());
    assertEquals(identity, signIns.authenticate(jane.secret()));
    assertTrue(SignIns.isSessionSecret(jane.secret()));
    assertEquals(now, Users.get(store.local(), "jane").lastSignInMillis());
    assertNotEquals(jane.secret(), signIn("jane", written.password()).secret());

    assertNull(put("jane", null, "admin").password(), "the password is unchanged");
    assertEquals(
        List.of("admin"),
        signIns.authenticate(jane.secret()).roles(),
        "new roles apply immediately");
  }

  @Test
  @Tag("gate")
  void neverStoresOrLogsSecrets() {
    Users.Written written = put("jane", null);
    String password = Objects.requireNonNull(written.password());
    SignIns.SignedIn jane = signIn("jane", password);
    String output = "" + written + jane + attempt("jane", password);
    output += new Users.Spec("jane", List.of(), false, password, false);
    List<Node> nodes = new ArrayList<>(List.of(store.local().tree().root()));
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      output += node.attributes() + node.data().utf8() + node.children().keySet();
      nodes.addAll(node.children().values());
    }
    assertTrue(output.contains("$argon2id$"));
    assertFalse(output.contains(password));
    for (String secret : List.of(jane.secret(), jane.device())) {
      assertFalse(output.contains(secret.substring(secret.length() - 40)));
    }
  }

  @Test
  @Tag("gate")
  void reportsSameErrorForAllFailedSignIns() {
    put("jane", PASSWORD);
    put("joe", PASSWORD);
    put(new Users.Spec("joe", List.of(), true, null, false));
    put(new Users.Spec("joe", List.of(), null, null, false)); // The user stays disabled.
    List<String> messages = new ArrayList<>();
    messages.add(assertWrongPassword("jane", "incorrect horse"));
    messages.add(assertWrongPassword("joe", PASSWORD));
    messages.add(assertWrongPassword("nobody", PASSWORD));
    messages.add(assertWrongPassword("../users/jane", PASSWORD));
    assertEquals(1, messages.stream().distinct().count(), messages.toString());
    for (int i = 1; i < AccessLimits.UNTHROTTLED_FAILURES_PER_USER; i++) {
      assertWrongPassword("joe", PASSWORD);
    }
    assertThrows(TooManySignInsException.class, () -> signIn("joe", PASSWORD));
  }

  private String assertWrongPassword(String name, String password) {
    return String.valueOf(
        assertRejected(ErrorCode.WRONG_PASSWORD, () -> signIn(name, password)).getMessage());
  }

  /** Unknown users go through the hashing queue too, so enough of them overflow it. */
  @Test
  void hashesPasswordsOfUnknownUsers() {
    long overflows = 0;
    for (int tries = 0;
        overflows == 0 && tries < 5;
        tries++) { // Retries if this thread was paused.
      overflows = countOverflows(2 * AccessLimits.QUEUED_HASHES_MAX);
    }
    assertTrue(overflows > 0);
  }

  private long countOverflows(int count) {
    List<CompletableFuture<SignIns.SignedIn>> guesses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      var guess = new SignIns.Attempt("nobody-" + i, PASSWORD, "10.0.1." + i, null);
      guesses.add(Blocking.start(() -> signIns.signIn(guess)));
    }
    long overflows = 0;
    for (CompletableFuture<SignIns.SignedIn> guess : guesses) {
      try {
        get(guess);
      } catch (TooManySignInsException throttled) {
        overflows++;
      } catch (MusterException error) {
        assertEquals(ErrorCode.WRONG_PASSWORD, error.code());
      }
    }
    return overflows;
  }

  @Test
  @Tag("gate")
  void endsSessionOnSignOutDisableAndDelete() {
    put("jane", PASSWORD);
    SignIns.SignedIn here = signIn("jane", PASSWORD);
    SignIns.SignedIn there = signIn("jane", PASSWORD);
    get(signIns.signOut(here.secret()));
    assertSignedOut(here);
    get(signIns.signOut(here.secret()));
    assertEquals("jane", signIns.authenticate(there.secret()).name());

    put(new Users.Spec("jane", List.of(), true, null, false));
    assertSignedOut(there);
    put("jane", null);
    assertSignedOut(there);

    SignIns.SignedIn again = signIn("jane", PASSWORD);
    get(users.delete("jane", new Precondition.None(), EVENT));
    assertSignedOut(again);
    assertRejected(
        ErrorCode.UNKNOWN_USER, () -> get(users.delete("jane", new Precondition.None(), EVENT)));
    put("jane", PASSWORD);
    assertSignedOut(again);
  }

  @Test
  @Tag("gate")
  void expiresActiveSessionAtMaximumAge() {
    put("jane", PASSWORD);
    SignIns.SignedIn jane = signIn("jane", PASSWORD);
    Node user = Objects.requireNonNull(store.local().tree().find(Users.PATH.child("jane")));
    Node signIn = user.children().values().iterator().next();
    assertEquals(new NodeLifetime.Ttl(AccessLimits.SIGN_IN_IDLE_MILLIS), signIn.stat().lifetime());
    now += AccessLimits.SIGN_IN_MILLIS_MAX - 1;
    signIns.authenticate(jane.secret());
    now++;
    assertSignedOut(jane);
  }

  @Test
  void evictsOldestSessionAtLimit() {
    put("jane", PASSWORD);
    SignIns.SignedIn first = signIn("jane", PASSWORD);
    SignIns.SignedIn last = first;
    for (int i = 0; i < AccessLimits.SESSIONS_PER_USER_MAX; i++) {
      signIns.authenticate(first.secret());
      last = signIn("jane", PASSWORD);
    }
    assertSignedOut(first);
    signIns.authenticate(last.secret());
    Node user = Objects.requireNonNull(store.local().tree().find(Users.PATH.child("jane")));
    assertEquals(AccessLimits.SESSIONS_PER_USER_MAX, user.children().size());
  }

  @Test
  @Tag("gate")
  void changesPasswordAndEndsOtherSessions() {
    put("jane", PASSWORD);
    SignIns.SignedIn elsewhere = signIn("jane", PASSWORD);
    String next = "a quite different one";
    assertRejected(
        ErrorCode.WRONG_PASSWORD, () -> signIns.changePassword(attempt("jane", next), next, EVENT));
    SignIns.SignedIn jane = signIns.changePassword(attempt("jane", PASSWORD), next, EVENT);
    assertSignedOut(elsewhere);
    signIns.authenticate(jane.secret());
    assertWrongPassword("jane", PASSWORD);
    signIn("jane", next);

    Users.Written generated = put(new Users.Spec("jane", List.of(), false, null, true));
    assertSignedOut(jane);
    signIn("jane", Objects.requireNonNull(generated.password()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "aaaaaaaaaaaaaaaa",
        "Password1234",
        "jane-jane-jane",
        "muster123456",
        "abcabcabcabc"
      })
  @Tag("gate")
  void rejectsWeakPasswords(String password) {
    assertRejected(ErrorCode.WEAK_PASSWORD, () -> Passwords.checkStrength("jane", password));
  }

  @Test
  void acceptsPassphrasesWithinLengthLimits() {
    Passwords.checkStrength("jane", PASSWORD);
    Passwords.checkStrength("jane", "всё что угодно");
    Passwords.checkStrength("jane", new Passwords().generate());
    assertThrows(
        LimitExceededException.class, () -> Passwords.checkStrength("jane", "x7$kQ!p2&9a"));
    assertThrows(
        LimitExceededException.class, () -> Passwords.checkStrength("jane", "x7$k".repeat(40)));
  }

  /**
   * Uses a test vector of the Argon2 reference implementation, whose parameters differ from ours.
   */
  @Test
  void verifiesAndUpgradesOutdatedHash() {
    String old =
        "$argon2id$v=19$m=65536,t=2,p=1$c29tZXNhbHQ$CTFhFdXPJO1aFaMaO6Mm5c8y7cJHAph8ArZWb2GRPPc";
    put("jane", PASSWORD);
    storeHash("jane", old);
    assertWrongPassword("jane", PASSWORD);
    signIn("jane", "password");
    assertNotEquals(old, storedHash("jane"));
    assertFalse(PasswordHash.isOutdated(storedHash("jane")));
    signIn("jane", "password");
  }

  private String storedHash(String name) {
    return Objects.requireNonNull(
        Objects.requireNonNull(Users.node(store.local(), name)).attributes().get(Users.PASSWORD));
  }

  private void storeHash(String name, String hash) {
    Node user = Objects.requireNonNull(Users.node(store.local(), name));
    get(
        store.submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.SetAttributes(
                        Users.PATH.child(name), user.attributes().plus(Users.PASSWORD, hash))))));
  }

  @Test
  @Tag("gate")
  void throttlesGuessesButNotKnownDevice() {
    put("jane", PASSWORD);
    SignIns.SignedIn before = signIn("jane", PASSWORD);
    for (String name : List.of("jane", "nobody")) {
      for (int i = 0; i < AccessLimits.UNTHROTTLED_FAILURES_PER_USER; i++) {
        assertWrongPassword(name, "a wrong password");
      }
      assertThrows(TooManySignInsException.class, () -> signIn(name, PASSWORD));
    }
    SignIns.Attempt known = new SignIns.Attempt("jane", PASSWORD, ADDRESS, before.device());
    assertEquals(before.device(), signIns.signIn(known).device());
    assertThrows(
        TooManySignInsException.class,
        () -> signIns.signIn(new SignIns.Attempt("nobody", PASSWORD, ADDRESS, before.device())));
    now += AccessLimits.FAILURE_WAIT_MILLIS;
    assertNotNull(signIn("jane", PASSWORD));
  }

  @Test
  void rejectsDeletingRoleOfUser() {
    get(roles.put(new Role("web", "", List.of()), new Precondition.None(), EVENT));
    assertRejected(ErrorCode.UNKNOWN_ROLE, () -> put("jane", PASSWORD, "none"));
    put("jane", PASSWORD, "web");
    assertRejected(
        ErrorCode.ROLE_IN_USE, () -> get(roles.delete("web", new Precondition.None(), EVENT)));
    put("jane", null);
    get(roles.delete("web", new Precondition.None(), EVENT));
  }
}

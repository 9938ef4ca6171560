package dev.muster.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.Act;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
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
  private static final Act ACT = new Act("test", "access", "root", "", "", Map.of());
  private static final String PASSWORD = "correct horse battery";
  private static final String HOME = "10.0.0.1";

  private final LocalStore store = new LocalStore();
  private final Steps steps = new Steps(store, new Turns());
  private long now = 1_000_000;
  private final Users users = new Users(store, steps);
  private final SignIns signIns = new SignIns(users, store, steps, () -> now);
  private final Roles roles = new Roles(steps);

  @AfterEach
  void close() {
    store.close();
  }

  private static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(60, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError(failed);
    } catch (Exception failed) {
      throw new AssertionError(failed);
    }
  }

  private Users.Written put(String name, @Nullable String password, String... of) {
    return put(new Users.Wish(name, List.of(of), false, password, false));
  }

  private Users.Written put(Users.Wish wish) {
    return get(users.put(wish, new Precondition.None(), newPassword -> ACT));
  }

  private static SignIns.Attempt attempt(String name, String password) {
    return new SignIns.Attempt(name, password, HOME, null);
  }

  private SignIns.SignedIn signIn(String name, String password) {
    return get(signIns.signIn(attempt(name, password)));
  }

  private static MusterException refused(ErrorCode reason, Runnable what) {
    MusterException refused = assertThrows(MusterException.class, what::run);
    assertEquals(reason, refused.code());
    return refused;
  }

  private void isOut(SignIns.SignedIn who) {
    refused(ErrorCode.INVALID_TOKEN, () -> signIns.authenticate(who.secret()));
  }

  @Test
  void signsInWithWhatWasToldOnce() {
    Users.Written written = put("jane", null, "reader");
    assertTrue(written.created());
    SignIns.SignedIn jane = signIn("jane", Objects.requireNonNull(written.password()));

    Identity who = new Identity(Identity.Kind.USER, "jane", List.of("reader"));
    assertEquals(who, jane.who());
    assertEquals(who, signIns.authenticate(jane.secret()));
    assertTrue(SignIns.isSecret(jane.secret()));
    assertEquals(now, Users.find(store.local(), "jane").lastSignInMillis());
    assertNotEquals(jane.secret(), signIn("jane", written.password()).secret());

    assertNull(put("jane", null, "admin").password(), "the password is unchanged");
    assertEquals(
        List.of("admin"),
        signIns.authenticate(jane.secret()).roles(),
        "new roles apply immediately");
  }

  @Test
  void itsSecretsAreNowhere() {
    Users.Written written = put("jane", null);
    String password = Objects.requireNonNull(written.password());
    SignIns.SignedIn jane = signIn("jane", password);
    String told = "" + written + jane + attempt("jane", password);
    told += new Users.Wish("jane", List.of(), false, password, false);
    List<Node> nodes = new ArrayList<>(List.of(store.local().tree().root()));
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      told += node.attributes() + node.data().utf8() + node.children().keySet();
      nodes.addAll(node.children().values());
    }
    assertTrue(told.contains("$argon2id$"));
    assertFalse(told.contains(password));
    for (String secret : List.of(jane.secret(), jane.browser())) {
      assertFalse(told.contains(secret.substring(secret.length() - 40)));
    }
  }

  @Test
  void whoIsWrongIsNotToldWhy() {
    put("jane", PASSWORD);
    put("joe", PASSWORD);
    put(new Users.Wish("joe", List.of(), true, null, false));
    put(new Users.Wish("joe", List.of(), null, null, false)); // The user stays disabled.
    List<String> told = new ArrayList<>();
    told.add(wrong("jane", "incorrect horse"));
    told.add(wrong("joe", PASSWORD));
    told.add(wrong("nobody", PASSWORD));
    told.add(wrong("../users/jane", PASSWORD));
    assertEquals(1, told.stream().distinct().count(), told.toString());
    for (int i = 1; i < AccessLimits.FAILURES_FREE_OF_USER; i++) {
      wrong("joe", PASSWORD);
    }
    assertThrows(TooManySignInsException.class, () -> signIn("joe", PASSWORD));
  }

  private String wrong(String name, String password) {
    return String.valueOf(
        refused(ErrorCode.WRONG_PASSWORD, () -> signIn(name, password)).getMessage());
  }

  /** Unknown users go through the hashing queue too, so enough of them overflow it. */
  @Test
  void whoDoesNotExistTakesAsLong() {
    long full = 0;
    for (int tries = 0; full == 0 && tries < 5; tries++) { // Retries if this thread was paused.
      full = refusedOf(2 * AccessLimits.HASHES_WAITING_MAX);
    }
    assertTrue(full > 0);
  }

  private long refusedOf(int count) {
    List<CompletableFuture<SignIns.SignedIn>> guesses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      guesses.add(
          signIns.signIn(new SignIns.Attempt("nobody-" + i, PASSWORD, "10.0.1." + i, null)));
    }
    long full = 0;
    for (CompletableFuture<SignIns.SignedIn> guess : guesses) {
      try {
        get(guess);
      } catch (TooManySignInsException throttled) {
        full++;
      } catch (MusterException wrong) {
        assertEquals(ErrorCode.WRONG_PASSWORD, wrong.code());
      }
    }
    return full;
  }

  @Test
  void endsWithSignOutAndWithItsUser() {
    put("jane", PASSWORD);
    SignIns.SignedIn here = signIn("jane", PASSWORD);
    SignIns.SignedIn there = signIn("jane", PASSWORD);
    get(signIns.signOut(here.secret()));
    isOut(here);
    get(signIns.signOut(here.secret()));
    assertEquals("jane", signIns.authenticate(there.secret()).name());

    put(new Users.Wish("jane", List.of(), true, null, false));
    isOut(there);
    put("jane", null);
    isOut(there);

    SignIns.SignedIn again = signIn("jane", PASSWORD);
    get(users.delete("jane", new Precondition.None(), ACT));
    isOut(again);
    refused(ErrorCode.UNKNOWN_USER, () -> get(users.delete("jane", new Precondition.None(), ACT)));
    put("jane", PASSWORD);
    isOut(again);
  }

  @Test
  void endsAfterAWhileHoweverMuchItIsUsed() {
    put("jane", PASSWORD);
    SignIns.SignedIn jane = signIn("jane", PASSWORD);
    Node user = Objects.requireNonNull(store.local().tree().find(Users.PATH.child("jane")));
    Node signIn = user.children().values().iterator().next();
    assertEquals(new Life.Ttl(AccessLimits.SIGN_IN_IDLE_MILLIS), signIn.stat().life());
    now += AccessLimits.SIGN_IN_MILLIS_MAX - 1;
    signIns.authenticate(jane.secret());
    now++;
    isOut(jane);
  }

  @Test
  void theOldestMakesRoom() {
    put("jane", PASSWORD);
    SignIns.SignedIn first = signIn("jane", PASSWORD);
    SignIns.SignedIn last = first;
    for (int i = 0; i < AccessLimits.SIGN_INS_OF_USER_MAX; i++) {
      signIns.authenticate(first.secret());
      last = signIn("jane", PASSWORD);
    }
    isOut(first);
    signIns.authenticate(last.secret());
    Node user = Objects.requireNonNull(store.local().tree().find(Users.PATH.child("jane")));
    assertEquals(AccessLimits.SIGN_INS_OF_USER_MAX, user.children().size());
  }

  @Test
  void whoKnowsTheOldPasswordChoosesAnother() {
    put("jane", PASSWORD);
    SignIns.SignedIn elsewhere = signIn("jane", PASSWORD);
    String next = "a quite different one";
    refused(
        ErrorCode.WRONG_PASSWORD,
        () -> get(signIns.changePassword(attempt("jane", next), next, ACT)));
    SignIns.SignedIn jane = get(signIns.changePassword(attempt("jane", PASSWORD), next, ACT));
    isOut(elsewhere);
    signIns.authenticate(jane.secret());
    wrong("jane", PASSWORD);
    signIn("jane", next);

    Users.Written drawn = put(new Users.Wish("jane", List.of(), false, null, true));
    isOut(jane);
    signIn("jane", Objects.requireNonNull(drawn.password()));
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
  void whatIsGuessedFirstIsNone(String password) {
    refused(ErrorCode.WEAK_PASSWORD, () -> Passwords.check("jane", password));
  }

  @Test
  void longOnesAreGood() {
    Passwords.check("jane", PASSWORD);
    Passwords.check("jane", "всё что угодно");
    Passwords.check("jane", new Passwords().draw());
    assertThrows(LimitExceededException.class, () -> Passwords.check("jane", "x7$kQ!p2&9a"));
    assertThrows(LimitExceededException.class, () -> Passwords.check("jane", "x7$k".repeat(40)));
  }

  /**
   * Uses a test vector of the Argon2 reference implementation, whose parameters differ from ours.
   */
  @Test
  void oldHashesAreReadAndMadeAnew() {
    String old =
        "$argon2id$v=19$m=65536,t=2,p=1$c29tZXNhbHQ$CTFhFdXPJO1aFaMaO6Mm5c8y7cJHAph8ArZWb2GRPPc";
    put("jane", PASSWORD);
    keep("jane", old);
    wrong("jane", PASSWORD);
    signIn("jane", "password");
    assertNotEquals(old, kept("jane"));
    assertFalse(PasswordHash.isOutdated(kept("jane")));
    signIn("jane", "password");
  }

  private String kept(String name) {
    return Objects.requireNonNull(
        Objects.requireNonNull(Users.node(store.local(), name)).attributes().get(Users.PASSWORD));
  }

  private void keep(String name, String hash) {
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
  void whoGuessesWaitsAndWhoIsKnownDoesNot() {
    put("jane", PASSWORD);
    SignIns.SignedIn before = signIn("jane", PASSWORD);
    for (String name : List.of("jane", "nobody")) {
      for (int i = 0; i < AccessLimits.FAILURES_FREE_OF_USER; i++) {
        wrong(name, "a wrong password");
      }
      assertThrows(TooManySignInsException.class, () -> signIn(name, PASSWORD));
    }
    SignIns.Attempt known = new SignIns.Attempt("jane", PASSWORD, HOME, before.browser());
    assertEquals(before.browser(), get(signIns.signIn(known)).browser());
    assertThrows(
        TooManySignInsException.class,
        () -> get(signIns.signIn(new SignIns.Attempt("nobody", PASSWORD, HOME, before.browser()))));
    now += AccessLimits.FAILURE_WAIT_MILLIS;
    assertNotNull(signIn("jane", PASSWORD));
  }

  @Test
  void aRoleThatAUserHasStays() {
    get(roles.put(new Role("web", "", List.of()), new Precondition.None(), ACT));
    refused(ErrorCode.UNKNOWN_ROLE, () -> put("jane", PASSWORD, "none"));
    put("jane", PASSWORD, "web");
    refused(ErrorCode.ROLE_IN_USE, () -> get(roles.delete("web", new Precondition.None(), ACT)));
    put("jane", null);
    get(roles.delete("web", new Precondition.None(), ACT));
  }
}

package dev.muster.access.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Grant;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.Users;
import dev.muster.audit.AuditedOperation;
import dev.muster.concurrent.Blocking;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdministratorsTest {
  private static final AuditedOperation EVENT =
      new AuditedOperation("test", "access", "jane", "", "", Map.of());
  private static final Precondition ANY = new Precondition.None();

  private final LocalStore store = new LocalStore();
  private final OptimisticWriter writer = new OptimisticWriter(store, new WriteQueues());
  private long now = 1_000_000;
  private final Administrators administrators =
      Administrators.authenticated(Set.of(Principal.Kind.SSO, Principal.Kind.GROUP), () -> now);
  private final Tokens tokens = new Tokens(store, writer, () -> now, administrators);
  private final Users users = new Users(store, writer, administrators);
  private final Roles roles = new Roles(writer, administrators);

  @BeforeEach
  void createFirstToken() {
    createToken("first", "admin", null);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void theLastTokenIsRevokedOnlyAfterItsReplacementExists() {
    createToken("ci", "reader", null);
    assertRefused(revoke("first"));
    revoke("ci").join();

    createToken("second", "admin", 60L);
    revoke("first").join();
    assertRefused(revoke("second"));
  }

  @Test
  void anExpiredTokenOrADisabledUserIsNoReplacement() {
    createToken("old", "admin", 60L);
    putUser("admin", true).join();
    now += 60_000;

    assertRefused(revoke("first"));
    revoke("old").join();
    users.delete("jane", ANY, EVENT).join();
  }

  @Test
  void theLastUserKeepsAccess() {
    putUser("admin", null).join();
    revoke("first").join();

    assertRefused(users.delete("jane", ANY, EVENT));
    assertRefused(putUser("admin", true));
    assertRefused(putUser("reader", null));

    putRole("admin /access").join();
    var otherRoleAndPassword = new Users.Spec("jane", List.of("ops"), null, null, true);
    users.put(otherRoleAndPassword, ANY, newPassword -> EVENT);
  }

  @ParameterizedTest
  @CsvSource({
    "admin /access, true",
    "admin /acc*, true",
    "'read,publish /', false",
    "admin /namespaces, false",
    "admin /access/tokens, false"
  })
  void theLastRoleKeepsItsGrant(String grant, boolean administers) {
    putRole("admin /").join();
    createToken("ops", "ops", null);
    revoke("first").join();

    if (administers) {
      putRole(grant).join();
    } else {
      assertRefused(putRole(grant));
    }
  }

  @Test
  void aClusterCanBeAdministeredThroughSingleSignOnAlone() {
    putRole("admin /", "group:ops").join();
    revoke("first").join();
    putRole("admin /", "sso:jane").join();

    assertRefused(putRole("admin /"));
    assertRefused(putRole("read /", "sso:jane"));
    assertRefused(roles.delete("ops", ANY, EVENT));
  }

  @Test
  void aHolderThatCannotAuthenticateIsNoReplacement() {
    putRole("admin /", "cn:ops", "sasl:ops", "zookeeper:anyone").join();
    assertRefused(revoke("first"));
  }

  @Test
  void otherWritesGoOnAfterTheLastAdministratorHasExpired() {
    createToken("second", "admin", 60L);
    createToken("ci", "reader", null);
    revoke("first").join();
    now += 60_000;

    revoke("ci").join();
    assertEquals(Set.of("second"), Tokens.nodes(store.local()).keySet());
  }

  @Test
  void aNodeWithoutAuthenticationRevokesTheLastToken() {
    new Tokens(store, writer, () -> now, Administrators.EVERY_CALLER)
        .delete("first", new Precondition.None(), EVENT)
        .join();
    assertEquals(Set.of(), Tokens.nodes(store.local()).keySet());
  }

  @Test
  void concurrentWritesCannotRemoveTheLastTwo() {
    putRole("admin /", "group:ops").join();
    store.stall();
    var revoked = revoke("first");
    var deleted = roles.delete("ops", ANY, EVENT);
    assertEquals(2, store.stalledCount());
    store.resume();

    revoked.join();
    assertRefused(deleted);
  }

  private void createToken(String name, String role, @Nullable Long seconds) {
    tokens.create(new Tokens.Spec(name, List.of(role), seconds), EVENT).join();
  }

  private CompletableFuture<Long> revoke(String token) {
    return tokens.delete(token, new Precondition.None(), EVENT);
  }

  private CompletableFuture<Users.Written> putUser(String role, @Nullable Boolean disabled) {
    var spec = new Users.Spec("jane", List.of(role), disabled, null, false);
    return Blocking.start(() -> users.put(spec, ANY, newPassword -> EVENT));
  }

  private CompletableFuture<Roles.Written> putRole(String grant, String... holders) {
    List<Principal> principals = Stream.of(holders).map(Principal::parse).toList();
    return roles.put(new Role("ops", "", List.of(Grant.parseLine(grant)), principals), ANY, EVENT);
  }

  private static void assertRefused(CompletableFuture<?> write) {
    Throwable cause = assertThrows(CompletionException.class, write::join).getCause();
    assertEquals(
        ErrorCode.LAST_ADMINISTRATOR, assertInstanceOf(MusterException.class, cause).code());
  }
}

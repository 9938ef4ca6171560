package dev.muster.service.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Principal;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.RoleBindings;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.SignIns;
import dev.muster.access.user.Users;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Caller;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthenticationServiceTest {
  private static final String TOKEN = "muster_admin_" + "a".repeat(40);
  private static final String OTHER = "muster_admin_" + "b".repeat(40);

  private boolean hasState = true;
  private final ReplicatedStore store =
      new ForwardingStore(new LocalStore()) {
        @Override
        public boolean hasState() {
          return hasState;
        }
      };
  private final OptimisticWriter writer = new OptimisticWriter(store, new WriteQueues());
  private final Tokens tokens = new Tokens(store, writer, () -> 0, Administrators.EVERY_CALLER);
  private final AuthenticationService service = service(AuthenticationMode.TOKENS);

  @Test
  void aNodeWithoutStateDeniesNoCredentials() {
    hasState = false;
    tokens.createFirst(TOKEN, () -> {}).join();
    List<Principal> names = List.of(Principal.parse("cn:cart"));

    assertFails(ErrorCode.UNAVAILABLE, () -> service.bySecret(OTHER));
    assertFails(ErrorCode.UNAVAILABLE, () -> service.byCertificate(names));
    assertFails(ErrorCode.UNAVAILABLE, () -> service.bySingleSignOn(names));
    assertSame(Caller.UNAUTHENTICATED, service.byCertificate(List.of()));
    // An operator can inspect a node that is catching up, once it has received the token.
    assertEquals("admin", service.bySecret(TOKEN).name());
  }

  @Test
  void aTokenIsInvalidOnlyOnceTheFirstOneExists() {
    assertFails(ErrorCode.UNAVAILABLE, () -> service.bySecret(TOKEN));

    tokens.createFirst(TOKEN, () -> {}).join();

    assertEquals("admin", service.bySecret(TOKEN).name());
    assertFails(ErrorCode.INVALID_TOKEN, () -> service.bySecret(OTHER));
  }

  @ParameterizedTest
  @CsvSource({"THIS_MACHINE, tokens-on-loopback", "EVERYBODY, no-tokens"})
  void aNodeWithoutAuthenticationNamesItsSetting(AuthenticationMode mode, String setting) {
    String detail =
        assertFails(ErrorCode.INVALID_TOKEN, () -> service(mode).bySecret(TOKEN)).detail();
    assertTrue(detail.contains(setting), detail);
    assertFalse(detail.contains("deleted"), detail);
  }

  private AuthenticationService service(AuthenticationMode mode) {
    var signIns =
        new SignIns(new Users(store, writer, Administrators.EVERY_CALLER), store, writer, () -> 0);
    return new AuthenticationService(
        store, mode, tokens, signIns, new RoleBindings(), new Authorizer(), Optional.empty());
  }

  private static MusterException assertFails(ErrorCode code, Executable attempt) {
    MusterException error = assertThrows(MusterException.class, attempt);
    assertEquals(code, error.code());
    return error;
  }
}

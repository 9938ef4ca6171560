package dev.muster.service.access;

import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.user.SignIns;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.access.AccessService.CallerInfo;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Signs users in and out. A sign-in call starts anonymous and gets the verified identity. */
@Singleton
public class SignInService {
  private final SignIns signIns;
  private final AuthenticationService authentication;
  private final AccessService access;

  SignInService(SignIns signIns, AuthenticationService authentication, AccessService access) {
    this.signIns = signIns;
    this.authentication = authentication;
    this.access = access;
  }

  /**
   * A successful sign-in.
   *
   * @param secret the credential for later requests
   * @param device a token that exempts this device from the backoff after other clients' wrong
   *     passwords
   */
  public record SignedIn(CallerInfo caller, String secret, @Nullable String device) {
    @Override
    public String toString() {
      return "SignedIn[" + caller.name() + "]";
    }
  }

  public Uni<Versioned<SignedIn>> withToken(Call call, String token) {
    return call.perform(Action.SIGN_IN)
        .run(() -> {
          call.authenticate(() -> authentication.bySecret(token));
          return Uni.createFrom()
              .item(Versioned.of(new SignedIn(access.describe(call), token, null)));
        });
  }

  public Uni<Versioned<SignedIn>> withPassword(
      Call call, String name, String password, @Nullable String device) {
    return call.perform(Action.SIGN_IN)
        .run(() -> {
          // An unknown name is not audited: it may be a password typed into the wrong field.
          if (signIns.userExists(name)) {
            call.recordAuditDetails(Action.SIGN_IN, "access/session", Map.of("user", name));
          }
          return Workers.blocking(
              () -> signedIn(call, signIns.signIn(attempt(call, name, password, device))));
        });
  }

  /**
   * Runs one step of an exchange with the identity provider.
   *
   * @param verifiedNames returns the person's names after the last step, and none before
   */
  public <T> Uni<Versioned<T>> withProvider(
      Call call, Supplier<Uni<T>> step, Function<T, List<Principal>> verifiedNames) {
    return call.perform(Action.SSO_STEP)
        .run(() -> step.get().map(Versioned::of))
        .flatMap(result -> {
          List<Principal> names = verifiedNames.apply(result.get());
          Uni<Versioned<T>> done = Uni.createFrom().item(result);
          return names.isEmpty()
              ? done
              : call.authenticate(() -> authentication.bySingleSignOn(names))
                  .perform(Action.SIGN_IN)
                  .run(() -> done);
        });
  }

  /** Changes the caller's password, and replaces all their sessions with a new one. */
  public Uni<Versioned<SignedIn>> changePassword(
      Call call, String oldPassword, String newPassword, @Nullable String device) {
    Identity identity = call.caller().identity();
    return call.perform(Action.USER_PASSWORD)
        .runBlocking(() -> {
          if (identity.kind() != Identity.Kind.USER) {
            throw new MusterException(
                ErrorCode.NO_PASSWORD,
                "You must be signed in with a username and password to change your password.");
          }
          String subject = UserService.AUDIT_SUBJECT_PREFIX + identity.name();
          AuditedOperation event = call.recordAuditDetails(Action.USER_PASSWORD, subject, Map.of());
          SignIns.Attempt attempt = attempt(call, identity.name(), oldPassword, device);
          return signedIn(call, signIns.changePassword(attempt, newPassword, event));
        });
  }

  /** Ends the session with this secret, if there is one. */
  public Uni<Versioned<CallerInfo>> signOut(Call call, String secret) {
    return call.perform(Action.SIGN_OUT)
        .submit(() -> signIns.signOut(secret), ended -> Versioned.of(access.describe(call)));
  }

  private static SignIns.Attempt attempt(
      Call call, String name, String password, @Nullable String device) {
    return new SignIns.Attempt(name, password, Caller.network(call.caller().address()), device);
  }

  private Versioned<SignedIn> signedIn(Call call, SignIns.SignedIn result) {
    call.authenticate(result::identity);
    return Versioned.at(
        result.revision(), new SignedIn(access.describe(call), result.secret(), result.device()));
  }
}

package dev.muster.service.access;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Authorizer;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.User;
import dev.muster.access.user.Users;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reports who a caller is and what an identity may do. */
@Singleton
public class AccessService {
  /** Managing roles, tokens and users requires {@code admin} on this address. */
  static final Address ACCESS = Address.of("access");

  private final AuthenticationMode mode;
  private final AuthenticationService authentication;
  private final Authorizer authorizer;
  private final Tokens tokens;
  private final BlockingQueries queries;
  private final AddressPolicy checks;

  AccessService(
      AuthenticationMode mode,
      AuthenticationService authentication,
      Authorizer authorizer,
      Tokens tokens,
      BlockingQueries queries,
      AddressPolicy checks) {
    this.mode = mode;
    this.authentication = authentication;
    this.authorizer = authorizer;
    this.tokens = tokens;
    this.queries = queries;
    this.checks = checks;
  }

  /** An identity and the grants of its roles. {@code lets} is the node's authentication mode. */
  public record CallerInfo(
      String name,
      String kind,
      List<String> roles,
      String lets,
      List<GrantInfo> grants,
      @Nullable List<String> checksAllow) {}

  public record AccessDecision(boolean allowed, String why) {}

  public Uni<Versioned<CallerInfo>> whoAmI(Call call) {
    return call.perform(Action.READ).run(() -> Uni.createFrom().item(Versioned.of(describe(call))));
  }

  /** Checks a permission of the named token or user or, if both are null, of the caller. */
  public Uni<Versioned<AccessDecision>> check(
      Call call,
      Verb verb,
      Address address,
      @Nullable String token,
      @Nullable String user,
      ReadOptions options) {
    Function<State, AccessDecision> decide =
        state -> {
          Identity identity = call.caller().identity();
          if (token != null) {
            Token found = Tokens.get(state, token);
            if (tokens.isExpired(found)) {
              return new AccessDecision(false, "Token '" + token + "' has expired.");
            }
            identity = found.identity();
          } else if (user != null) {
            User found = Users.get(state, user);
            if (found.disabled()) {
              return new AccessDecision(false, "User '" + user + "' is disabled.");
            }
            identity = found.identity();
          }
          Authorizer.Decision decision = authorizer.explain(state, identity, verb, address);
          return new AccessDecision(decision.allowed(), decision.reason());
        };
    ServiceOperation operation =
        token == null && user == null
            ? call.perform(Action.READ)
            : call.perform(Action.ADMIN_READ, ACCESS);
    return operation.run(() -> queries.read(call, options, decide));
  }

  CallerInfo describe(Call call) {
    Identity identity = call.caller().identity();
    return new CallerInfo(
        identity.name(),
        identity.kind().text(),
        identity.roles(),
        mode.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        authentication.permissions(identity).grants().stream().map(GrantInfo::of).toList(),
        call.isAllowedWithin(Verb.REGISTER, Address.of("namespaces")) ? checks.ranges() : null);
  }
}

package dev.muster.service.access;

import dev.muster.access.Address;
import dev.muster.access.Admittance;
import dev.muster.access.Authority;
import dev.muster.access.Identity;
import dev.muster.access.Tokens;
import dev.muster.access.Users;
import dev.muster.access.Verb;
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

  private final Admittance admittance;
  private final AuthenticationService authentication;
  private final Authority authority;
  private final BlockingQueries queries;

  AccessService(
      Admittance admittance,
      AuthenticationService authentication,
      Authority authority,
      BlockingQueries queries) {
    this.admittance = admittance;
    this.authentication = authentication;
    this.authority = authority;
    this.queries = queries;
  }

  /**
   * An identity and the grants of all its roles.
   *
   * @param lets this node's authentication mode: {@code tokens}, {@code this-machine} or {@code
   *     everybody}
   */
  public record CallerInfo(
      String name, String kind, List<String> roles, String lets, List<GrantInfo> grants) {}

  public record AccessDecision(boolean allowed, String why) {}

  public Uni<Versioned<CallerInfo>> whoAmI(Call call) {
    return call.perform(Action.READ).run(() -> Uni.createFrom().item(Versioned.of(describe(call))));
  }

  /** Checks a permission of the named token or user or, if both are null, of the caller. */
  public Uni<Versioned<AccessDecision>> check(
      Call call,
      Verb verb,
      Address on,
      @Nullable String token,
      @Nullable String user,
      ReadOptions options) {
    Function<State, AccessDecision> decide =
        state -> {
          Identity who =
              token != null
                  ? Tokens.find(state, token).identity()
                  : user != null ? Users.find(state, user).identity() : call.caller().identity();
          Authority.Decision decision = authority.explain(state, who, verb, on);
          return new AccessDecision(decision.allowed(), decision.why());
        };
    ServiceOperation operation =
        token == null && user == null
            ? call.perform(Action.READ)
            : call.perform(Action.ADMIN_READ, ACCESS);
    return operation.run(() -> queries.read(call, options, decide));
  }

  CallerInfo describe(Call call) {
    Identity who = call.caller().identity();
    return new CallerInfo(
        who.name(),
        who.kind().text(),
        who.roles(),
        admittance.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        authentication.rights(who).grants().stream().map(GrantInfo::of).toList());
  }
}

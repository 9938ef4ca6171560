package dev.muster.protocol.http;

import dev.muster.access.AccessException;
import dev.muster.access.Address;
import dev.muster.access.Admittance;
import dev.muster.access.Authority;
import dev.muster.access.Holder;
import dev.muster.access.Holders;
import dev.muster.access.Identity;
import dev.muster.access.SignIns;
import dev.muster.access.Tokens;
import dev.muster.access.Verb;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.rest.AccessRules;
import dev.muster.protocol.rest.Legacy;
import dev.muster.protocol.rest.access.AccessResource;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds out who sends a request, and lets in those who may. */
@Singleton
public class Authenticator {
  /** What a browser keeps a token in, or what a user shows, out of reach of the page. */
  public static final String COOKIE = "muster-token";

  static final String CHALLENGE = "Bearer realm=\"muster\"";

  private static final String SCHEME = "Bearer ";
  private static final String KEY = Authenticator.class.getName();
  public static final String AGAIN = KEY + ".again";

  private final Admittance admittance;
  private final Tokens tokens;
  private final SignIns signIns;
  private final Holders holders;
  private final SingleSignOn signOn;
  private final Authority authority;
  private final Ledger ledger;

  Authenticator(
      Admittance admittance,
      Tokens tokens,
      SignIns signIns,
      Holders holders,
      SingleSignOn signOn,
      Authority authority,
      Ledger ledger) {
    this.admittance = admittance;
    this.tokens = tokens;
    this.signIns = signIns;
    this.holders = holders;
    this.signOn = signOn;
    this.authority = authority;
    this.ledger = ledger;
  }

  // ---- at the gate

  /**
   * Lets a request in, and remembers whose it is.
   *
   * @throws ServiceException if it may not
   */
  void admit(RoutingContext context, RequestPath path) {
    HttpServerRequest request = context.request();
    Origins.refuseForeign(request, admittance == Admittance.THIS_MACHINE);
    String shown = request.getHeader(HttpHeaderNames.AUTHORIZATION);
    if (shown == null && admittance != Admittance.TOKENS) {
      if (admittance == Admittance.THIS_MACHINE) {
        Origins.refuseForwarded(request);
      }
      return; // as anybody: of whom nothing needs to be remembered
    }
    if (AccessResource.isSignIn(request)) {
      return; // shows in the body who it is
    }
    SingleSignOn.SignedOn signedOn = SingleSignOn.of(context);
    Identity who = signedOn == null ? identity(context, shown) : identity(signedOn);
    context.put(KEY, who);
    context.put(AGAIN, (Runnable) () -> admit(context, path));
    if (!Legacy.is(context)) {
      return;
    }
    List<AccessRules.Need> needs = AccessRules.of(context, path);
    if (needs == null) {

      throw new ServiceException(
          ErrorCode.NOT_ALLOWED, "Permission denied. No access rule covers this request.");
    }
    if (signedOn != null && who.roles().isEmpty() && !needs.isEmpty()) {
      throw new ServiceException(
          ErrorCode.NOT_ALLOWED,
          "Permission denied. No role is assigned to any of your identities: "
              + signedOn.names()
              + ".");
    }
    State state = ledger.local();
    for (AccessRules.Need need : needs) {
      demand(state, who, need.verb(), need.on());
    }
  }

  private Identity identity(RoutingContext context, @Nullable String shown) {
    String token;
    if (shown == null) {
      Cookie cookie = context.request().getCookie(COOKIE);
      if (cookie == null) {
        return ofCertificate(context.request());
      }
      token = cookie.getValue();
    } else if (shown.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      token = shown.substring(SCHEME.length()).trim();
    } else {
      throw unknown(
          ErrorCode.INVALID_TOKEN,
          "The Authorization header must be `Bearer <token>`. To use a password, sign in at"
              + " /api/v1/access/session. For programs, create a token.");
    }
    try {
      return identity(token);
    } catch (ServiceException unknown) {
      long seen = Headers.revision(context, Headers.MIN_REVISION);
      if (seen <= ledger.local().revision()) {
        throw unknown;
      }
      // Who has just signed in at another node is not sent away.
      throw new ServiceException(
              ErrorCode.REVISION_NOT_REACHED,
              "This node cannot verify your credentials until it reaches revision "
                  + seen
                  + ". Try again.")
          .header("Retry-After", "1");
    }
  }

  private Identity identity(SingleSignOn.SignedOn signedOn) {
    if (signedOn.untilMillis() <= System.currentTimeMillis()) {
      throw unknown(
          ErrorCode.INVALID_TOKEN, "Your single sign-on session has expired. Sign in again.");
    }
    return new Identity(
        Identity.Kind.SINGLE_SIGN_ON,
        signedOn.name(),
        holders.roles(ledger.local(), signedOn.is()));
  }

  private Identity ofCertificate(HttpServerRequest request) {
    List<Holder> names = ClientCertificates.names(request);
    List<String> roles = holders.roles(ledger.local(), names);
    if (roles.isEmpty()) {
      throw unknown(
          ErrorCode.TOKEN_NEEDED,
          "Authentication required. Send `Authorization: Bearer <token>`."
              + (names.isEmpty()
                  ? ""
                  : " No role is assigned to the names in the client certificate: "
                      + names.stream().map(Holder::toString).collect(Collectors.joining(", "))
                      + "."));
    }
    return new Identity(Identity.Kind.CERTIFICATE, names.get(0).toString(), roles);
  }

  /** Remembers whose token, or which user's secret, a request brings in its body. */
  public Identity identify(RoutingContext context, String token) {
    Identity who = identity(token);
    remember(context, who);
    return who;
  }

  /** Remembers whose request it is, if only its body has told. */
  public static void remember(RoutingContext context, Identity who) {
    context.put(KEY, who);
  }

  /** Describes an identity and its current grants for a response. */
  public AccessResource.Caller caller(Identity who) {
    return AccessResource.Caller.of(who, admittance, authority.rights(ledger.local(), who));
  }

  /** Whose token this is, or which user shows it. */
  private Identity identity(String token) {
    try {
      return SignIns.isSecret(token)
          ? signIns.authenticate(token)
          : tokens.authenticate(token).identity();
    } catch (AccessException invalid) {
      throw unknown(ErrorCode.INVALID_TOKEN, String.valueOf(invalid.getMessage()));
    }
  }

  private ServiceException unknown(ErrorCode code, String detail) {
    return signOn.offer(new ServiceException(code, detail)).header("WWW-Authenticate", CHALLENGE);
  }

  private void demand(State state, Identity who, @Nullable Verb verb, Address on) {
    if (verb == null) {
      if (!authority.reaches(state, who, on)) {
        throw refused("'" + who.name() + "' has no permissions on " + on + ".", "anything", on);
      }
    } else if (!authority.may(state, who, verb, on)) {
      String why = authority.explain(state, who, verb, on).why();
      throw refused("Permission denied for '" + who.name() + "'. " + why, verb.text(), on);
    }
  }

  private static ServiceException refused(String detail, String verb, Address on) {
    return new ServiceException(ErrorCode.NOT_ALLOWED, detail)
        .with("verb", verb)
        .with("on", on.toString());
  }

  // ---- later

  /** Whose request it is. */
  public static Identity of(RoutingContext context) {
    Identity known = context.get(KEY);
    return known == null ? Identity.ANYONE : known;
  }

  /**
   * Sees to what a request names in its body, or in a header.
   *
   * @param verb null for any, there or somewhere below
   * @throws ServiceException if its sender may not do this there
   */
  public void demand(RoutingContext context, @Nullable Verb verb, Address on) {
    Identity who = of(context);
    if (who != Identity.ANYONE) {
      demand(ledger.local(), who, verb, on);
    }
  }

  /** Whether the sender has what is needed. */
  public boolean has(RoutingContext context, AccessRules.Need need) {
    Identity who = of(context);
    if (who == Identity.ANYONE) {
      return true;
    }
    State state = ledger.local();
    return need.verb() == null
        ? authority.reaches(state, who, need.on())
        : authority.may(state, who, need.verb(), need.on());
  }

  /** Whether the sender may do anything there or below. */
  public boolean reaches(RoutingContext context, State state, Address on) {
    Identity who = of(context);
    return who == Identity.ANYONE || authority.reaches(state, who, on);
  }

  /**
   * Looks again at a request that takes long: its token may be over, or give less.
   *
   * @throws ServiceException if it would not be let in now
   */
  public static void admitAgain(RoutingContext context) {
    Runnable again = context.get(AGAIN);
    if (again != null) {
      again.run();
    }
  }

  /** Who does it, for others to read: a token's or user's name, and whom they say to do it for. */
  public static String author(RoutingContext context, String declared) {
    String name = of(context).name();
    if (name.isEmpty() || name.equals(declared)) {
      return declared;
    }
    return declared.isEmpty() ? name : declared + " via " + name;
  }
}

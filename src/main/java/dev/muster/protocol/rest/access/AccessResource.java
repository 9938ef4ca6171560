package dev.muster.protocol.rest.access;

import dev.muster.access.Address;
import dev.muster.access.Admittance;
import dev.muster.access.Authority;
import dev.muster.access.Identity;
import dev.muster.access.Rights;
import dev.muster.access.SignIns;
import dev.muster.access.Tokens;
import dev.muster.access.Users;
import dev.muster.access.Verb;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Cookies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.SingleSignOn;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.access.RolesResource.KnownGrant;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Who one is, what one may do, and signing in with a browser. */
@Path("/api/v1/access")
@Tag(name = "Access")
@Produces(MediaType.APPLICATION_JSON)
public class AccessResource {
  private static final String SESSION = "/api/v1/access/session";
  private static final String VERB = "verb";
  private static final String ON = "on";
  private static final String TOKEN = "token";
  private static final String USER = "user";

  private final Authenticator admission;
  private final Authority authority;
  private final Reads reads;
  private final SignIns signIns;
  private final SingleSignOn signOn;

  AccessResource(
      Authenticator admission,
      SignIns signIns,
      Authority authority,
      Reads reads,
      SingleSignOn signOn) {
    this.admission = admission;
    this.signIns = signIns;
    this.authority = authority;
    this.reads = reads;
    this.signOn = signOn;
  }

  /** Whether the request says in its body who it is, signs out, or signs on elsewhere. */
  public static boolean isSignIn(HttpServerRequest request) {
    if (SESSION.equals(request.path())) {
      return request.method() == HttpMethod.POST || request.method() == HttpMethod.DELETE;
    }
    return SingleSignOn.isSignOn(request);
  }

  /**
   * Who asks.
   *
   * @param name of the token or user; empty if the node lets in anybody
   * @param kind how they are known: {@code token}, {@code user}, {@code certificate}, {@code
   *     single-sign-on} or {@code anyone}
   * @param lets whom the node lets in: {@code tokens}, {@code this-machine} or {@code everybody}
   * @param grants the permissions of all the caller's roles
   */
  public record Caller(
      String name, String kind, List<String> roles, String lets, List<KnownGrant> grants) {
    public static Caller of(Identity who, Admittance admittance, Rights rights) {
      String lets = admittance.name().toLowerCase(Locale.ROOT).replace('_', '-');
      List<KnownGrant> grants = rights.grants().stream().map(KnownGrant::of).toList();
      return new Caller(who.name(), who.kind().text(), who.roles(), lets, grants);
    }
  }

  @GET
  @Path("/me")
  @Operation(
      operationId = "whoAmI",
      summary = "Returns the caller's identity and this node's authentication mode")
  @APIResponse(
      responseCode = "200",
      description = "The caller's identity",
      content = @Content(schema = @Schema(implementation = Caller.class)))
  public Uni<HttpResult> whoAmI(@Context RoutingContext context) {
    Query.of(context, Set.of());
    return Uni.createFrom()
        .item(HttpResult.of(200).withJson(admission.caller(Authenticator.of(context))));
  }

  /**
   * What a browser signs in with.
   *
   * @param token or the name and the password of a user
   */
  public record SignIn(@Nullable String token, @Nullable String name, @Nullable String password) {
    /** Neither the token nor the password: this gets into logs. */
    @Override
    public String toString() {
      return "SignIn[" + name + "]";
    }
  }

  @POST
  @Path("/session")
  @Operation(
      operationId = "signIn",
      summary = "Signs a browser in with a token or password and sets an HttpOnly cookie")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = SignIn.class)))
  @APIResponse(
      responseCode = "200",
      description = "The browser is signed in until it is closed",
      content = @Content(schema = @Schema(implementation = Caller.class)))
  public Uni<HttpResult> signIn(@Context RoutingContext context) {
    Query.of(context, Set.of());
    return Bodies.json(context, SignIn.class)
        .flatMap(
            body -> {
              if (body.token != null) {
                String token = body.token.trim(); // copied, with the end of its line
                return Uni.createFrom()
                    .item(signedIn(context, admission.identify(context, token), token));
              }
              if (body.name == null || body.password == null) {
                throw new ServiceException(
                        ErrorCode.MISSING_FIELD, "Send either 'token', or 'name' and 'password'.")
                    .with("field", body.name == null ? TOKEN : "password");
              }
              if (signIns.knows(body.name)) { // else it may be a password in the wrong field
                Acts.of(context, "sign-in", "access/session", "", "", Map.of("user", body.name));
              }
              SignIns.Attempt attempt = Cookies.attempt(context, body.name, body.password);
              return Uni.createFrom()
                  .completionStage(() -> signIns.signIn(attempt))
                  .map(
                      in -> {
                        Authenticator.remember(context, in.who());
                        Cookies.keepBrowser(context, in.browser());
                        return signedIn(context, in.who(), in.secret()).withRevision(in.revision());
                      });
            });
  }

  private HttpResult signedIn(RoutingContext context, Identity who, String secret) {
    Cookies.keep(context, secret);
    return HttpResult.of(200).withJson(admission.caller(who));
  }

  @DELETE
  @Path("/session")
  @Operation(operationId = "signOut", summary = "Signs a browser out")
  @APIResponse(
      responseCode = "200",
      description = "The browser is signed out",
      content = @Content(schema = @Schema(implementation = Caller.class)))
  public Uni<HttpResult> signOut(@Context RoutingContext context) {
    Query.of(context, Set.of());
    SingleSignOn.signOut(context);
    Cookie shown = context.request().getCookie(Authenticator.COOKIE);
    return Uni.createFrom()
        .completionStage(() -> signIns.signOut(shown == null ? "" : shown.getValue()))
        .map(
            over -> {
              Cookies.forget(context);
              return HttpResult.of(200)
                  .withJson(admission.caller(new Identity(Identity.Kind.ANYONE, "", List.of())));
            });
  }

  @GET
  @Path("/sign-on")
  @Operation(operationId = "signOn", summary = "Starts or completes single sign-on")
  @APIResponse(responseCode = "302", description = "Redirects to the identity provider")
  @APIResponse(responseCode = "303", description = "Sign-on succeeded. Redirects to the dashboard")
  public Uni<HttpResult> signOn(@Context RoutingContext context) {
    return signOn.signOn(context);
  }

  /** Whether somebody may do something. */
  public record Decided(boolean allowed, String why) {}

  @GET
  @Path("/can")
  @Operation(operationId = "canI", summary = "Checks a permission and explains the decision")
  @Parameter(
      name = VERB,
      in = ParameterIn.QUERY,
      required = true,
      description = "read, write, publish, register, lock or admin",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = ON,
      in = ParameterIn.QUERY,
      required = true,
      description = "A resource address, for example `/namespaces/shop/configs/web`",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = TOKEN,
      in = ParameterIn.QUERY,
      description =
          "The name of the token to check. Without `token` or `user`, the caller is checked",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = USER,
      in = ParameterIn.QUERY,
      description = "The name of the user to check",
      schema = @Schema(type = SchemaType.STRING))
  @APIResponse(
      responseCode = "200",
      description = "The decision",
      content = @Content(schema = @Schema(implementation = Decided.class)))
  public Uni<HttpResult> can(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(VERB, ON, TOKEN, USER, Query.CONSISTENCY));
    Verb verb =
        Verb.of(query.text(VERB, ""))
            .orElseThrow(
                () -> ServiceException.invalidParameter(VERB, "must be one of " + Verb.known()));
    Address on = Address.parse(query.text(ON, ""));
    String token = query.text(TOKEN);
    String user = query.text(USER);
    if (token != null && user != null) {
      throw ServiceException.invalidParameter(USER, "cannot be combined with 'token'");
    }
    return reads
        .state(context, query)
        .map(
            state -> {
              Identity who =
                  token != null
                      ? Tokens.find(state, token).identity()
                      : user != null
                          ? Users.find(state, user).identity()
                          : Authenticator.of(context);
              Authority.Decision decision = authority.explain(state, who, verb, on);
              return HttpResult.of(200, state)
                  .withJson(new Decided(decision.allowed(), decision.why()));
            });
  }
}

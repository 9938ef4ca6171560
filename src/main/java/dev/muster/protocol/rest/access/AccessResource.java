package dev.muster.protocol.rest.access;

import static dev.muster.error.MusterException.invalidParameter;
import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Cookies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.SingleSignOn;
import dev.muster.protocol.rest.binding.AnyQuery;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.access.AccessService;
import dev.muster.service.access.AccessService.AccessDecision;
import dev.muster.service.access.AccessService.CallerInfo;
import dev.muster.service.access.SignInService;
import dev.muster.service.access.SignInService.SignedIn;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/access")
@Tag(name = "Access")
public class AccessResource {
  private final AccessService access;
  private final SignInService signIns;
  private final SingleSignOn singleSignOn;

  AccessResource(AccessService access, SignInService signIns, SingleSignOn singleSignOn) {
    this.access = access;
    this.signIns = signIns;
    this.singleSignOn = singleSignOn;
  }

  public record SignIn(@Nullable String token, @Nullable String name, @Nullable String password) {
    @Override
    public String toString() {
      return "SignIn[" + name + "]";
    }
  }

  public record PasswordBody(String old, String password) {
    @Override
    public String toString() {
      return "PasswordBody";
    }
  }

  @GET
  @Path("/me")
  @Operation(
      operationId = "whoAmI",
      summary = "Read the caller's identity and the authentication mode")
  public Uni<Versioned<CallerInfo>> whoAmI() {
    return access.whoAmI(call());
  }

  @GET
  @Path("/can")
  @Operation(operationId = "canI", summary = "Check a permission and explain the decision")
  public Uni<Versioned<AccessDecision>> can(
      @Parameter(
              description = "read, reveal, write, publish, approve, register, lock or admin",
              required = true)
          @RestQuery
          @Nullable String verb,
      @Parameter(
              description = "A resource address, for example `/namespaces/shop/configs/web`",
              required = true)
          @RestQuery
          @Nullable String on,
      @Parameter(description = "The name of a token to check instead of the caller") @RestQuery
          @Nullable String token,
      @Parameter(description = "The name of a user to check instead of the caller") @RestQuery
          @Nullable String user,
      @BeanParam ReadParams read) {
    Verb parsed =
        Optional.ofNullable(verb)
            .flatMap(Verb::of)
            .orElseThrow(() -> invalidParameter("verb", "must be one of " + Verb.names()));
    Address address = Address.parse(on == null ? "" : on);
    if (token != null && user != null) {
      throw invalidParameter("user", "cannot be combined with 'token'");
    }
    return access.check(call(), parsed, address, token, user, read.options());
  }

  @POST
  @Path("/session")
  @Operation(operationId = "signIn", summary = "Sign in with a token or password and set a cookie")
  @Performs(Action.SIGN_IN)
  public Uni<Versioned<CallerInfo>> signIn(SignIn body) {
    if (body.token != null) {
      return withCookies(signIns.withToken(call(), body.token.trim()));
    }
    if (body.name == null || body.password == null) {
      throw new MusterException(
              ErrorCode.MISSING_FIELD, "Send either 'token', or 'name' and 'password'.")
          .with("field", body.name == null ? "token" : "password");
    }
    return withCookies(
        signIns.withPassword(call(), body.name, body.password, Cookies.device(context())));
  }

  @DELETE
  @Path("/session")
  @Operation(operationId = "signOut", summary = "Sign a browser out")
  @Performs(Action.SIGN_OUT)
  public Uni<Versioned<CallerInfo>> signOut() {
    RoutingContext context = context();

    return signIns
        .signOut(call(), Objects.requireNonNullElse(Cookies.session(context), ""))
        .invoke(() -> Cookies.clearSession(context))
        .call(() -> singleSignOn.signOut(context));
  }

  @GET
  @Path("/sign-on")
  @Operation(operationId = "signOn", summary = "Start or complete single sign-on")
  @APIResponse(responseCode = "302", description = "Redirects to the identity provider")
  @APIResponse(responseCode = "303", description = "Sign-on succeeded. Redirects to the dashboard")
  @Performs(Action.SSO_STEP)
  @AnyQuery
  public Uni<HttpResult> signOn() {
    RoutingContext context = context();
    return signIns
        .withProvider(call(), () -> singleSignOn.advance(context), SingleSignOn.Step::names)
        .map(step -> step.get().redirect());
  }

  @PUT
  @Path("/password")
  @Operation(
      operationId = "changePassword",
      summary = "Change the caller's password and end their other sessions")
  @Performs(Action.USER_PASSWORD)
  public Uni<Versioned<CallerInfo>> changePassword(PasswordBody body) {
    return withCookies(
        signIns.changePassword(call(), body.old, body.password, Cookies.device(context())));
  }

  private static Uni<Versioned<CallerInfo>> withCookies(Uni<Versioned<SignedIn>> signIn) {
    RoutingContext context = context();
    return signIn
        .invoke(result -> Cookies.set(context, result.get().secret(), result.get().device()))
        .map(result -> result.map(SignedIn::caller));
  }
}

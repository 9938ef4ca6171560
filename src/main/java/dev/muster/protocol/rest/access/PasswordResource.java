package dev.muster.protocol.rest.access;

import dev.muster.access.Identity;
import dev.muster.access.SignIns;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Cookies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.access.AccessResource.Caller;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** A user's own password. */
@Path("/api/v1/access/password")
@Tag(name = "Access")
@Produces(MediaType.APPLICATION_JSON)
public class PasswordResource {
  private final Authenticator admission;
  private final SignIns signIns;

  PasswordResource(Authenticator admission, SignIns signIns) {
    this.admission = admission;
    this.signIns = signIns;
  }

  /**
   * A password for another one.
   *
   * @param old the one until now
   * @param password the one from now on
   */
  public record PasswordBody(@Nullable String old, @Nullable String password) {
    /** Neither of them: this gets into logs. */
    @Override
    public String toString() {
      return "PasswordBody";
    }
  }

  @PUT
  @Operation(
      operationId = "changePassword",
      summary = "Changes the caller's password and ends their other sessions")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = PasswordBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The password was changed and the browser has a new session",
      content = @Content(schema = @Schema(implementation = Caller.class)))
  public Uni<HttpResult> change(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Identity who = Authenticator.of(context);
    return Bodies.json(context, PasswordBody.class)
        .flatMap(
            body -> {
              if (who.kind() != Identity.Kind.USER) {
                throw new ServiceException(
                    ErrorCode.NO_PASSWORD,
                    "You must be signed in with a username and password to change your"
                        + " password.");
              }
              if (body.old == null || body.password == null) {
                String field = body.old == null ? "old" : "password";
                throw new ServiceException(
                        ErrorCode.MISSING_FIELD, "The field '" + field + "' is required.")
                    .with("field", field);
              }
              String password = body.password;
              var attempt = Cookies.attempt(context, who.name(), body.old);
              var act =
                  Acts.of(context, "user.password", "access/users/" + who.name(), "", "", Map.of());
              return Uni.createFrom()
                  .completionStage(() -> signIns.changePassword(attempt, password, act));
            })
        .map(
            in -> {
              Cookies.keep(context, in.secret());
              Cookies.keepBrowser(context, in.browser());
              return HttpResult.of(200)
                  .withRevision(in.revision())
                  .withJson(admission.caller(in.who()));
            });
  }
}

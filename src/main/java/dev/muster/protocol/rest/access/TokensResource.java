package dev.muster.protocol.rest.access;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.access.token.Tokens;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.access.TokenService;
import dev.muster.service.access.TokenService.NewToken;
import dev.muster.service.access.TokenService.TokenPage;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/access/tokens")
@Tag(name = "Access")
public class TokensResource {
  private final TokenService tokens;

  TokensResource(TokenService tokens) {
    this.tokens = tokens;
  }

  public record TokenBody(
      String name, List<@Nullable String> roles, @Nullable Long expiresInSeconds) {}

  @GET
  @Operation(operationId = "listTokens", summary = "List tokens by name, without their secrets")
  public Uni<Versioned<TokenPage>> list(@BeanParam PageParams page, @BeanParam ReadParams read) {
    return tokens.list(call(), page.cursor(), read.options());
  }

  @POST
  @Operation(operationId = "createToken", summary = "Create a token and return its secret once")
  @Produces(HttpResult.JSON)
  @APIResponseSchema(value = NewToken.class, responseCode = "201", responseDescription = "Created")
  @Performs(Action.TOKEN_CREATE)
  public Uni<Versioned<NewToken>> create(TokenBody body) {
    return tokens.create(
        call(),
        new Tokens.Spec(body.name, RolesResource.roleNames(body.roles), body.expiresInSeconds));
  }

  @DELETE
  @Path("/{token}")
  @Operation(operationId = "deleteToken", summary = "Revoke and delete a token")
  @Performs(Action.TOKEN_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  public Uni<Versioned<Deleted>> delete(@RestPath String token) {
    return tokens.delete(call(), token, precondition());
  }
}

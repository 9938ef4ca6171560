package dev.muster.protocol.rest.access;

import dev.muster.access.Token;
import dev.muster.access.Tokens;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The tokens that programs and people show. */
@Path("/api/v1/access/tokens")
@Tag(name = "Access")
@Produces(MediaType.APPLICATION_JSON)
public class TokensResource {
  private static final int NAME = 4;
  private static final String SUBJECT = "access/tokens/";

  private final Tokens tokens;
  private final Reads reads;

  TokensResource(Tokens tokens, Reads reads) {
    this.tokens = tokens;
    this.reads = reads;
  }

  /**
   * What is known of a token.
   *
   * @param expires absent if it does not
   * @param lastUsed to within an hour; absent if it was not
   */
  public record KnownToken(
      String name,
      List<String> roles,
      String created,
      String createdBy,
      @Nullable String expires,
      @Nullable String lastUsed) {
    static KnownToken of(Token token) {
      return new KnownToken(
          token.name(),
          token.roles(),
          Instant.ofEpochMilli(token.createdMillis()).toString(),
          token.createdBy(),
          text(token.expiresMillis()),
          text(token.lastUsedMillis()));
    }

    private static @Nullable String text(@Nullable Long millis) {
      return millis == null ? null : Instant.ofEpochMilli(millis).toString();
    }
  }

  /** A page of them. */
  public record TokenPage(List<KnownToken> tokens, @Nullable String next) {}

  @GET
  @Operation(operationId = "listTokens", summary = "Lists tokens by name, without their secrets")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of tokens",
      content = @Content(schema = @Schema(implementation = TokenPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR));
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    return reads
        .state(context, query)
        .map(
            state -> {
              List<Token> found = Tokens.page(state, cursor.after(), limit + 1);
              List<KnownToken> page = found.stream().limit(limit).map(KnownToken::of).toList();
              return HttpResult.of(200, state)
                  .withJson(new TokenPage(page, cursor.next(found, limit, Token::name)));
            });
  }

  /**
   * A token that shall be.
   *
   * @param expiresInSeconds absent for one that does not expire
   */
  public record TokenBody(
      @Nullable String name,
      @Nullable List<@Nullable String> roles,
      @Nullable Long expiresInSeconds) {
    Tokens.Wish wish() {
      if (name == null) {
        throw missing("name", "a name that identifies the token");
      }
      if (roles == null || roles.contains(null)) {
        throw missing("roles", "a list of role names, for example [\"reader\"]");
      }
      return new Tokens.Wish(name, List.copyOf(roles), expiresInSeconds);
    }

    private static ServiceException missing(String field, String what) {
      return new ServiceException(
              ErrorCode.MISSING_FIELD, "The field '" + field + "' is required. Send " + what + ".")
          .with("field", field);
    }
  }

  /**
   * A new token.
   *
   * @param token what its owner shows; it is not told again
   */
  public record NewToken(String name, String token, long revision) {}

  @POST
  @Operation(
      operationId = "createToken",
      summary = "Creates a token. Its secret is returned only once")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = TokenBody.class)))
  @APIResponse(
      responseCode = "201",
      description = "The token was created",
      content = @Content(schema = @Schema(implementation = NewToken.class)))
  public Uni<HttpResult> create(@Context RoutingContext context) {
    Query.of(context, Set.of());
    return Bodies.json(context, TokenBody.class)
        .flatMap(
            body -> {
              Tokens.Wish wish = body.wish();
              var act =
                  Acts.of(
                      context,
                      "token.create",
                      SUBJECT + wish.name(),
                      "",
                      "",
                      Map.of("roles", String.join(",", wish.roles())));
              return Uni.createFrom().completionStage(() -> tokens.create(wish, act));
            })
        .map(
            created ->
                HttpResult.of(201)
                    .withRevision(created.revision())
                    .withHeader("Cache-Control", "no-store")
                    .withJson(
                        new NewToken(created.token().name(), created.text(), created.revision())));
  }

  @DELETE
  @Path("/{token}")
  @Operation(operationId = "deleteToken", summary = "Revokes and deletes a token")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    Query.of(context, Set.of());
    String name = RequestPath.of(context).segment(NAME);
    var act = Acts.of(context, "token.delete", SUBJECT + name, "", "", Map.of());
    return Uni.createFrom()
        .completionStage(() -> tokens.delete(name, act))
        .map(
            revision ->
                HttpResult.of(200)
                    .withRevision(revision)
                    .withJson(Map.of("name", name, "revision", revision)));
  }
}

package dev.muster.protocol.rest.access;

import dev.muster.access.User;
import dev.muster.access.Users;
import dev.muster.audit.Act;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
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

/** The people who sign in with a password. */
@Path("/api/v1/access/users")
@Tag(name = "Access")
@Produces(MediaType.APPLICATION_JSON)
public class UsersResource {
  private static final int NAME = 4;
  private static final String SUBJECT = "access/users/";

  private final Users users;
  private final Reads reads;

  UsersResource(Users users, Reads reads) {
    this.users = users;
    this.reads = reads;
  }

  /**
   * What is known of a user.
   *
   * @param disabled whether they are kept out for now
   * @param lastSignIn absent if they never did
   * @param revision that last modified any of this
   */
  public record KnownUser(
      String name,
      List<String> roles,
      boolean disabled,
      String created,
      String createdBy,
      @Nullable String lastSignIn,
      long revision) {
    static KnownUser of(User user) {
      Long lastSignIn = user.lastSignInMillis();
      return new KnownUser(
          user.name(),
          user.roles(),
          user.disabled(),
          Instant.ofEpochMilli(user.createdMillis()).toString(),
          user.createdBy(),
          lastSignIn == null ? null : Instant.ofEpochMilli(lastSignIn).toString(),
          user.revision());
    }
  }

  /** A page of them. */
  public record UserPage(List<KnownUser> users, @Nullable String next) {}

  @GET
  @Operation(operationId = "listUsers", summary = "Lists users, sorted by name")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of users",
      content = @Content(schema = @Schema(implementation = UserPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR));
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    return reads
        .state(context, query)
        .map(
            state -> {
              List<User> found = Users.page(state, cursor.after(), limit + 1);
              List<KnownUser> page = found.stream().limit(limit).map(KnownUser::of).toList();
              return HttpResult.of(200, state)
                  .withJson(new UserPage(page, cursor.next(found, limit, User::name)));
            });
  }

  @GET
  @Path("/{user}")
  @Operation(operationId = "getUser", summary = "Returns a user")
  @APIResponse(
      responseCode = "200",
      description = "The user",
      content = @Content(schema = @Schema(implementation = KnownUser.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    String name = RequestPath.of(context).segment(NAME);
    return reads
        .state(context, query)
        .map(
            state -> {
              User user = Users.find(state, name);
              return HttpResult.of(200, state)
                  .withEtag(user.revision())
                  .withJson(KnownUser.of(user));
            });
  }

  /**
   * What a user shall be.
   *
   * @param disabled absent for as they are
   * @param password absent for the one that they have, or one that is drawn for somebody new
   * @param drawPassword whether another one is drawn also for who has one
   */
  public record UserBody(
      @Nullable List<@Nullable String> roles,
      @Nullable Boolean disabled,
      @Nullable String password,
      @Nullable Boolean drawPassword) {
    Users.Wish wish(String name) {
      if (roles == null || roles.contains(null)) {
        throw new ServiceException(
                ErrorCode.MISSING_FIELD,
                "The field 'roles' is required. Send a list of role names, for example"
                    + " [\"reader\"].")
            .with("field", "roles");
      }
      return new Users.Wish(
          name, List.copyOf(roles), disabled, password, Boolean.TRUE.equals(drawPassword));
    }

    /** Never the password: this gets into logs. */
    @Override
    public String toString() {
      return "UserBody[" + roles + "]";
    }
  }

  /**
   * What became of a user.
   *
   * @param password that was drawn; it is not told again. Absent if none was.
   */
  public record WrittenUser(String name, @Nullable String password, long revision) {}

  @PUT
  @Path("/{user}")
  @Operation(
      operationId = "putUser",
      summary = "Creates or updates a user. Returns the password if one was generated")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = UserBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The user was updated",
      content = @Content(schema = @Schema(implementation = WrittenUser.class)))
  @APIResponse(
      responseCode = "201",
      description = "The user was created",
      content = @Content(schema = @Schema(implementation = WrittenUser.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    String name = RequestPath.of(context).segment(NAME);
    var precondition = ConfigProblems.precondition(context);
    return Bodies.json(context, UserBody.class)
        .flatMap(
            body -> {
              Users.Wish wish = body.wish(name);
              return Uni.createFrom()
                  .completionStage(
                      () -> users.put(wish, precondition, anew -> act(context, wish, anew)));
            })
        .map(
            written ->
                HttpResult.of(written.created() ? 201 : 200)
                    .withRevision(written.revision())
                    .withEtag(written.revision())
                    .withHeader("Cache-Control", "no-store")
                    .withJson(new WrittenUser(name, written.password(), written.revision())));
  }

  private static Act act(RoutingContext context, Users.Wish wish, boolean newPassword) {
    Boolean disabled = wish.disabled();
    Map<String, String> facts =
        Map.of(
            "roles", String.join(",", wish.roles()),
            "disabled", disabled == null ? "same" : disabled.toString(),
            "password", newPassword ? "new" : "same");
    return Acts.of(context, "user.put", SUBJECT + wish.name(), "", "", facts);
  }

  @DELETE
  @Path("/{user}")
  @Operation(operationId = "deleteUser", summary = "Deletes a user and ends their sessions")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    Query.of(context, Set.of());
    String name = RequestPath.of(context).segment(NAME);
    var precondition = ConfigProblems.precondition(context);
    var act = Acts.of(context, "user.delete", SUBJECT + name, "", "", Map.of());
    return Uni.createFrom()
        .completionStage(() -> users.delete(name, precondition, act))
        .map(
            revision ->
                HttpResult.of(200)
                    .withRevision(revision)
                    .withJson(Map.of("name", name, "revision", revision)));
  }
}

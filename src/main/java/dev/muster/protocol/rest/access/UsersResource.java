package dev.muster.protocol.rest.access;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.access.user.Users;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.access.UserService;
import dev.muster.service.access.UserService.UserInfo;
import dev.muster.service.access.UserService.UserPage;
import dev.muster.service.access.UserService.WrittenUser;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/access/users")
@Tag(name = "Access")
public class UsersResource {
  private final UserService users;

  UsersResource(UserService users) {
    this.users = users;
  }

  public record UserBody(
      List<@Nullable String> roles,
      @Nullable Boolean disabled,
      @Nullable String password,
      @Nullable Boolean drawPassword) {
    Users.Spec toSpec(String name) {
      boolean generate = Boolean.TRUE.equals(drawPassword);
      return new Users.Spec(name, RolesResource.roleNames(roles), disabled, password, generate);
    }

    @Override
    public String toString() {
      return "UserBody[" + roles + "]";
    }
  }

  @GET
  @Operation(operationId = "listUsers", summary = "List users by name")
  public Uni<Versioned<UserPage>> list(@BeanParam PageParams page, @BeanParam ReadParams read) {
    return users.list(call(), page.cursor(), read.options());
  }

  @GET
  @Path("/{user}")
  @Operation(operationId = "getUser", summary = "Read a user")
  public Uni<Versioned<UserInfo>> get(@RestPath String user, @BeanParam ReadParams read) {
    return users.get(call(), user, read.options());
  }

  @PUT
  @Path("/{user}")
  @Operation(
      operationId = "putUser",
      summary = "Create or update a user, and return the password if one was generated")
  @Performs(Action.USER_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses(201)
  public Uni<Versioned<WrittenUser>> put(@RestPath String user, UserBody body) {
    return users.put(call(), body.toSpec(user), precondition());
  }

  @DELETE
  @Path("/{user}")
  @Operation(operationId = "deleteUser", summary = "Delete a user and end their sessions")
  @Performs(Action.USER_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  public Uni<Versioned<Deleted>> delete(@RestPath String user) {
    return users.delete(call(), user, precondition());
  }
}

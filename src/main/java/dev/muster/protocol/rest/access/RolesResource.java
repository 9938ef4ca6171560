package dev.muster.protocol.rest.access;

import static dev.muster.error.MusterException.invalidField;
import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Role;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.access.RoleService;
import dev.muster.service.access.RoleService.RoleInfo;
import dev.muster.service.access.RoleService.RoleList;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/access/roles")
@Tag(name = "Access")
public class RolesResource {
  private final RoleService roles;

  RolesResource(RoleService roles) {
    this.roles = roles;
  }

  public record RoleGrant(@Nullable List<@Nullable String> verbs, @Nullable String on) {}

  public record RoleBody(
      @Nullable String description,
      @Nullable List<@Nullable RoleGrant> grants,
      @Nullable List<@Nullable String> holders) {
    Role toRole(String name) {
      List<Grant> parsed = new ArrayList<>();
      if (grants != null) {
        grants.forEach(grant -> parsed.add(parse(grant, "grants[" + parsed.size() + "]")));
      }
      return new Role(
          name,
          description == null ? "" : description,
          parsed,
          holders == null
              ? List.of()
              : holders.stream().map(holder -> Principal.parse(String.valueOf(holder))).toList());
    }
  }

  @GET
  @Operation(operationId = "listRoles", summary = "List roles, built-in roles first")
  public Uni<Versioned<RoleList>> list(@BeanParam ReadParams read) {
    return roles.list(call(), read.options());
  }

  @GET
  @Path("/{role}")
  @Operation(operationId = "getRole", summary = "Read a role")
  public Uni<Versioned<RoleInfo>> get(@RestPath String role, @BeanParam ReadParams read) {
    return roles.get(call(), role, read.options());
  }

  @PUT
  @Path("/{role}")
  @Operation(operationId = "putRole", summary = "Create or replace a role")
  @Performs(Action.ROLE_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses(201)
  public Uni<Versioned<RoleInfo>> put(@RestPath String role, RoleBody body) {
    return roles.put(call(), body.toRole(role), precondition());
  }

  @DELETE
  @Path("/{role}")
  @Operation(operationId = "deleteRole", summary = "Delete a role that no token or user has")
  @Performs(Action.ROLE_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  public Uni<Versioned<Deleted>> delete(@RestPath String role) {
    return roles.delete(call(), role, precondition());
  }

  private static Grant parse(@Nullable RoleGrant grant, String field) {
    if (grant == null || grant.on == null) {
      throw invalidField(field + ".on", "must be a resource address, for example /namespaces/shop");
    }
    if (grant.verbs == null || grant.verbs.isEmpty()) {
      throw invalidField(field + ".verbs", "must contain at least one of " + Verb.names());
    }
    List<Verb> verbs =
        grant.verbs.stream().flatMap(verb -> Verb.of(String.valueOf(verb)).stream()).toList();
    if (verbs.size() < grant.verbs.size()) {
      throw invalidField(field + ".verbs", "must contain only " + Verb.names());
    }
    return Grant.of(verbs, Address.parse(grant.on));
  }

  /** Validates the {@code roles} field of a token or user. */
  static List<String> roleNames(List<@Nullable String> names) {
    if (names.contains(null)) {
      throw new MusterException(ErrorCode.MISSING_FIELD, "The field 'roles' must not contain null.")
          .with("field", "roles");
    }
    return List.copyOf(names);
  }
}

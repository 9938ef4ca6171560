package dev.muster.protocol.rest.access;

import dev.muster.access.Address;
import dev.muster.access.Grant;
import dev.muster.access.Holder;
import dev.muster.access.Role;
import dev.muster.access.Roles;
import dev.muster.access.Verb;
import dev.muster.core.State;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Roles: names for what somebody may do. */
@Path("/api/v1/access/roles")
@Tag(name = "Access")
@Produces(MediaType.APPLICATION_JSON)
public class RolesResource {
  private static final int NAME = 4;

  /** One grant fits always, and two of these into the attributes of a node. */
  private static final int FACT_CHARS_MAX = 1_200;

  private final Roles roles;
  private final Reads reads;

  RolesResource(Roles roles, Reads reads) {
    this.roles = roles;
    this.reads = reads;
  }

  /**
   * Verbs, where they are given.
   *
   * @param on an address of the API below {@code /api/v1}; all below it is meant too
   */
  public record RoleGrant(@Nullable List<@Nullable String> verbs, @Nullable String on) {
    Grant grant(String field) {
      if (on == null) {
        throw ServiceException.invalidField(
            field + ".on", "must be a resource address, for example /namespaces/shop");
      }
      if (verbs == null || verbs.isEmpty()) {
        throw ServiceException.invalidField(
            field + ".verbs", "must contain at least one of " + Verb.known());
      }
      List<Verb> known =
          verbs.stream()
              .map(
                  verb ->
                      Verb.of(String.valueOf(verb))
                          .orElseThrow(
                              () ->
                                  ServiceException.invalidField(
                                      field + ".verbs", "must contain only " + Verb.known())))
              .toList();
      return Grant.of(known, Address.parse(on));
    }
  }

  /** Verbs that are given, and where. */
  public record KnownGrant(List<String> verbs, String on) {
    static KnownGrant of(Grant grant) {
      return new KnownGrant(grant.verbs().stream().map(Verb::text).toList(), grant.on().toString());
    }
  }

  /**
   * A role.
   *
   * @param holders who has it by what others say of them: by a certificate or single sign-on
   * @param revision that last modified it; 0 of those that are built in
   */
  public record KnownRole(
      String name,
      String description,
      List<KnownGrant> grants,
      List<String> holders,
      boolean builtIn,
      long revision) {
    static KnownRole of(State state, Role role) {
      return of(role, Roles.revision(state, role));
    }

    static KnownRole of(Role role, long revision) {
      return new KnownRole(
          role.name(),
          role.description(),
          role.grants().stream().map(KnownGrant::of).toList(),
          role.holders().stream().map(Holder::toString).toList(),
          Role.BUILT_IN.contains(role),
          revision);
    }
  }

  /** All of them. */
  public record RoleList(List<KnownRole> roles) {}

  @GET
  @Operation(operationId = "listRoles", summary = "Lists the roles")
  @APIResponse(
      responseCode = "200",
      description = "All roles, built-in roles first",
      content = @Content(schema = @Schema(implementation = RoleList.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return reads
        .state(context, query)
        .map(
            state ->
                HttpResult.of(200, state)
                    .withJson(
                        new RoleList(
                            Roles.all(state).stream()
                                .map(role -> KnownRole.of(state, role))
                                .toList())));
  }

  @GET
  @Path("/{role}")
  @Operation(operationId = "getRole", summary = "Returns a role")
  @APIResponse(
      responseCode = "200",
      description = "The role",
      content = @Content(schema = @Schema(implementation = KnownRole.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    String name = RequestPath.of(context).segment(NAME);
    return reads
        .state(context, query)
        .map(
            state -> {
              KnownRole role = KnownRole.of(state, Roles.get(state, name));
              return HttpResult.of(200, state).withEtag(role.revision()).withJson(role);
            });
  }

  /**
   * What a role shall be.
   *
   * @param holders who has it by their certificate or single sign-on, such as {@code
   *     dns:payment.shop} or {@code group:shop-devs}; others are given it by its name
   */
  public record RoleBody(
      @Nullable String description,
      @Nullable List<@Nullable RoleGrant> grants,
      @Nullable List<@Nullable String> holders) {
    Role role(String name) {
      List<Grant> wished = new ArrayList<>();
      if (grants != null) {
        for (int i = 0; i < grants.size(); i++) {
          String field = "grants[" + i + "]";
          RoleGrant grant = grants.get(i);
          wished.add((grant == null ? new RoleGrant(null, null) : grant).grant(field));
        }
      }
      List<Holder> named =
          holders == null
              ? List.of()
              : holders.stream().map(holder -> Holder.parse(String.valueOf(holder))).toList();
      return new Role(name, description == null ? "" : description, wished, named);
    }
  }

  @PUT
  @Path("/{role}")
  @Operation(operationId = "putRole", summary = "Creates or replaces a role")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = RoleBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The role was updated",
      content = @Content(schema = @Schema(implementation = KnownRole.class)))
  @APIResponse(
      responseCode = "201",
      description = "The role was created",
      content = @Content(schema = @Schema(implementation = KnownRole.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    String name = RequestPath.of(context).segment(NAME);
    var precondition = ConfigProblems.precondition(context);
    return Bodies.json(context, RoleBody.class)
        .flatMap(
            body -> {
              Role role = body.role(name);
              var act =
                  Acts.of(
                      context,
                      "role.put",
                      "access/roles/" + name,
                      "",
                      "",
                      Map.of(
                          "grants", fact(role.grants().stream().map(Grant::line).toList()),
                          "holders", fact(role.holders().stream().map(Holder::toString).toList())));
              return Uni.createFrom().completionStage(() -> roles.put(role, precondition, act));
            })
        .map(
            written ->
                HttpResult.of(written.created() ? 201 : 200)
                    .withRevision(written.revision())
                    .withEtag(written.revision())
                    .withJson(KnownRole.of(written.role(), written.revision())));
  }

  /** As many as a record has room for. */
  private static String fact(List<String> all) {
    StringBuilder text = new StringBuilder();
    for (String one : all) {
      if (text.length() + one.length() > FACT_CHARS_MAX) {
        return text + "...";
      }
      text.append(text.isEmpty() ? "" : "; ").append(one);
    }
    return text.toString();
  }

  @DELETE
  @Path("/{role}")
  @Operation(
      operationId = "deleteRole",
      summary = "Deletes a role that is not assigned to any token or user")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    Query.of(context, Set.of());
    String name = RequestPath.of(context).segment(NAME);
    var precondition = ConfigProblems.precondition(context);
    var act = Acts.of(context, "role.delete", "access/roles/" + name, "", "", Map.of());
    return Uni.createFrom()
        .completionStage(() -> roles.delete(name, precondition, act))
        .map(
            revision ->
                HttpResult.of(200)
                    .withRevision(revision)
                    .withJson(Map.of("name", name, "revision", revision)));
  }
}

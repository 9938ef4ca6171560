package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.participant;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Groups;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.JsonText;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.binding.Watchable;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Action;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.GroupService;
import dev.muster.service.coordination.GroupService.GroupDetail;
import dev.muster.service.coordination.GroupService.GroupMember;
import dev.muster.service.coordination.GroupService.GroupPage;
import dev.muster.service.coordination.GroupService.MemberJoined;
import dev.muster.service.coordination.GroupService.MemberLeft;
import dev.muster.service.watch.Read;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/groups")
@Tag(name = "Coordination")
@Produces(HttpResult.JSON)
public class GroupsResource {
  private final GroupService groups;

  GroupsResource(GroupService groups) {
    this.groups = groups;
  }

  public record GroupPath(@RestPath String namespace, @RestPath String group) {
    PrimitiveKey key() {
      return Groups.key(NamespaceChecks.requireName(namespace), group);
    }
  }

  public record MemberBody(
      String session,
      @Schema(
              implementation = Object.class,
              description =
                  "Any JSON, at most " + CoordinationLimits.MEMBER_DATA_BYTES_MAX + " bytes")
          @Nullable JsonText data) {}

  @GET
  @Operation(
      operationId = "listGroups",
      summary = "Lists groups that have members (supports long polling)")
  public Uni<Versioned<GroupPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return groups.list(call(), namespace, page.cursor(), poll.strictOptions());
  }

  @GET
  @Path("/{group}")
  @Operation(
      operationId = "getGroup",
      summary = "Lists a group's members and their data (supports long polling and SSE)",
      description = "A page contains at most 4 MiB of member data. Follow `next` for the rest.")
  @APIResponseSchema(GroupDetail.class)
  @Events("`joined`, `changed` (a `GroupMember`), `left` (`id`, `revision`)")
  public Uni<HttpResult> get(
      @BeanParam GroupPath path,
      @BeanParam PageParams page,
      @BeanParam PollParams poll,
      @BeanParam StreamParams stream) {
    return stream.isRequested()
        ? groups
            .watch(
                call(),
                path.key(),
                new ReadParams(poll.consistency()).options(),
                stream.resumeRevision())
            .map(HttpResult::events)
        : watch(path, page)
            .run(call(), poll.strictOptions())
            .map(result -> HttpResult.from(result, HttpResult::withJson));
  }

  @Watchable("get")
  Read<byte[]> watch(GroupPath path, PageParams page) {
    return groups.get(path.key(), page.cursor(), Json::encode);
  }

  @GET
  @Path("/{group}/members/{id}")
  @Operation(operationId = "getMember", summary = "Returns a group member (supports long polling)")
  public Uni<Versioned<GroupMember>> getMember(
      @BeanParam GroupPath path, @RestPath String id, @BeanParam PollParams poll) {
    return groups.getMember(call(), path.key(), id, poll.strictOptions());
  }

  @PUT
  @Path("/{group}/members/{id}")
  @Operation(
      operationId = "joinGroup",
      summary = "Joins a group for the lifetime of a session, or updates a member's data")
  @Performs(Action.GROUP_PUT)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH})
  @Statuses(201)
  public Uni<Versioned<MemberJoined>> join(
      @BeanParam GroupPath path, @RestPath String id, MemberBody body) {
    String data = Objects.requireNonNullElse(body.data(), JsonText.NULL).text();
    return groups.join(call(), path.key(), id, participant(body.session()), data);
  }

  @DELETE
  @Path("/{group}/members/{id}")
  @Operation(
      operationId = "leaveGroup",
      summary = "Leaves a group. Requires the secret of the session that joined")
  @Performs(Action.GROUP_DELETE)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH})
  public Uni<Versioned<MemberLeft>> leave(@BeanParam GroupPath path, @RestPath String id) {
    return groups.leave(
        call(), path.key(), id, SessionSecrets.of(context()), CoordinationHttp.epoch());
  }
}

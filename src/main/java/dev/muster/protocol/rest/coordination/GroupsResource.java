package dev.muster.protocol.rest.coordination;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.coordination.Place;
import dev.muster.coordination.recipe.Groups;
import dev.muster.core.Bytes;
import dev.muster.core.Event;
import dev.muster.core.Node;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.JsonText;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.EventStreams;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.discovery.InstanceBody;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Cursor;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.watch.StreamEvent;
import dev.muster.session.SessionId;
import dev.muster.watch.Scope;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Groups: who works together now. */
@Path("/api/v1/namespaces/{namespace}/groups")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class GroupsResource {
  private final Groups groups;
  private final RecipeRequests requests;
  private final EventStreams streams;
  private final Ledger ledger;

  GroupsResource(Groups groups, RecipeRequests requests, EventStreams streams, Ledger ledger) {
    this.groups = groups;
    this.requests = requests;
    this.streams = streams;
    this.ledger = ledger;
  }

  /** A group in a list. */
  public record GroupLine(String name, int members) {}

  /** A page of groups. */
  public record GroupPage(List<GroupLine> groups, @Nullable String next) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "listGroups",
      summary = "Lists groups that have members (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "A page of results, sorted by name",
      content = @Content(schema = @Schema(implementation = GroupPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return requests.list(
        context,
        Groups.COLLECTION,
        (name, node) ->
            node.children().isEmpty() ? null : new GroupLine(name, node.children().size()),
        GroupPage::new);
  }

  // ---- who is in a group

  @GET
  @Path("/{group}")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @Operation(
      operationId = "getGroup",
      summary = "Lists a group's members and their data (supports long polling and SSE)",
      description = "A page contains at most 4 MiB of member data. Follow `next` for the rest.")
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Place place = RecipeRequests.place(context, Groups::place);
    if (Headers.wantsEvents(context)) {
      return streams.answer(
          context,
          Query.of(context, EventStreams.PARAMETERS),
          new Look.At(Scope.CHILDREN, place.path()),
          state -> ConfigProblems.demand(state, place.namespace()),
          event -> describe(event, place.path()));
    }
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR));
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    return requests.show(
        context,
        query,
        new Look.At(Scope.SUBTREE, place.path()),
        place,
        state -> {
          Node group = place.find(state);
          Supplier<byte[]> json = () -> Json.encode(shown(place, group, cursor, limit));
          long revision = group == null ? EntityTag.ABSENT : group.stat().subtreeRevision();
          boolean isLong = group != null && group.subtreeBytes() > Workers.INLINE_BYTES_MAX;
          Supplier<HttpResult> answer = () -> HttpResult.of(200, state).withJson(json.get());
          // An empty one is deleted after a while, and seen to be as empty as before.
          return cursor.after().isEmpty() && (group == null || group.children().isEmpty())
              ? new Look.Seen(revision, isLong, answer, json)
              : new Look.Seen(revision, isLong, answer);
        });
  }

  private static Map<String, Object> shown(
      Place place, @Nullable Node group, Cursor cursor, int limit) {
    List<Object> members = new ArrayList<>();
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("name", place.name());
    body.put("total", group == null ? 0 : group.children().size());
    body.put("members", members);
    if (group == null) {
      return body;
    }
    String last = "";
    long bytes = 0;
    for (Map.Entry<String, Node> child :
        group.children().tailMap(cursor.after(), false).entrySet()) {
      bytes += child.getValue().data().length();
      if (members.size() == limit
          || (bytes > RequestLimits.CONTENTS_BYTES_MAX && !members.isEmpty())) {
        body.put("next", cursor.next(last));
        break;
      }
      members.add(describe(Groups.Member.of(child.getKey(), child.getValue())));
      last = child.getKey();
    }
    return body;
  }

  private static Map<String, Object> describe(Groups.Member member) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("id", member.id());
    body.put("session", SessionId.format(member.session()));
    body.put("data", new RawValue(member.data().utf8()));
    body.put("joinedMillis", member.joinedMillis());
    body.put("joinedRevision", member.joinedRevision());
    body.put("revision", member.modifiedRevision());
    return body;
  }

  private static @Nullable StreamEvent describe(Event event, dev.muster.core.Path group) {
    if (event.path().depth() != group.depth() + 1) {
      return null; // the group itself, which comes and goes with its members
    }
    String id = event.path().name();
    return switch (event.type()) {
      case CREATED -> new StreamEvent("joined", describe(Groups.Member.of(id, event.node())));
      case DATA_CHANGED, ATTRIBUTES_CHANGED ->
          new StreamEvent("changed", describe(Groups.Member.of(id, event.node())));
      case DELETED -> new StreamEvent("left", Map.of("id", id, "revision", event.revision()));
    };
  }

  // ---- one member

  @GET
  @Path("/{group}/members/{id}")
  @Operation(operationId = "getMember", summary = "Returns a group member (supports long polling)")
  public Uni<HttpResult> getMember(@Context RoutingContext context) {
    Place place = RecipeRequests.place(context, Groups::place);
    String id = RecipeRequests.member(context);
    return requests.show(
        context,
        new Look.At(Scope.NODE, Groups.member(place, id)),
        place,
        state -> {
          Groups.Member member = Groups.find(state, place, id);
          return member == null
              ? new Look.Seen(
                  EntityTag.ABSENT,
                  () -> ProblemDetails.result(Errors.of(Groups.unknown(place, id))))
              : new Look.Seen(
                  member.modifiedRevision(),
                  () -> HttpResult.of(200, state).withJson(describe(member)));
        });
  }

  /** Who joins, and what it says of itself: any JSON. */
  public record MemberBody(@Nullable String session, @Nullable JsonText data) {}

  /**
   * A member that is in the group.
   *
   * @param revision that set its data
   */
  public record MemberJoined(String id, String session, long revision) {}

  @PUT
  @Path("/{group}/members/{id}")
  @Operation(
      operationId = "joinGroup",
      summary = "Joins a group for the lifetime of a session, or updates a member's data")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = MemberBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The member was already in the group",
      content = @Content(schema = @Schema(implementation = MemberJoined.class)))
  @APIResponse(
      responseCode = "201",
      description = "The member joined the group",
      content = @Content(schema = @Schema(implementation = MemberJoined.class)))
  public Uni<HttpResult> join(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Groups::place);
    String id = RecipeRequests.member(context);
    Groups.member(place, id); // what is no name is refused before the body is read
    String secret = SessionSecrets.of(context);
    return Bodies.json(context, MemberBody.class)
        .flatMap(
            body -> {
              if (body.session() == null) {
                throw InstanceBody.missing(
                    "session", "the id of the session that owns the membership");
              }
              String data = (body.data() == null ? JsonText.NULL : body.data()).text();
              return requests
                  .session(SessionSecrets.id(body.session()), secret)
                  .flatMap(
                      session ->
                          Uni.createFrom()
                              .completionStage(
                                  () -> groups.join(place, id, session, Bytes.utf8(data)))
                              .map(joined -> answer(id, session, joined)));
            });
  }

  private static HttpResult answer(String id, long session, Groups.Joined joined) {
    return HttpResult.of(joined.created() ? 201 : 200)
        .withRevision(joined.revision())
        .withEtag(joined.modifiedRevision())
        .withJson(new MemberJoined(id, SessionId.format(session), joined.modifiedRevision()));
  }

  /** A member that has left. */
  public record MemberLeft(String id, long revision) {}

  @DELETE
  @Path("/{group}/members/{id}")
  @Operation(
      operationId = "leaveGroup",
      summary = "Leaves a group. Requires the secret of the session that joined")
  @APIResponse(
      responseCode = "200",
      description = "The member left the group",
      content = @Content(schema = @Schema(implementation = MemberLeft.class)))
  public Uni<HttpResult> leave(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Groups::place);
    String id = RecipeRequests.member(context);
    Groups.member(place, id);
    String secret = SessionSecrets.of(context);
    return Uni.createFrom()
        .completionStage(ledger::fresh)
        .flatMap(
            state -> {
              Groups.Member member = Groups.find(state, place, id);
              if (member == null) {
                throw Groups.unknown(place, id);
              }
              return requests.session(member.session(), secret);
            })
        .flatMap(
            session -> Uni.createFrom().completionStage(() -> groups.leave(place, id, session)))
        .map(
            revision ->
                HttpResult.of(200).withRevision(revision).withJson(new MemberLeft(id, revision)));
  }
}

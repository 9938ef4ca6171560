package dev.muster.protocol.rest.config.review;

import dev.muster.config.Outcome;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequests;
import dev.muster.core.State;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.service.RequestLimits;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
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
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Lists and creates the change requests of a namespace. */
@Path("/api/v1/namespaces/{namespace}/change-requests")
@Tag(name = "Change requests")
@Produces(MediaType.APPLICATION_JSON)
public class ChangeRequestsResource {
  static final String OPEN = "open";
  static final String OPEN_DESCRIPTION = "Only open and scheduled requests";

  private static final String BEFORE = "before";
  private static final Set<String> LIST_PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.LIMIT, OPEN, BEFORE);

  private final ChangeRequests requests;
  private final LongPolls polls;
  private final ChangeRequestAccess access;

  ChangeRequestsResource(ChangeRequests requests, LongPolls polls, ChangeRequestAccess access) {
    this.requests = requests;
    this.polls = polls;
    this.access = access;
  }

  /** An approval of the current version. */
  public record Approval(String by, String at) {}

  /**
   * A request without its contents.
   *
   * @param state see {@link ChangeRequest#state}
   * @param version the version to pass when approving or rejecting
   * @param makers the identities that created or edited it, which cannot review it
   * @param at the scheduled publication time
   * @param missed why the scheduled publication failed
   */
  public record RequestLine(
      long number,
      String state,
      long version,
      List<String> makers,
      String author,
      String message,
      List<String> items,
      List<Approval> approvals,
      @Nullable String at,
      @Nullable String missed,
      String created,
      String modified,
      long revision) {
    static RequestLine of(ChangeRequest request) {
      return new RequestLine(
          request.number(),
          request.state(),
          request.version(),
          List.copyOf(request.makers()),
          request.publication().author(),
          request.publication().message(),
          request.items().stream().map(ChangeRequest.Item::name).toList(),
          request.approvals().entrySet().stream()
              .map(each -> new Approval(each.getKey(), time(each.getValue())))
              .toList(),
          request.atMillis() == 0 ? null : time(request.atMillis()),
          request.missed().isEmpty() ? null : request.missed(),
          time(request.node().stat().createdMillis()),
          time(request.node().stat().modifiedMillis()),
          request.node().stat().subtreeRevision());
    }

    private static String time(long millis) {
      return Instant.ofEpochMilli(millis).toString();
    }
  }

  /** Requests, newest first. */
  public record RequestPage(
      String namespace, List<RequestLine> requests, @Nullable Long next, long revision) {}

  /** The result of a write. */
  public record RequestWritten(String namespace, long number, long revision) {}

  @GET
  @Operation(
      operationId = "listChangeRequests",
      summary = "Lists change requests, newest first; long-polls",
      description = "Pass `next` as `before` to get the next page.")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(
      name = OPEN,
      in = ParameterIn.QUERY,
      description = OPEN_DESCRIPTION,
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(
      name = BEFORE,
      in = ParameterIn.QUERY,
      description = "Only requests with lower numbers",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @APIResponse(
      responseCode = "200",
      description = "A page of change requests",
      content = @Content(schema = @Schema(implementation = RequestPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, LIST_PARAMETERS);
    long before = query.number(BEFORE, Long.MAX_VALUE, 1, Long.MAX_VALUE);
    boolean open = query.flag(OPEN);
    int limit = query.limit();
    dev.muster.core.Path path = ChangeRequest.of(namespace);
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, path),
        state -> {
          ConfigProblems.demand(state, namespace);
          long revision =
              state.tree().find(path) == null
                  ? EntityTag.ABSENT
                  : state.tree().subtreeRevision(path);
          return new Look.Seen(
              revision,
              () ->
                  HttpResult.of(200)
                      .withJson(page(state, namespace, before, open, limit, revision)));
        });
  }

  private static RequestPage page(
      State state, String namespace, long before, boolean open, int limit, long revision) {
    ChangeRequests.Page page = ChangeRequests.page(state, namespace, before, open, limit);
    List<RequestLine> lines = page.requests().stream().map(RequestLine::of).toList();
    return new RequestPage(
        namespace, lines, page.more() ? lines.get(lines.size() - 1).number() : null, revision);
  }

  @POST
  @Operation(
      operationId = "createChangeRequest",
      summary = "Creates a change request for one or more items",
      description =
          "Validates the contents as publishing would. Requires `publish` permission on each item."
              + " A `property` edit also requires `read`, and `reveal` if the item is secret.")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ChangeRequestBody.class)))
  @APIResponse(
      responseCode = "201",
      description = "The change request was created",
      content = @Content(schema = @Schema(implementation = RequestWritten.class)))
  public Uni<HttpResult> create(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, ConfigProblems.WRITE_PARAMETERS);
    Publication publication = ConfigProblems.publication(context, query);
    String by = ChangeRequestAccess.callerName(context, query);
    return Bodies.json(context, ChangeRequestBody.class, RequestLimits.REQUEST_BODY_BYTES_MAX)
        .flatMap(
            body -> {
              List<ChangeRequests.Wish> wishes = access.authorizedChanges(context, namespace, body);
              return Uni.createFrom()
                  .completionStage(() -> requests.create(namespace, wishes, by, publication));
            })
        .map(
            outcome -> {
              if (outcome instanceof Outcome.Requested made) {
                var unused = // for the audit trail
                    ChangeRequestResource.audit(
                        context, query, "create", namespace, made.number(), Map.of());
              }
              return written(201, namespace, outcome);
            });
  }

  static HttpResult written(int status, String namespace, Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      throw ConfigProblems.of(refused);
    }
    Outcome.Requested requested = (Outcome.Requested) outcome;
    return HttpResult.of(status)
        .withRevision(requested.revision())
        .withJson(new RequestWritten(namespace, requested.number(), requested.revision()));
  }
}

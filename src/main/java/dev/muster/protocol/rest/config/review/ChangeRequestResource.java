package dev.muster.protocol.rest.config.review;

import dev.muster.access.Verb;
import dev.muster.audit.Act;
import dev.muster.config.Outcome;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequests;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.review.ChangeReviews;
import dev.muster.config.review.ReviewComment;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.format.diff.TextDiff;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.config.PublishWarnings;
import dev.muster.protocol.rest.config.history.DiffResource.Fault;
import dev.muster.protocol.rest.config.review.ChangeRequestBody.PlannedRollout;
import dev.muster.protocol.rest.config.review.ChangeRequestsResource.RequestLine;
import dev.muster.protocol.rest.config.review.ChangeRequestsResource.RequestWritten;
import dev.muster.service.ErrorCode;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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

/** Reads, edits, reviews, publishes and withdraws one change request. */
@Path("/api/v1/namespaces/{namespace}/change-requests/{number}")
@Tag(name = "Change requests")
@Produces(MediaType.APPLICATION_JSON)
public class ChangeRequestResource {
  public static final String ACTION = "action";
  public static final String FORCE = "force";
  static final String VERSION = "version";
  public static final String AT = "at";
  private static final int NUMBER = 5;
  private static final int CONTEXT_LINES = 3;
  private static final long AHEAD_DAYS_MAX = 366;
  private static final Set<String> PUT_PARAMETERS =
      Query.names(Set.of(VERSION), ConfigProblems.WRITE_PARAMETERS);
  private static final Set<String> POST_PARAMETERS =
      Query.names(Set.of(ACTION, FORCE, VERSION, AT), ConfigProblems.WRITE_PARAMETERS);

  private final ChangeRequests requests;
  private final ChangeReviews reviews;
  private final Reads reads;
  private final ChangeRequestAccess access;
  private final PublishWarnings warnings;

  ChangeRequestResource(
      ChangeRequests requests,
      ChangeReviews reviews,
      Reads reads,
      ChangeRequestAccess access,
      PublishWarnings warnings) {
    this.warnings = warnings;
    this.requests = requests;
    this.reviews = reviews;
    this.reads = reads;
    this.access = access;
  }

  /**
   * The proposed state of one item.
   *
   * @param content absent for a deletion, a secret or binary content
   * @param secret whether the content is hidden because it or the item is secret
   * @param differs the metadata that changes: {@code type}, {@code owner}, {@code description},
   *     {@code labels}
   * @param base the revision that the change is based on
   * @param moved whether the item has changed since, so that the request needs a rebase
   * @param unified the diff against the current item; absent for secret or binary content
   * @param problem why the item cannot be published now
   * @param problems the validation errors in the content
   */
  public record RequestedItem(
      String item,
      boolean delete,
      @Nullable String contentType,
      @Nullable String content,
      @Nullable String contentBase64,
      boolean secret,
      @Nullable String owner,
      @Nullable String description,
      @Nullable Map<String, String> labels,
      List<String> differs,
      @Nullable PlannedRollout rollout,
      long base,
      boolean moved,
      @Nullable String unified,
      @Nullable String problem,
      List<Fault> problems) {}

  /**
   * A request with its changes and comments.
   *
   * @param blocked the error code that publishing it now would return
   * @param why the message of that error
   * @param warnings the effective configurations that would fail after publishing it
   */
  public record RequestShown(
      String namespace,
      RequestLine request,
      List<RequestedItem> changes,
      List<RequestComment> comments,
      @Nullable String blocked,
      @Nullable String why,
      List<String> warnings) {}

  /** See {@link ReviewComment}. */
  public record RequestComment(String by, String at, long version, String action, String message) {
    static RequestComment of(ReviewComment comment) {
      return new RequestComment(
          comment.by(),
          Instant.ofEpochMilli(comment.atMillis()).toString(),
          comment.version(),
          comment.action(),
          comment.message());
    }
  }

  private static long number(RoutingContext context) {
    long number = Numbers.whole(RequestPath.of(context).segment(NUMBER));
    if (number < 1) {
      throw new ServiceException(
          ErrorCode.INVALID_NAME, "A change request number must be a positive integer.");
    }
    return number;
  }

  // ---- reading

  @GET
  @Operation(
      operationId = "getChangeRequest",
      summary = "Returns a change request with its diffs, comments and status",
      description = "Requires `read` permission on each item. Never returns secret content.")
  @APIResponse(
      responseCode = "200",
      description = "The request",
      content = @Content(schema = @Schema(implementation = RequestShown.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    long number = number(context);
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return reads
        .state(context, query)
        .flatMap(
            state -> {
              ConfigProblems.demand(state, namespace);
              ChangeRequest request = ChangeRequest.find(state, namespace, number);
              if (request == null) {
                throw new ServiceException(
                        ErrorCode.UNKNOWN_CHANGE_REQUEST,
                        "Change request " + number + " does not exist.")
                    .at(state);
              }
              access.actor(context, query, namespace, Verb.READ).permitted().accept(request);
              return Workers.run(
                  true,
                  () ->
                      HttpResult.of(200, state)
                          .withJson(shown(context, state, namespace, request)));
            });
  }

  private RequestShown shown(
      RoutingContext context, State state, String namespace, ChangeRequest request) {
    boolean open = request.ended() == null;
    Outcome.Refused fault = open ? requests.fault(state, namespace, request) : null;
    if (open && fault == null) {
      fault = ChangeRequests.frozen(state, namespace);
    }
    return new RequestShown(
        namespace,
        RequestLine.of(request),
        request.items().stream().map(item -> shown(state, namespace, item, open)).toList(),
        request.comments().stream().map(RequestComment::of).toList(),
        fault == null ? null : ConfigProblems.of(fault).code().text(),
        fault == null ? null : fault.detail(),
        open ? warnings.find(context, state, namespace, request) : List.of());
  }

  private RequestedItem shown(
      State state, String namespace, ChangeRequest.Item item, boolean open) {
    var content = item.content();
    boolean secret = (content != null && content.isSealed()) || item.becameSecret(state, namespace);
    Payload payload = content == null || secret ? Payload.NONE : Payload.of(content.data());
    Outcome.Refused fault = open ? requests.fault(state, namespace, item) : null;
    return new RequestedItem(
        item.name(),
        item.isDeletion(),
        content == null ? null : content.type(),
        payload.content(),
        payload.contentBase64(),
        secret,
        content == null ? null : item.metadata().owner(),
        content == null ? null : item.metadata().description(),
        content == null ? null : item.metadata().labels(),
        differs(state, namespace, item),
        PlannedRollout.of(item.plan()),
        item.base(),
        open && item.moved(state, namespace),
        open && !secret ? unified(state, namespace, item) : null,
        fault == null ? null : fault.detail(),
        Fault.allOf(fault));
  }

  private static List<String> differs(State state, String namespace, ChangeRequest.Item item) {
    Node present = Configs.find(state, namespace, item.name());
    var content = item.content();
    if (present == null || content == null) {
      return List.of();
    }
    ItemMetadata before = ItemMetadata.of(present.attributes());
    ItemMetadata after = item.plan() == null ? item.metadata() : before; // a rollout keeps it
    Map<String, Boolean> same = new LinkedHashMap<>();
    same.put("type", Configs.contentType(present).equals(content.type()));
    same.put("owner", before.owner().equals(after.owner()));
    same.put("description", before.description().equals(after.description()));
    same.put("labels", before.labels().equals(after.labels()));
    return same.entrySet().stream()
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private static @Nullable String unified(State state, String namespace, ChangeRequest.Item item) {
    Node present = Configs.find(state, namespace, item.name());
    var before = present == null ? null : dev.muster.config.item.Content.of(present);
    if (before != null && before.isSealed()) {
      return null;
    }
    TextDiff lines = ContentDiff.lines(before, item.content());
    return lines == null
        ? null
        : lines.unified(
            present == null ? "/dev/null" : item.name(),
            item.content() == null ? "/dev/null" : item.name() + " (requested)",
            CONTEXT_LINES);
  }

  // ---- writing

  @PUT
  @Operation(
      operationId = "replaceChangeRequest",
      summary = "Replaces the changes of a change request and resets its approvals",
      description = "Requires `publish` permission on each old and new item.")
  @Parameter(
      name = VERSION,
      in = ParameterIn.QUERY,
      description = "The expected version of the request",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ChangeRequestBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The new version was stored",
      content = @Content(schema = @Schema(implementation = RequestWritten.class)))
  public Uni<HttpResult> replace(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    long number = number(context);
    Query query = Query.of(context, PUT_PARAMETERS);
    Publication publication = ConfigProblems.publication(context, query);
    Actor actor = access.actor(context, query, namespace, Verb.PUBLISH);
    return Bodies.json(context, ChangeRequestBody.class, RequestLimits.REQUEST_BODY_BYTES_MAX)
        .flatMap(
            body -> {
              List<ChangeRequests.Wish> wishes = access.authorizedChanges(context, namespace, body);
              return written(
                  namespace, () -> requests.revise(namespace, number, wishes, actor, publication));
            });
  }

  @POST
  @Operation(
      operationId = "advanceChangeRequest",
      summary = "Reviews, rebases, publishes or schedules a change request",
      description =
          "`approve`, `unapprove` and `reject` require `approve` permission on each item; `rebase`"
              + " and `publish` require `publish`; `comment` requires either. `reject` and `comment`"
              + " need a `message`. `publish` with `force=true` overrides a freeze and requires"
              + " `admin` on the namespace.")
  @Parameter(
      name = ACTION,
      in = ParameterIn.QUERY,
      required = true,
      schema =
          @Schema(
              type = SchemaType.STRING,
              enumeration = {"approve", "unapprove", "reject", "comment", "rebase", "publish"}))
  @Parameter(
      name = VERSION,
      in = ParameterIn.QUERY,
      description = "The expected version of the request. Required for `approve` and `reject`",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @Parameter(
      name = AT,
      in = ParameterIn.QUERY,
      description = "Schedules the publication, for example `2027-01-31T06:00:00Z`",
      schema = @Schema(type = SchemaType.STRING, format = "date-time"))
  @Parameter(name = FORCE, in = ParameterIn.QUERY, schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description = "The action was performed or scheduled",
      content = @Content(schema = @Schema(implementation = RequestWritten.class)))
  public Uni<HttpResult> advance(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    long number = number(context);
    Query query = Query.of(context, POST_PARAMETERS);
    String action = query.text(ACTION, "");
    return switch (action) {
      case "approve", "unapprove", "reject", "comment" ->
          review(context, query, namespace, number, action);
      case "rebase" -> {
        Actor actor = access.actor(context, query, namespace, Verb.PUBLISH);
        yield written(namespace, () -> requests.rebase(namespace, number, actor));
      }
      case "publish" -> publish(context, query, namespace, number);
      default ->
          throw ServiceException.invalidParameter(
              ACTION, "must be approve, unapprove, reject, comment, rebase or publish");
    };
  }

  private Uni<HttpResult> review(
      RoutingContext context, Query query, String namespace, long number, String action) {
    long version = query.number(VERSION, 0, 1, Long.MAX_VALUE);
    if (version == 0 && (action.equals("approve") || action.equals("reject"))) {
      throw ServiceException.invalidParameter(
          VERSION, "is required: the version of the request that you reviewed");
    }
    String message = ConfigProblems.publication(context, query).message();
    if (message.isBlank() && (action.equals("comment") || action.equals("reject"))) {
      throw ServiceException.invalidParameter(ConfigProblems.MESSAGE, "is required to " + action);
    }
    Actor actor =
        action.equals("comment")
            ? access.actor(context, query, namespace, Verb.APPROVE, Verb.PUBLISH)
            : access.actor(context, query, namespace, Verb.APPROVE);
    if (actor.name().equals(ChangeRequestAccess.UNVERIFIED)) {
      throw ServiceException.invalidParameter(
          ConfigProblems.AUTHOR, "is required when you are not authenticated");
    }
    Map<String, String> facts = version == 0 ? Map.of() : Map.of(VERSION, Long.toString(version));
    var unused = audit(context, query, action, namespace, number, facts);
    return written(
        namespace,
        () ->
            switch (action) {
              case "approve" -> reviews.approve(namespace, number, version, actor, message);
              case "unapprove" -> reviews.unapprove(namespace, number, actor, message);
              case "reject" -> reviews.reject(namespace, number, version, actor, message);
              default -> reviews.comment(namespace, number, actor, message);
            });
  }

  static Act audit(
      RoutingContext context,
      Query query,
      String what,
      String namespace,
      long number,
      Map<String, String> facts) {
    return Acts.of(
        context,
        "change-request." + what,
        ChangeRequests.subject(namespace, number),
        query.text(ConfigProblems.AUTHOR, ""),
        query.text(ConfigProblems.MESSAGE, ""),
        facts);
  }

  private Uni<HttpResult> publish(
      RoutingContext context, Query query, String namespace, long number) {
    Actor actor = access.actor(context, query, namespace, Verb.PUBLISH);
    String at = query.text(AT);
    if (at != null) {
      if (query.flag(FORCE)) {
        throw ServiceException.invalidParameter(FORCE, "cannot be combined with 'at'");
      }
      long atMillis = ahead(query);
      var unused = audit(context, query, "schedule", namespace, number, Map.of(AT, at));
      return written(namespace, () -> requests.schedule(namespace, number, atMillis, actor));
    }
    Act act =
        query.flag(FORCE)
            ? audit(context, query, "force-publish", namespace, number, Map.of())
            : null;
    return written(namespace, () -> requests.publish(namespace, number, actor, act));
  }

  private static long ahead(Query query) {
    long now = System.currentTimeMillis();
    long millis = query.millis(AT);
    if (millis <= now || millis >= now + TimeUnit.DAYS.toMillis(AHEAD_DAYS_MAX)) {
      throw ServiceException.invalidParameter(AT, "must be in the future, at most one year ahead");
    }
    return millis;
  }

  @DELETE
  @Operation(operationId = "withdrawChangeRequest", summary = "Withdraws a change request")
  @Parameter(
      name = VERSION,
      in = ParameterIn.QUERY,
      description = "The expected version of the request",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @APIResponse(
      responseCode = "200",
      description = "The change request was withdrawn",
      content = @Content(schema = @Schema(implementation = RequestWritten.class)))
  public Uni<HttpResult> withdraw(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    long number = number(context);
    Query query = Query.of(context, PUT_PARAMETERS);
    Actor actor = access.actor(context, query, namespace, Verb.PUBLISH);
    return written(namespace, () -> requests.withdraw(namespace, number, actor));
  }

  private static Uni<HttpResult> written(
      String namespace, Supplier<CompletableFuture<Outcome>> write) {
    return Uni.createFrom()
        .completionStage(write)
        .map(outcome -> ChangeRequestsResource.written(200, namespace, outcome));
  }
}

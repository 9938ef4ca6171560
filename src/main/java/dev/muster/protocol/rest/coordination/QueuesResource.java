package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.coordination.recipe.ItemQueue;
import dev.muster.coordination.recipe.Queues;
import dev.muster.core.Bytes;
import dev.muster.core.Node;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.session.SessionId;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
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

/** Queues: items that are taken by one at a time, until one acknowledges them. */
@Path("/api/v1/namespaces/{namespace}/queues")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class QueuesResource {
  private static final String TOKEN = "token";
  private static final String REQUEUE = "requeue";

  private final Queues queues;
  private final RecipeRequests requests;
  private final ConsumerPolls consumers;
  private final Fencing fencing;

  QueuesResource(Queues queues, RecipeRequests requests, ConsumerPolls consumers, Fencing fencing) {
    this.fencing = fencing;
    this.queues = queues;
    this.requests = requests;
    this.consumers = consumers;
  }

  // ---- looking

  /** A queue in a list. */
  public record QueueLine(String name, int length, int held) {}

  /** A page of queues. */
  public record QueuePage(List<QueueLine> queues, @Nullable String next) {}

  /** Who has an item. */
  public record ItemHolder(String session, long token, long sinceMillis) {}

  /** An item in a queue. */
  public record ItemLine(
      long id, String contentType, int size, long addedMillis, @Nullable ItemHolder holder) {}

  /** A queue, and a page of its items. */
  public record QueueShown(
      String name, int length, int held, List<ItemLine> items, @Nullable String next) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(operationId = "listQueues", summary = "Lists non-empty queues (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "A page of results, sorted by name",
      content = @Content(schema = @Schema(implementation = QueuePage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return requests.list(
        context,
        Queues.COLLECTION,
        (name, node) -> {
          ItemQueue queue = ItemQueue.of(node);
          return queue.length() == 0 ? null : new QueueLine(name, queue.length(), queue.held());
        },
        QueuePage::new);
  }

  @GET
  @Path("/{queue}")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "getQueue",
      summary = "Lists a queue's items and their holders, oldest first (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "A page of items, without their content",
      content = @Content(schema = @Schema(implementation = QueueShown.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Place place = RecipeRequests.place(context, Queues::place);
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR));
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    return requests.show(
        context,
        query,
        new Look.At(Scope.SUBTREE, place.path()),
        place,
        state -> {
          Node node = place.find(state);
          boolean isLong = node != null && node.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX;
          Look.Seen seen =
              new Look.Seen(
                  node == null ? EntityTag.ABSENT : node.stat().subtreeRevision(),
                  isLong,
                  () ->
                      HttpResult.of(200, state)
                          .withJson(shown(place, ItemQueue.of(node), cursor, limit)));
          // An empty one is deleted after a while, and seen to be as empty as before.
          return cursor.after().isEmpty() && ItemQueue.of(node).length() == 0
              ? new Look.Seen(
                  seen.etag(),
                  false,
                  seen.answer(),
                  () -> Json.encode(shown(place, ItemQueue.of(null), cursor, limit)))
              : seen;
        });
  }

  private static QueueShown shown(Place place, ItemQueue queue, Cursor cursor, int limit) {
    Map<String, ItemQueue.Claim> claims = queue.claims();
    List<ItemLine> lines = new ArrayList<>();
    String last = "";
    String next = null;
    for (Map.Entry<String, Node> entry : queue.itemsAfter(cursor.after())) {
      if (lines.size() == limit) {
        next = cursor.next(last);
        break;
      }
      ItemQueue.Item item = ItemQueue.item(entry);
      ItemQueue.Claim claim = claims.get(item.key());
      lines.add(
          new ItemLine(
              item.id(),
              item.contentType(),
              item.content().length(),
              item.addedMillis(),
              claim == null
                  ? null
                  : new ItemHolder(
                      SessionId.format(claim.session()), claim.token(), claim.sinceMillis())));
      last = item.key();
    }
    return new QueueShown(place.name(), queue.length(), queue.held(), lines, next);
  }

  // ---- adding

  /**
   * An item that was added.
   *
   * @param id the revision that did
   */
  public record ItemAdded(long id) {}

  @POST
  @Path("/{queue}/items")
  @Operation(operationId = "addItem", summary = "Appends an item to a queue")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  @APIResponse(
      responseCode = "201",
      description = "The item was added. Item ids are increasing",
      content = @Content(schema = @Schema(implementation = ItemAdded.class)))
  @Fenced
  public Uni<HttpResult> add(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Queues::place);
    Queues fenced = fencing.over(context, place.namespace(), queues, queues::over);
    String type = MediaTypes.ofBody(Headers.single(context, HttpHeaders.CONTENT_TYPE));
    return Bodies.bytes(context, CoordinationLimits.QUEUE_ITEM_BYTES_MAX)
        .flatMap(
            bytes ->
                Uni.createFrom().completionStage(() -> fenced.add(place, Bytes.wrap(bytes), type)))
        .map(id -> HttpResult.of(201).withRevision(id).withJson(new ItemAdded(id)));
  }

  // ---- taking

  /** An item with its content: as text if that is UTF-8, else in base64. */
  public record QueueItem(
      long id,
      String contentType,
      long addedMillis,
      @Nullable String content,
      @Nullable String contentBase64) {
    static QueueItem of(ItemQueue.Item item) {
      Payload payload = Payload.of(item.content());
      return new QueueItem(
          item.id(),
          item.contentType(),
          item.addedMillis(),
          payload.content(),
          payload.contentBase64());
    }
  }

  /**
   * An item that the session holds.
   *
   * @param token of a queue's, each greater than those before
   */
  public record ItemTaken(QueueItem item, long token) {}

  @PUT
  @Path("/{queue}/consumers/{session}")
  @Operation(
      operationId = "takeItem",
      summary = "Claims the oldest unclaimed item for a session, optionally waiting for one",
      description =
          "Until the item is acknowledged, repeating the request returns the same item and"
              + " token, so it is safe to retry. With `Prefer: wait=30` the request waits for"
              + " an item; waiters are served in no particular order. Returns 404 `queue-empty`"
              + " if no item is available.")
  @APIResponse(
      responseCode = "200",
      description =
          "The session holds the item until it is acknowledged or requeued, or the session ends",
      content = @Content(schema = @Schema(implementation = ItemTaken.class)))
  public Uni<HttpResult> take(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Queues::place);
    int waitSeconds = Headers.strictWaitSeconds(context);
    return requests
        .session(context)
        .flatMap(session -> consumers.take(context, queues, place, session, waitSeconds))
        .map(
            taken ->
                RecipeRequests.waited(
                    HttpResult.of(200)
                        .withRevision(taken.revision())
                        .withJson(new ItemTaken(QueueItem.of(taken.item()), taken.token())),
                    waitSeconds));
  }

  /**
   * What became of an item that a session held.
   *
   * @param requeued whether it is back at its place; else it is gone
   */
  public record ItemReturned(String session, long token, boolean requeued, long revision) {}

  @DELETE
  @Path("/{queue}/consumers/{session}")
  @Parameter(
      name = TOKEN,
      in = ParameterIn.QUERY,
      required = true,
      description = "The token returned with the item",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64"))
  @Parameter(
      name = REQUEUE,
      in = ParameterIn.QUERY,
      description = "Returns the item to its original position instead of removing it",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Operation(
      operationId = "acknowledgeItem",
      summary = "Acknowledges or requeues the item that a session holds")
  @APIResponse(
      responseCode = "200",
      description = "The item was removed or requeued",
      content = @Content(schema = @Schema(implementation = ItemReturned.class)))
  public Uni<HttpResult> acknowledge(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(TOKEN, REQUEUE));
    Place place = RecipeRequests.place(context, Queues::place);
    long token = query.number(TOKEN, -1, 0, Long.MAX_VALUE);
    if (token < 0) {
      throw ServiceException.invalidParameter(
          TOKEN, "is required. Send the token returned with the item");
    }
    boolean requeue = query.flag(REQUEUE);
    return requests
        .session(context)
        .flatMap(
            session ->
                Uni.createFrom()
                    .completionStage(
                        () ->
                            requeue
                                ? queues.requeue(place, session, token)
                                : queues.acknowledge(place, session, token))
                    .map(
                        revision ->
                            HttpResult.of(200)
                                .withRevision(revision)
                                .withJson(
                                    new ItemReturned(
                                        SessionId.format(session), token, requeue, revision))));
  }
}

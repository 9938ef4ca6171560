package dev.muster.protocol.rest.config;

import dev.muster.config.Namespaces;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.item.Configs;
import dev.muster.core.Limits;
import dev.muster.core.Path;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.service.ErrorCode;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Many configuration items, of any namespaces, in one long poll. */
@jakarta.ws.rs.Path("/api/v1/poll")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Configuration")
public class PollResource {
  private final BatchPolls polls;

  PollResource(BatchPolls polls) {
    this.polls = polls;
  }

  /**
   * What the client has of an item.
   *
   * @param revision of the item; 0, or none, if the client has nothing of it
   */
  public record Known(@Nullable String namespace, @Nullable String name, @Nullable Long revision) {
    long has() {
      return revision == null ? Watchlist.ABSENT : revision;
    }
  }

  /**
   * What the client wishes to be told.
   *
   * @param content whether with the contents; not, if absent
   * @param revision of the last answer: no older state is shown
   */
  public record PollBody(
      @Nullable List<@Nullable Known> items, @Nullable Boolean content, @Nullable Long revision) {}

  @POST
  @Operation(
      operationId = "pollConfigs",
      summary = "Polls multiple items for changes",
      description =
          "With `Prefer: wait=30`, returns as soon as an item changes, or with an empty"
              + " `changed` on timeout. A missing item has revision 0, even if its namespace is"
              + " missing too. Send the `revision` of the previous response so that no node"
              + " returns older state. If `more` is true, the response is partial: poll again"
              + " immediately with the updated revisions.")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = PollBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The items that changed",
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = BatchAnswer.Changes.class)))
  public Uni<HttpResult> poll(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    int waitSeconds = Headers.waitSeconds(context);
    return TwoSteps.run(
        Bodies.json(context, PollBody.class, RequestLimits.POLL_BODY_BYTES_MAX)
            .flatMap(
                body ->
                    Workers.run(
                        body.items() != null
                            && body.items().size() > RequestLimits.PAGE_ITEMS_DEFAULT,
                        () -> wish(context, body, waitSeconds)))
            .flatMap(wish -> polls.answer(context, query, wish)));
  }

  private BatchPolls.Wish wish(RoutingContext context, PollBody body, int waitSeconds) {
    long seen = body.revision == null ? 0 : body.revision;
    demandRevision("revision", seen);
    boolean content = body.content != null && body.content;
    return new BatchPolls.Wish(watchlist(context, body.items), content, seen, waitSeconds);
  }

  private Watchlist watchlist(RoutingContext context, @Nullable List<@Nullable Known> items) {
    if (items == null || items.isEmpty()) {
      throw new ServiceException(
              ErrorCode.MISSING_FIELD, "The field 'items' must list at least one item to poll.")
          .with("field", "items");
    }
    Limits.atMost("poll.items", items.size(), Watchlist.ITEMS_MAX, "items");
    SortedMap<Path, Long> known = new TreeMap<>();
    for (int i = 0; i < items.size(); i++) {
      String field = "items[" + i + "]";
      Known item = items.get(i);
      if (item == null) {
        throw ServiceException.invalidField(field, "must be an object");
      }
      if (known.put(path(context, field, item), item.has()) != null) {
        throw ServiceException.invalidField(
            field, "repeats item '" + item.name + "' of namespace '" + item.namespace + "'");
      }
    }
    return Watchlist.of(known);
  }

  private Path path(RoutingContext context, String field, Known item) {
    if (item.namespace == null || item.name == null) {
      String missing = field + (item.namespace == null ? ".namespace" : ".name");
      throw new ServiceException(
              ErrorCode.MISSING_FIELD, "The field '" + missing + "' is required.")
          .with("field", missing);
    }
    if (!Namespaces.isName(item.namespace)) {
      throw new ServiceException(
              ErrorCode.INVALID_NAME,
              "The field '" + field + ".namespace' must be " + Namespaces.NAME_RULE + ".")
          .with("field", field + ".namespace");
    }
    demandRevision(field + ".revision", item.has());
    Path path = Configs.path(item.namespace, item.name);
    polls.demand(context, path);
    return path;
  }

  private static void demandRevision(String field, long revision) {
    if (revision < 0) {
      throw ServiceException.invalidField(field, "must be a revision (a non-negative integer)");
    }
  }
}

package dev.muster.protocol.rest.config.delivery;

import dev.muster.config.item.Configs;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.ConfigsResource;
import dev.muster.protocol.rest.discovery.SubscriberJson;
import dev.muster.service.Cursor;
import dev.muster.subscriber.ClusterListeners;
import dev.muster.subscriber.ItemListeners;
import dev.muster.subscriber.ListenedPage;
import dev.muster.subscriber.ListenedPage.Spot;
import dev.muster.subscriber.Standing;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Who follows the configuration of a namespace, on all nodes. */
@Path("/api/v1/namespaces/{namespace}/listeners")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class ListenersResource {
  private static final int ITEM = 5;

  /** Cursors tell a prefix from the item of the same name by what they begin with. */
  private static final String PREFIX_MARK = "*";

  private static final String ITEM_MARK = "=";

  private final Ledger ledger;
  private final ClusterListeners listeners;

  ListenersResource(Ledger ledger, ClusterListeners listeners) {
    this.ledger = ledger;
    this.listeners = listeners;
  }

  /**
   * One who follows an item.
   *
   * @param prefix that it follows all items of; absent if it follows this one by name
   */
  public record Listener(
      @Nullable String client,
      String kind,
      String address,
      String userAgent,
      String query,
      String node,
      @Nullable Long confirmed,
      @Nullable Long told,
      boolean connected,
      long heardSecondsAgo,
      boolean behind,
      @Nullable String prefix) {
    static Listener of(ItemListeners.One one, String path, String folder) {
      Standing standing = one.standing();
      String prefix = one.prefix(path);
      return new Listener(
          standing.identity().client(),
          standing.kind().text(),
          standing.identity().address(),
          standing.identity().agent(),
          standing.query(),
          standing.node(),
          SubscriberJson.known(standing.confirmed()),
          SubscriberJson.known(standing.told()),
          standing.connected(),
          SubscriberJson.seconds(standing.heardMillisAgo()),
          one.behind(),
          prefix == null ? null : prefix.substring(folder.length()));
    }
  }

  /** Those who follow an item; its revision is 0 if it is not there. */
  public record ItemListened(
      String item,
      long revision,
      List<Listener> subscribers,
      int total,
      int behind,
      int notKept,
      Set<String> silentNodes) {}

  @GET
  @Path("/{item:.+}")
  @Operation(
      operationId = "listListeners",
      summary =
          "Lists an item's listeners on all nodes with their revisions, most out of date first",
      description =
          "Includes clients that poll the item (alone or in a batch), stream it, or watch a"
              + " listing that contains it. An item that does not exist yet can have listeners.")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "The item's listeners",
      content = @Content(schema = @Schema(implementation = ItemListened.class)))
  public Uni<HttpResult> ofItem(@Context RoutingContext context) {
    int limit = Query.of(context, Set.of(Query.LIMIT)).limit();
    RequestPath request = RequestPath.of(context);
    String namespace = ConfigProblems.namespace(request);
    String item = request.from(ITEM);
    dev.muster.core.Path path = Configs.path(namespace, item);
    State state = ledger.local();
    ConfigProblems.demand(state, namespace);
    String folder = Listenings.folder(namespace);
    return Uni.createFrom()
        .completionStage(() -> listeners.ofItem(path, limit))
        .map(
            found ->
                HttpResult.of(200, state)
                    .withJson(
                        new ItemListened(
                            item,
                            Configs.revision(state, path),
                            found.some().stream()
                                .map(one -> Listener.of(one, path.toString(), folder))
                                .toList(),
                            found.total(),
                            found.behind(),
                            found.notKept(),
                            found.silentNodes())));
  }

  /**
   * An item that is followed.
   *
   * @param prefix true for a listing: of all items whose names begin so
   */
  public record Listened(String name, @Nullable Boolean prefix, int listeners, int behind) {
    static Listened of(ListenedPage.Line line) {
      return new Listened(
          line.spot().name(),
          line.spot().isPrefix() ? true : null,
          line.listeners(),
          line.behind());
    }
  }

  /** A page of them. */
  public record ListenedItems(
      List<Listened> items, @Nullable String next, int notKept, Set<String> silentNodes) {}

  @GET
  @Operation(
      operationId = "listListened",
      summary = "Lists watched items with their listener counts across all nodes",
      description =
          "A client that watches a listing is counted once under its prefix (`prefix` is true),"
              + " not under each item.")
  @Parameter(name = ConfigsResource.PREFIX, in = ParameterIn.QUERY)
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of results, sorted by name",
      content = @Content(schema = @Schema(implementation = ListenedItems.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(ConfigsResource.PREFIX, Query.LIMIT, Query.CURSOR));
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Cursor cursor = PageParams.cursor(context, query, "");
    ListenedPage.Wish wish =
        new ListenedPage.Wish(
            Listenings.folder(namespace),
            query.text(ConfigsResource.PREFIX, ""),
            after(cursor),
            query.limit());
    State state = ledger.local();
    ConfigProblems.demand(state, namespace);
    return Uni.createFrom()
        .completionStage(() -> listeners.listened(wish))
        .map(
            page ->
                HttpResult.of(200, state)
                    .withJson(
                        new ListenedItems(
                            page.lines().stream().map(Listened::of).toList(),
                            next(cursor, page),
                            page.notKept(),
                            page.silentNodes())));
  }

  private static @Nullable Spot after(Cursor cursor) {
    String after = cursor.after();
    return after.isEmpty() ? null : new Spot(after.substring(1), after.startsWith(PREFIX_MARK));
  }

  private static @Nullable String next(Cursor cursor, ListenedPage page) {
    if (!page.more()) {
      return null;
    }
    Spot last = page.lines().get(page.lines().size() - 1).spot();
    return cursor.next((last.isPrefix() ? PREFIX_MARK : ITEM_MARK) + last.name());
  }
}

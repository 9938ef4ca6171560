package dev.muster.protocol.rest.config.delivery;

import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.config.ItemSearch;
import dev.muster.protocol.rest.discovery.SubscriberJson;
import dev.muster.subscriber.Client;
import dev.muster.subscriber.Client.Piece;
import dev.muster.subscriber.Client.Sort;
import dev.muster.subscriber.ClusterListeners;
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
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The clients that follow something, on all nodes. */
@Path("/api/v1/clients")
@Tag(name = "Cluster")
@Produces(MediaType.APPLICATION_JSON)
public class ClientsResource {
  private static final String BEHIND = "behind";

  private final Ledger ledger;
  private final ClusterListeners listeners;

  ClientsResource(Ledger ledger, ClusterListeners listeners) {
    this.ledger = ledger;
    this.listeners = listeners;
  }

  /**
   * One thing that a client follows: an item, all items with a prefix, or a service.
   *
   * @param sinceMillis when what it lacks was written; absent if it lacks nothing, and where that
   *     is not known
   */
  public record FollowedByClient(
      String namespace,
      @Nullable String item,
      @Nullable String prefix,
      @Nullable String service,
      long revision,
      long current,
      boolean behind,
      @Nullable Long sinceMillis) {
    static FollowedByClient of(Piece piece, State state) {
      String[] place = piece.path().split("/", 4); // nothing, branch, namespace, name
      return new FollowedByClient(
          place[2],
          piece.sort() == Sort.ITEM ? place[3] : null,
          piece.sort() == Sort.PREFIX ? place[3] : null,
          piece.sort() == Sort.SERVICE ? place[3] : null,
          piece.revision(),
          piece.current(),
          piece.behind(),
          piece.sort() == Sort.ITEM && piece.behind() ? since(piece, state) : null);
    }

    private static @Nullable Long since(Piece piece, State state) {
      Node node = state.tree().find(dev.muster.core.Path.of(piece.path()));
      return node != null && node.stat().modifiedRevision() == piece.current()
          ? node.stat().modifiedMillis()
          : null;
    }
  }

  /** A client; one without a name stands for all of its address and agent. */
  public record ClientShown(
      @Nullable String client,
      String address,
      String agent,
      String node,
      String kind,
      boolean connected,
      long heardSecondsAgo,
      int follows,
      int behind,
      List<FollowedByClient> some) {
    static ClientShown of(Client client, State state) {
      return new ClientShown(
          client.identity().client(),
          client.identity().address(),
          client.identity().agent(),
          client.standing().node(),
          client.standing().kind().text(),
          client.connected(),
          SubscriberJson.seconds(client.standing().heardMillisAgo()),
          client.follows(),
          client.behind(),
          client.some().stream().map(piece -> FollowedByClient.of(piece, state)).toList());
    }
  }

  /** Some of them. */
  public record ClientsShown(
      List<ClientShown> clients, int total, int notKept, Set<String> silentNodes) {}

  @GET
  @Operation(
      operationId = "listClients",
      summary = "Lists clients that watch configuration or services, most out of date first",
      description =
          "Covers all nodes. Each client has a sample of its subscriptions, with outdated ones"
              + " first.")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(
      name = ItemSearch.SEARCH,
      in = ParameterIn.QUERY,
      description = "Searches client names, addresses and user agents (case-insensitive)",
      schema = @Schema(type = SchemaType.STRING, minLength = 1, maxLength = 256))
  @Parameter(
      name = BEHIND,
      in = ParameterIn.QUERY,
      description = "Includes only clients that are out of date",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description = "The most outdated clients and the total count",
      content = @Content(schema = @Schema(implementation = ClientsShown.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.LIMIT, ItemSearch.SEARCH, BEHIND));
    Client.Wish wish =
        new Client.Wish(ItemSearch.of(query).inName(), query.flag(BEHIND), query.limit());
    return Uni.createFrom()
        .completionStage(() -> listeners.clients(wish))
        .map(
            clients -> {
              State state = ledger.local();
              return HttpResult.of(200, state)
                  .withJson(
                      new ClientsShown(
                          clients.some().stream()
                              .map(client -> ClientShown.of(client, state))
                              .toList(),
                          clients.total(),
                          clients.notKept(),
                          clients.silentNodes()));
            });
  }
}

package dev.muster.protocol.rest.config.rollout;

import dev.muster.config.Outcome;
import dev.muster.config.Precondition;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Bytes;
import dev.muster.core.Limits;
import dev.muster.core.State;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.protocol.rest.config.Contents;
import dev.muster.protocol.rest.config.Labels;
import dev.muster.protocol.rest.config.PublishWarnings;
import dev.muster.protocol.rest.config.rollout.RolloutsResource.RolloutLine;
import dev.muster.service.ErrorCode;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.service.config.ItemWritten;
import dev.muster.subscriber.ClusterListeners;
import dev.muster.subscriber.ItemListeners;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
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

/** A new content of an item, which some clients are given before all others. */
@Path("/api/v1/namespaces/{namespace}/rollouts/{item:.+}")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class RolloutResource {
  private static final String CLIENT = "client";
  private static final String ADDRESS = "address";
  private static final String BASE = "base";
  public static final String PROMOTE = "promote";

  private static final Set<String> GET_PARAMETERS =
      Set.of(Query.CONSISTENCY, CLIENT, ADDRESS, Labels.LABELS);
  private static final Set<String> WRITE_PARAMETERS =
      Query.names(RolloutQuery.PARAMETERS, ConfigProblems.WRITE_PARAMETERS);
  private static final Set<String> PUT_PARAMETERS = Query.names(WRITE_PARAMETERS, Set.of(BASE));
  private static final Set<String> POST_PARAMETERS = Query.names(WRITE_PARAMETERS, Set.of(PROMOTE));

  private final Rollouts rollouts;
  private final LongPolls polls;
  private final ClusterListeners listeners;
  private final Fencing fencing;
  private final Contents contents;
  private final PublishWarnings warnings;

  RolloutResource(
      Rollouts rollouts,
      LongPolls polls,
      ClusterListeners listeners,
      Fencing fencing,
      Contents contents,
      PublishWarnings warnings) {
    this.warnings = warnings;
    this.contents = contents;
    this.rollouts = rollouts;
    this.polls = polls;
    this.listeners = listeners;
    this.fencing = fencing;
  }

  /**
   * A rollout.
   *
   * @param applied how many clients have said that they applied the new content
   * @param failed how many have said that they could not
   * @param given whether the client that was asked about is given the new content; absent if none
   *     was
   * @param why for people
   */
  public record RolloutShown(
      String namespace,
      RolloutLine rollout,
      int applied,
      int failed,
      @Nullable String content,
      @Nullable String contentBase64,
      @Nullable Boolean given,
      @Nullable String why,
      long revision) {}

  @GET
  @Operation(
      operationId = "getRollout",
      summary = "Returns an item's rollout and whether it targets a client (supports long polling)",
      description = "To test targeting, describe a client with `client`, `address` and `labels`.")
  @Parameter(name = CLIENT, in = ParameterIn.QUERY, schema = @Schema(type = SchemaType.STRING))
  @Parameter(name = ADDRESS, in = ParameterIn.QUERY, schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = Labels.LABELS,
      in = ParameterIn.QUERY,
      description = "The client's labels, for example `zone=eu,version=2.1`",
      schema = @Schema(type = SchemaType.STRING))
  @APIResponse(
      responseCode = "200",
      description = "The rollout",
      content = @Content(schema = @Schema(implementation = RolloutShown.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Named name = Named.of(context);
    Query query = Query.of(context, GET_PARAMETERS);
    Recipient asked = asked(query);
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, Rollouts.of(name.namespace(), name.item())),
        state -> {
          Rollout rollout = Rollouts.find(state, name.namespace(), name.item());
          if (rollout == null) {
            ConfigProblems.demand(state, name.namespace());
            return new Look.Seen(EntityTag.ABSENT, () -> ProblemDetails.result(none(name)));
          }
          dev.muster.config.item.Content kept =
              dev.muster.config.item.Content.of(rollout.content());
          return new Look.Seen(
              rollout.node().stat().modifiedRevision(),
              kept.isSealed() || Deliveries.isMuch(state, name.namespace(), name.item()),
              () -> {
                Payload payload =
                    kept.isSealed() && !contents.mayReveal(context, name)
                        ? Payload.NONE
                        : Payload.of(contents.of(context, state, name, kept).data());
                return HttpResult.of(200).withJson(shown(state, name, rollout, payload, asked));
              });
        });
  }

  private static @Nullable Recipient asked(Query query) {
    String client = query.text(CLIENT);
    String address = query.text(ADDRESS);
    String labels = query.text(Labels.LABELS);
    return client == null && address == null && labels == null
        ? null
        : new Recipient(
            client,
            address == null ? "" : address,
            labels == null ? Map.of() : Labels.parse(labels));
  }

  private static RolloutShown shown(
      State state, Named name, Rollout rollout, Payload payload, @Nullable Recipient asked) {
    List<Deliveries.Result> results =
        Deliveries.of(state, name.namespace(), name.item(), rollout.revision()).stream()
            .map(Deliveries.DeliveryRecord::result)
            .toList();
    Audience.Verdict verdict = asked == null ? null : rollout.judge(asked);
    return new RolloutShown(
        name.namespace(),
        RolloutLine.of(rollout),
        Collections.frequency(results, Deliveries.Result.APPLIED),
        Collections.frequency(results, Deliveries.Result.FAILED),
        payload.content(),
        payload.contentBase64(),
        verdict == null ? null : verdict.isIn(),
        verdict == null ? null : verdict.why(),
        rollout.node().stat().modifiedRevision());
  }

  private static ServiceException none(Named name) {
    return new ServiceException(
        ErrorCode.UNKNOWN_ROLLOUT, "Item '" + name.item() + "' has no rollout in progress.");
  }

  @PUT
  @Operation(
      operationId = "putRollout",
      summary = "Starts a canary rollout of new content, or replaces its content",
      description =
          "The item cannot be published until the rollout is promoted or aborted. `If-Match`"
              + " and `If-None-Match` apply to the rollout.")
  @Parameter(
      name = BASE,
      in = ParameterIn.QUERY,
      description = "The item revision that the new content is based on. It must still be current",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @Parameter(
      name = RolloutQuery.PERCENT,
      in = ParameterIn.QUERY,
      description = "The percentage of clients to target, among those matching `where` if given",
      schema = @Schema(type = SchemaType.INTEGER, minimum = "0", maximum = "100"))
  @Parameter(
      name = RolloutQuery.WHERE,
      in = ParameterIn.QUERY,
      description = "A selector over client labels, for example `zone in (a, b), version != 1`",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = RolloutQuery.CLIENTS,
      in = ParameterIn.QUERY,
      description = "Comma-separated client names",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = RolloutQuery.COUNT,
      in = ParameterIn.QUERY,
      description = "Targets this many of the named clients currently watching the item",
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1", maximum = "100"))
  @Parameter(
      name = RolloutQuery.STEPS,
      in = ParameterIn.QUERY,
      description =
          "Percentages with durations, for example `5:10m,25:1h,100`. A step of 100 publishes"
              + " the content to all clients",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = RolloutQuery.FAILURES,
      in = ParameterIn.QUERY,
      description =
          "The number of clients that may fail to apply the new content. One more failure halts"
              + " the rollout",
      schema = @Schema(type = SchemaType.INTEGER, minimum = "0", defaultValue = "0"))
  @Parameter(
      name = RolloutQuery.ADDRESSES,
      in = ParameterIn.QUERY,
      description = "Comma-separated client addresses or ranges, for example `10.1.0.0/16`",
      schema = @Schema(type = SchemaType.STRING))
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  @APIResponse(
      responseCode = "200",
      description = "The rollout's content was replaced",
      content = @Content(schema = @Schema(implementation = ItemWritten.class)))
  @APIResponse(
      responseCode = "201",
      description = "The rollout was started",
      content = @Content(schema = @Schema(implementation = ItemWritten.class)))
  @Fenced
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query query = Query.of(context, PUT_PARAMETERS);
    long base = query.number(BASE, 0, 1, Long.MAX_VALUE);
    Named name = Named.of(context);
    Configs.path(name.namespace(), name.item()); // what is no path is refused before the body
    RolloutQuery.Wish wish = RolloutQuery.of(query, true);
    Publication publication = ConfigProblems.publication(context, query);
    Precondition precondition = ConfigProblems.precondition(context);
    Rollouts fenced = fencing.over(context, name.namespace(), rollouts, rollouts::over);
    String type = MediaTypes.ofContent(Headers.single(context, HttpHeaders.CONTENT_TYPE));
    return Bodies.bytes(context, Limits.NODE_DATA_BYTES_MAX)
        .flatMap(
            bytes ->
                written(
                    context,
                    name,
                    wish,
                    present ->
                        fenced.put(
                            name.namespace(),
                            name.item(),
                            dev.muster.config.item.Content.of(type, name.item(), Bytes.wrap(bytes)),
                            wish.first(present),
                            base,
                            publication,
                            precondition)));
  }

  @POST
  @Operation(
      operationId = "changeRollout",
      summary = "Updates or promotes a rollout",
      description =
          "`promote=true` publishes the content as a release with `author` and `message`."
              + " Otherwise, only the given parameters are updated.")
  @Parameter(name = PROMOTE, in = ParameterIn.QUERY, schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(
      name = RolloutQuery.STATE,
      in = ParameterIn.QUERY,
      description =
          "`paused` holds the current step; `halted` returns all clients to the published"
              + " content; `running` resumes the rollout",
      schema =
          @Schema(
              type = SchemaType.STRING,
              enumeration = {"running", "paused", "halted"}))
  @APIResponse(
      responseCode = "200",
      description = "The rollout was updated or promoted",
      content = @Content(schema = @Schema(implementation = ItemWritten.class)))
  @Fenced
  public Uni<HttpResult> change(@Context RoutingContext context) {
    Query query = Query.of(context, POST_PARAMETERS);
    Named name = Named.of(context);
    Publication publication = ConfigProblems.publication(context, query);
    Precondition precondition = ConfigProblems.precondition(context);
    Rollouts fenced = fencing.over(context, name.namespace(), rollouts, rollouts::over);
    if (query.flag(PROMOTE)) {
      if (RolloutQuery.PARAMETERS.stream().anyMatch(each -> query.text(each) != null)) {
        throw ServiceException.invalidParameter(
            PROMOTE, "publishes to all clients and cannot be combined with targeting parameters");
      }
      return written(
          context, name, fenced.promote(name.namespace(), name.item(), publication, precondition));
    }
    RolloutQuery.Wish wish = RolloutQuery.of(query, false);
    return written(
        context,
        name,
        wish,
        present ->
            fenced.change(
                name.namespace(),
                name.item(),
                before -> wish.applyTo(before, present),
                precondition));
  }

  @DELETE
  @Operation(
      operationId = "dropRollout",
      summary = "Aborts a rollout and returns all clients to the published content")
  @APIResponse(responseCode = "200", description = "The rollout was aborted")
  @Fenced
  public Uni<HttpResult> drop(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Named name = Named.of(context);
    Precondition precondition = ConfigProblems.precondition(context);
    Rollouts fenced = fencing.over(context, name.namespace(), rollouts, rollouts::over);
    return Uni.createFrom()
        .completionStage(() -> fenced.drop(name.namespace(), name.item(), precondition))
        .map(outcome -> ConfigProblems.deleted(outcome, name.item()));
  }

  /** Clients that wait for the item, and could be named, are looked for where that is wished. */
  private Uni<HttpResult> written(
      RoutingContext context,
      Named name,
      RolloutQuery.Wish wish,
      Function<List<String>, CompletableFuture<Outcome>> write) {
    if (wish.count() == 0) {
      return written(context, name, write.apply(List.of()));
    }
    return Uni.createFrom()
        .completionStage(
            () ->
                listeners.ofItem(
                    Configs.path(name.namespace(), name.item()), RequestLimits.PAGE_ITEMS_MAX))
        .map(RolloutResource::names)
        .flatMap(present -> written(context, name, write.apply(present)));
  }

  /** In no order: each rollout names others. */
  private static List<String> names(ItemListeners found) {
    Set<String> names = new HashSet<>();
    for (ItemListeners.One one : found.some()) {
      String client = one.standing().identity().client();
      if (client != null && client.indexOf(',') < 0) { // which separates them where they are kept
        names.add(client);
      }
    }
    List<String> shuffled = new ArrayList<>(names);
    Collections.shuffle(shuffled, ThreadLocalRandom.current());
    return shuffled;
  }

  private Uni<HttpResult> written(
      RoutingContext context, Named name, CompletableFuture<Outcome> write) {
    return Uni.createFrom()
        .completionStage(write)
        .flatMap(outcome -> warnings.respond(context, outcome, name));
  }
}

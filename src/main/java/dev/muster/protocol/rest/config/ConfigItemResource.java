package dev.muster.protocol.rest.config;

import dev.muster.config.Outcome;
import dev.muster.config.Precondition;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Bytes;
import dev.muster.core.Limits;
import dev.muster.core.Node;
import dev.muster.core.Stat;
import dev.muster.core.State;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.config.delivery.Listenings;
import dev.muster.protocol.rest.config.rollout.RolloutQuery;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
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

/** One configuration item: its content, as it was sent, with its content type. */
@Path("/api/v1/namespaces/{namespace}/configs/{item:.+}")
@Tag(name = "Configuration")
public class ConfigItemResource {
  /** Says that this content is one that only some are given. */
  public static final String ROLLOUT = "Muster-Rollout";

  private static final String RELEASE = "release";
  private static final String AT = "at";
  private static final Set<String> GET_PARAMETERS = Set.of(Query.CONSISTENCY, RELEASE, AT);
  private static final Set<String> PUT_PARAMETERS =
      Set.of(
          ConfigProblems.AUTHOR,
          ConfigProblems.MESSAGE,
          Labels.OWNER,
          Labels.DESCRIPTION,
          Labels.LABELS,
          Labels.SECRET);

  private static final Set<String> STREAM_PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.FROM, ConfigsResource.CONTENT);

  private final Configs configs;
  private final Reads reads;
  private final LongPolls polls;
  private final ItemStreams streams;

  private final Fencing fencing;
  private final Listenings listenings;
  private final Contents contents;
  private final DeliveryRecorder deliveries;
  private final PublishWarnings warnings;

  ConfigItemResource(
      Configs configs,
      Reads reads,
      LongPolls polls,
      ItemStreams streams,
      Fencing fencing,
      Listenings listenings,
      Contents contents,
      DeliveryRecorder deliveries,
      PublishWarnings warnings) {
    this.warnings = warnings;
    this.deliveries = deliveries;
    this.contents = contents;
    this.listenings = listenings;
    this.fencing = fencing;
    this.configs = configs;
    this.reads = reads;
    this.polls = polls;
    this.streams = streams;
  }

  /** What became of a write. */
  public record ItemWritten(
      String namespace,
      String name,
      long revision,
      @Nullable Long release,
      String result,
      @Nullable Boolean inPlace,
      @Nullable List<String> warnings) {}

  /** The item that a path names, from its sixth segment on. */
  public record Named(String namespace, String item) {
    public static Named of(RoutingContext context) {
      RequestPath path = RequestPath.of(context);
      return new Named(ConfigProblems.namespace(path), path.from(5));
    }
  }

  @GET
  @Produces(MediaType.APPLICATION_OCTET_STREAM) // its answers say what they are
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @Parameter(
      name = ConfigsResource.CONTENT,
      in = ParameterIn.QUERY,
      description = "Includes `content` or `contentBase64` in stream events",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(
      name = RELEASE,
      in = ParameterIn.QUERY,
      description = "Returns the content of this release",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @Parameter(
      name = AT,
      in = ParameterIn.QUERY,
      description = "Returns the content at this time, such as `2026-01-31T14:05:00Z`",
      schema = @Schema(type = SchemaType.STRING, format = "date-time"))
  @Operation(
      operationId = "getConfig",
      summary = "Read or watch an item",
      description =
          "Supports HEAD and long polling. With `Accept: text/event-stream`, streams `put` and `delete` events.")
  @APIResponse(
      responseCode = "200",
      description = "The content",
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Named name = Named.of(context);
    Look.At where = new Look.At(Scope.NODE, Configs.path(name.namespace, name.item));
    Listenings.Target listened = Listenings.item(where.path());
    if (Headers.wantsEvents(context)) {
      Query query = Query.of(context, STREAM_PARAMETERS);
      return streams.open(context, query, where, name.item::equals, listened);
    }
    Query query = Query.of(context, GET_PARAMETERS);
    if (query.text(RELEASE) != null || query.text(AT) != null) {
      List<Long> known = EntityTag.known(context);
      return reads
          .state(context, query)
          .flatMap(state -> Workers.run(true, () -> release(context, state, name, query, known)));
    }
    return polls.answerSeated(
        context,
        query,
        where,
        new ItemLook(name, RolloutQuery.asker(context), context, contents, deliveries),
        listenings.poll(context, query, listened));
  }

  /** What the item was: a release by its number, or the one in force at a time. */
  private HttpResult release(
      RoutingContext context, State state, Named name, Query query, List<Long> known) {
    String at = query.text(AT);
    if (at != null && query.text(RELEASE) != null) {
      throw ServiceException.invalidParameter(AT, "cannot be combined with '" + RELEASE + "'");
    }
    ConfigProblems.demand(state, name.namespace);
    Release release =
        at == null
            ? Releases.find(
                state, name.namespace, name.item, query.number(RELEASE, 0, 1, Integer.MAX_VALUE))
            : Releases.at(state, name.namespace, name.item, query.millis(AT));
    if (release == null || release.action() == Releases.Action.DELETED) {
      throw new ServiceException(
              ErrorCode.UNKNOWN_RELEASE,
              release == null
                  ? at == null
                      ? "That release of '"
                          + name.item
                          + "' does not exist or is no longer retained."
                      : "Item '" + name.item + "' has no retained release at that time."
                  : "Item '" + name.item + "' was deleted by release " + release.number() + ".")
          .at(state);
    }
    if (release.held().isSealed()) {
      contents.demand(context, name);
    }
    boolean isKnown = known.contains(release.revision());
    HttpResult answer =
        HttpResult.of(isKnown ? 304 : 200, state)
            .withEtag(release.revision())
            .withHeader("Muster-Release", Long.toString(release.number()));
    if (isKnown) {
      return answer;
    }
    dev.muster.config.item.Content content = contents.of(context, state, name, release.held());
    return answer.withContent(content.type(), content.data());
  }

  /** At what an item is for one who asks. */
  private record ItemLook(
      Named name,
      Recipient asker,
      RoutingContext context,
      Contents contents,
      DeliveryRecorder deliveries)
      implements Look {
    @Override
    public Seen at(State state) {
      Node item = Configs.find(state, name.namespace, name.item);
      if (item == null) {
        ConfigProblems.demand(state, name.namespace);
        return new Seen(EntityTag.ABSENT, () -> ProblemDetails.result(unknown(name)));
      }
      Node shown = Rollouts.shown(state, name.namespace, name.item, item, asker);
      dev.muster.config.item.Content kept = dev.muster.config.item.Content.of(shown);
      if (kept.isSealed()) {
        contents.demand(context, name);
      }
      return new Seen(
          shown.stat().modifiedRevision(),
          kept.isSealed(),
          () -> {
            dev.muster.config.item.Content content = contents.of(context, state, name, kept);
            HttpResult answer = HttpResult.of(200).withContent(content.type(), content.data());
            String client = asker.client();
            if (client != null && context.request().method() == HttpMethod.GET) {
              long had = EntityTag.known(context).stream().reduce(0L, Math::max);
              deliveries.sent(
                  name.namespace, name.item, client, had, shown.stat().modifiedRevision());
            }
            return shown == item ? answer : answer.withHeader(ROLLOUT, "true");
          });
    }

    @Override
    public List<At> beside() {
      return List.of(new At(Scope.SUBTREE, Rollouts.of(name.namespace, name.item)));
    }
  }

  static ServiceException unknown(Named name) {
    return new ServiceException(
        ErrorCode.UNKNOWN_ITEM,
        "Item '" + name.item + "' does not exist in namespace '" + name.namespace + "'.");
  }

  @PUT
  @Parameter(
      name = Labels.OWNER,
      in = ParameterIn.QUERY,
      description = "The owner of the item; empty clears it. Unchanged if omitted",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = Labels.DESCRIPTION,
      in = ParameterIn.QUERY,
      description = "A description of the item. Unchanged if omitted",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = Labels.LABELS,
      in = ParameterIn.QUERY,
      description = "Replaces all labels, such as `team=pay,zone=eu`. Unchanged if omitted",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = Labels.SECRET,
      in = ParameterIn.QUERY,
      description =
          "Encrypts the item and requires the reveal permission to read it. Unchanged if omitted",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Operation(
      operationId = "putConfig",
      summary = "Publish an item",
      description =
          "`If-Match: \"17\"` requires revision 17, and `If-None-Match: *` only creates. Publishing the same content and type again changes nothing and notifies no watchers.")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  @APIResponse(
      responseCode = "200",
      description = "The item was replaced or is unchanged",
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ItemWritten.class)))
  @APIResponse(
      responseCode = "201",
      description = "The item was created",
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ItemWritten.class)))
  @Fenced
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query query = Query.of(context, PUT_PARAMETERS);
    Publication publication = ConfigProblems.publication(context, query);
    MetadataChange metadata = Labels.change(query);
    Named name = Named.of(context);
    Configs.path(name.namespace, name.item); // what is no path is refused before the body is read
    Precondition precondition = ConfigProblems.precondition(context);
    Configs fenced =
        contents.over(context, name, fencing.over(context, name.namespace, configs, configs::over));
    String type = MediaTypes.ofContent(Headers.single(context, HttpHeaders.CONTENT_TYPE));
    return Bodies.bytes(context, Limits.NODE_DATA_BYTES_MAX)
        .flatMap(
            bytes ->
                Uni.createFrom()
                    .completionStage(
                        () ->
                            fenced.put(
                                name.namespace,
                                name.item,
                                dev.muster.config.item.Content.of(
                                    type, name.item, Bytes.wrap(bytes)),
                                metadata,
                                publication,
                                precondition)))
        .flatMap(outcome -> warnings.respond(context, outcome, name));
  }

  /** The answer to a change of a part of the content says whether the rest is as it was. */
  static HttpResult written(
      Outcome.Written written, Named name, boolean ofPart, @Nullable List<String> warnings) {
    Stat stat = written.stat();
    return HttpResult.of(ConfigProblems.status(written))
        .withRevision(written.revision())
        .withEtag(stat.modifiedRevision())
        .withJson(
            new ItemWritten(
                name.namespace,
                name.item,
                stat.modifiedRevision(),
                written.release() == 0 ? null : written.release(),
                ConfigProblems.result(written),
                ofPart ? written.inPlace() : null,
                warnings));
  }

  @DELETE
  @Operation(operationId = "deleteConfig", summary = "Delete an item")
  @APIResponse(responseCode = "200", description = "The item was deleted")
  @Fenced
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    Publication publication =
        ConfigProblems.publication(context, Query.of(context, ConfigProblems.WRITE_PARAMETERS));
    Named name = Named.of(context);
    Precondition precondition = ConfigProblems.precondition(context);
    Configs fenced = fencing.over(context, name.namespace, configs, configs::over);
    return Uni.createFrom()
        .completionStage(() -> fenced.delete(name.namespace, name.item, publication, precondition))
        .flatMap(outcome -> warnings.respond(context, outcome, name));
  }
}

package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.format.json.Json;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.BodyBudget;
import dev.muster.protocol.http.ContentEncoding;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.CountsHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.WatchableEndpoints;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.config.BatchPollService;
import dev.muster.service.watch.BatchPoll;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.ReleasingFlatten;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Long-polls many items and other resources, across namespaces, in one request. */
@Path("/api/v1/poll")
@Tag(name = "Configuration")
public class PollResource {
  private final BatchPollService polls;
  private final WatchableEndpoints watchable;

  private final CountsHeader counts;

  PollResource(BatchPollService polls, WatchableEndpoints watchable, CountsHeader counts) {
    this.polls = polls;
    this.watchable = watchable;

    this.counts = counts;
  }

  @POST
  @Operation(
      operationId = "pollConfigs",
      summary = "Polls multiple items and other resources for changes",
      description =
          "With `Prefer: wait=30`, returns as soon as an item changes, or with an empty"
              + " `changed` on timeout. A missing item has revision 0, even if its namespace is"
              + " missing too. Send the `revision` of the previous response so that no node"
              + " returns older state. If `more` is true, the response is partial: poll again"
              + " immediately with the updated revisions. Each of the `watches` is served like a"
              + " long poll of its path, and the first one to end ends the request.")
  @Performs(Action.BROWSE)
  @Accepts({
    ApiHeader.PREFER,
    ApiHeader.CLIENT_NAME,
    ApiHeader.CLIENT_LABELS,
    ApiHeader.REQUEST_COUNTS,
    ApiHeader.SOURCE_COUNTS
  })
  @RequestBody(
      required = true,
      content =
          @Content(mediaType = HttpResult.JSON, schema = @Schema(implementation = PollBody.class)))
  @Produces(HttpResult.JSON)
  @APIResponseSchema(PollResponse.PollResult.class)
  public Uni<HttpResult> poll(@BeanParam ReadParams read) {
    counts.acceptWithPoll();
    Call call = call();
    RoutingContext context = context();
    ReadOptions options =
        read.options().waitingFor(List.of(), Duration.ofSeconds(Headers.waitSeconds(context())));
    // Reads the body here: a method parameter would stay in memory for as long as the poll waits.
    return ReleasingFlatten.flatten(
        Bodies.json(context, PollBody.class, RequestLimits.POLL_BODY_BYTES_MAX)
            .flatMap(body ->
                Workers.run(
                        body.itemCount() > RequestLimits.PAGE_ITEMS_DEFAULT, body::revisionsByPath)
                    .map(known ->
                        await(context, call, body, known, options.atLeast(body.minRevision()))))
            .invoke(() -> BodyBudget.release(context)));
  }

  private Uni<HttpResult> await(
      RoutingContext context,
      Call call,
      PollBody body,
      SortedMap<dev.muster.store.core.Path, Long> known,
      ReadOptions options) {
    List<BatchPoll.Entry> watches = new ArrayList<>();
    Function<String, Read<byte[]>> reads = watchable.reads(context);
    for (PollBody.Watch watch : body.validWatches()) {
      watches.add(new BatchPoll.Entry(() -> reads.apply(watch.path()), watch.etags()));
    }
    var items =
        new BatchPollService.Items(
            known, Objects.requireNonNullElse(body.content(), false), Json::encode);
    boolean isGzip =
        !watches.isEmpty()
            && Headers.prefersMinimal(context)
            && ContentEncoding.acceptsGzip(context.request());
    // The cache of compressed parts must not retain a secret.
    return polls
        .await(call, items, watches, options)
        .flatMap(results -> {
          var response = new PollResponse(results.get());
          return isGzip && !results.get().hasSecret()
              ? response.compressed()
              : Uni.createFrom().item(response.plain());
        });
  }
}

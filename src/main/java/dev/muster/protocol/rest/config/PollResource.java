package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.BodyBudget;
import dev.muster.protocol.http.CachingRenderer;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.BatchPollService;
import dev.muster.service.config.BatchPollService.Batch;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.ReleasingFlatten;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Long-polls many items, across namespaces, in one request. */
@Path("/api/v1/poll")
@Tag(name = "Configuration")
public class PollResource {
  private final BatchPollService polls;
  private final ResponseCache cache;

  PollResource(BatchPollService polls, ResponseCache cache) {
    this.polls = polls;
    this.cache = cache;
  }

  /** Documents the response, which is assembled from items that are already encoded. */
  public record PollResult(
      long revision, List<BatchPollService.ChangedItem> changed, boolean more) {}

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
  @Performs(Action.BROWSE)
  @Accepts({ApiHeader.PREFER, ApiHeader.CLIENT_NAME, ApiHeader.CLIENT_LABELS})
  @RequestBody(
      required = true,
      content =
          @Content(mediaType = HttpResult.JSON, schema = @Schema(implementation = PollBody.class)))
  @Produces(HttpResult.JSON)
  @APIResponseSchema(PollResult.class)
  public Uni<HttpResult> poll(@BeanParam ReadParams read) {
    Call call = call();
    RoutingContext context = context();
    ReadOptions options =
        read.options().waitingFor(List.of(), Duration.ofSeconds(Headers.waitSeconds(context())));
    // Reads the body here: a method parameter would stay in memory for as long as the poll waits.
    return ReleasingFlatten.flatten(
            Bodies.json(context, PollBody.class, RequestLimits.POLL_BODY_BYTES_MAX)
                .flatMap(body -> prepare(call, body, options))
                .invoke(() -> BodyBudget.release(context)))
        .flatMap(
            result ->
                Workers.run(result.large(), () -> HttpResult.from(result, PollResource::encode)));
  }

  private Uni<Uni<Versioned<Batch<byte[]>>>> prepare(
      Call call, PollBody body, ReadOptions options) {
    boolean large = body.items() != null && body.items().size() > RequestLimits.PAGE_ITEMS_DEFAULT;
    return Workers.run(large, body::revisionsByPath)
        .map(
            knownRevisions ->
                polls.await(
                    call,
                    knownRevisions,
                    Objects.requireNonNullElse(body.content(), false),
                    options.atLeast(body.minRevision()),
                    CachingRenderer.json(cache)));
  }

  private static HttpResult encode(HttpResult head, Batch<byte[]> batch) {
    Buffer json = Buffer.buffer("{\"revision\":" + head.revision() + ",\"changed\":[");
    String separator = "";
    for (byte[] item : batch.changed()) {
      json.appendString(separator).appendBytes(item);
      separator = ",";
    }
    return head.withBody(HttpResult.JSON, json.appendString("],\"more\":" + batch.more() + "}\n"));
  }
}

package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.participant;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.timeout;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Queues;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.QueueService;
import dev.muster.service.coordination.QueueService.ItemAdded;
import dev.muster.service.coordination.QueueService.ItemReturned;
import dev.muster.service.coordination.QueueService.ItemTaken;
import dev.muster.service.coordination.QueueService.QueueDetail;
import dev.muster.service.coordination.QueueService.QueuePage;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.HttpHeaders;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/queues")
@Tag(name = "Coordination")
@Produces(HttpResult.JSON)
public class QueuesResource {
  private final QueueService queues;

  QueuesResource(QueueService queues) {
    this.queues = queues;
  }

  public record QueuePath(@RestPath String namespace, @RestPath String queue) {
    PrimitiveKey key() {
      return Queues.key(NamespaceChecks.requireName(namespace), queue);
    }
  }

  @GET
  @Operation(operationId = "listQueues", summary = "Lists non-empty queues (supports long polling)")
  public Uni<Versioned<QueuePage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return queues.list(call(), namespace, page.cursor(), poll.strictOptions());
  }

  @GET
  @Path("/{queue}")
  @Operation(
      operationId = "getQueue",
      summary = "Lists a queue's items and their holders, oldest first (supports long polling)")
  public Uni<Versioned<QueueDetail>> get(
      @BeanParam QueuePath path, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return queues.get(call(), path.key(), page.cursor(), poll.strictOptions());
  }

  @POST
  @Path("/{queue}/items")
  @Operation(operationId = "addItem", summary = "Appends an item to a queue")
  @Performs(Action.QUEUE_CREATE)
  @Accepts(ApiHeader.FENCE)
  @RawBody({"application/octet-stream", "*/*"})
  @APIResponseSchema(value = ItemAdded.class, responseCode = "201")
  public Uni<Versioned<ItemAdded>> add(@BeanParam QueuePath path) {
    Call call = call();
    PrimitiveKey key = path.key();
    String type = MediaTypes.ofBody(Headers.single(context(), HttpHeaders.CONTENT_TYPE));
    return Bodies.bytes(context(), CoordinationLimits.QUEUE_ITEM_BYTES_MAX)
        .flatMap(bytes -> queues.add(call, key, Bytes.wrap(bytes), type));
  }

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
  @Performs(Action.QUEUE_PUT)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH, ApiHeader.PREFER})
  public Uni<Versioned<ItemTaken>> take(@BeanParam QueuePath path, @RestPath String session) {
    return queues.take(call(), path.key(), participant(session), timeout());
  }

  @DELETE
  @Path("/{queue}/consumers/{session}")
  @Operation(
      operationId = "acknowledgeItem",
      summary = "Acknowledges or requeues the item that a session holds")
  @Performs(Action.QUEUE_DELETE)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH})
  @Statuses(412)
  public Uni<Versioned<ItemReturned>> acknowledge(
      @BeanParam QueuePath path,
      @RestPath String session,
      @Parameter(description = "The token returned with the item", required = true) @RestQuery
          @Nullable Long token,
      @Parameter(description = "Returns the item to its original position instead of removing it")
          @RestQuery
          boolean requeue) {
    if (token == null) {
      throw MusterException.invalidParameter(
          "token", "is required. Send the token returned with the item");
    }
    return queues.acknowledge(call(), path.key(), participant(session), token, requeue);
  }
}

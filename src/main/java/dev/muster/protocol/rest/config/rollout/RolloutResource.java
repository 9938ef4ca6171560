package dev.muster.protocol.rest.config.rollout;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;
import static java.util.Objects.requireNonNullElse;

import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.AllowParam;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.config.CharsetParam;
import dev.muster.protocol.rest.config.ItemChanges;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWritten;
import dev.muster.service.config.JoinedLines;
import dev.muster.service.config.rollout.RolloutService;
import dev.muster.service.config.rollout.RolloutService.RolloutDetail;
import dev.muster.service.config.rollout.RolloutService.RolloutPage;
import dev.muster.service.config.rollout.RolloutSpec;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/rollouts")
@Tag(name = "Configuration")
public class RolloutResource {
  private final RolloutService rollouts;
  private final JoinedLines joinedLines;

  RolloutResource(RolloutService rollouts, JoinedLines joinedLines) {
    this.rollouts = rollouts;
    this.joinedLines = joinedLines;
  }

  @GET
  @Operation(operationId = "listRollouts", summary = "List or long-poll rollouts")
  public Uni<Versioned<RolloutPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return rollouts.list(call(), namespace, page.cursor(), poll.options());
  }

  @GET
  @Path("/{item:.+}")
  @Operation(
      operationId = "getRollout",
      summary = "Get or long-poll an item's rollout",
      description = "To test targeting, describe a client with `client`, `address` and `labels`.")
  public Uni<Versioned<RolloutDetail>> get(
      @BeanParam ItemPath path,
      @Parameter(description = "The client's name") @RestQuery @Nullable String client,
      @Parameter(description = "The client's IP address") @RestQuery @Nullable String address,
      @Parameter(description = "The client's labels, for example `zone=eu,version=2.1`") @RestQuery
          @Nullable String labels,
      @BeanParam PollParams poll) {
    Recipient testClient =
        client == null && address == null && labels == null
            ? null
            : new Recipient(
                client,
                requireNonNullElse(address, ""),
                ClientHeaders.labelsParameter(requireNonNullElse(labels, "")));
    return rollouts.get(call(), path.key(), testClient, poll.options());
  }

  @PUT
  @Path("/{item:.+}")
  @Operation(
      operationId = "putRollout",
      summary = "Start a canary rollout of new content, or replace its content",
      description =
          "The item cannot be changed until the rollout is published or aborted. `If-Match`"
              + " and `If-None-Match` apply to the rollout.")
  @Performs(Action.ROLLOUT_PUT)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @RawBody
  @Statuses({201, 422})
  public Uni<Versioned<ItemWritten>> put(
      @BeanParam ItemPath path,
      @Parameter(description = "The revision that the item must have") @RestQuery @Min(1) long base,
      @BeanParam CharsetParam charset,
      @BeanParam RolloutParams params,
      @BeanParam AllowParam allow,
      @BeanParam Attribution attribution) {
    Call call = attribution.call();
    WriteOptions options = allow.options();
    ItemKey key = path.key();
    RolloutSpec spec = params.toSpec();
    Precondition precondition = precondition();
    return ItemChanges.wholeFile(call, key, charset, joinedLines)
        .flatMap(content -> rollouts.put(call, key, content, spec, base, precondition, options));
  }

  @POST
  @Path("/{item:.+}")
  @Operation(
      operationId = "changeRollout",
      summary = "Update or publish a rollout",
      description = "Omitted parameters keep their values.")
  @Performs(
      value = Action.ROLLOUT_CHANGE,
      unless = @Variant(query = "promote", action = Action.ROLLOUT_PROMOTE))
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  @Statuses(422)
  public Uni<Versioned<ItemWritten>> change(
      @BeanParam ItemPath path,
      @Parameter(description = "Publishes the content as a release") @RestQuery boolean promote,
      @BeanParam RolloutParams params,
      @BeanParam AllowParam allow,
      @BeanParam Attribution attribution) {
    RolloutSpec spec = params.toSpec();
    if (promote && !spec.isEmpty()) {
      throw MusterException.invalidParameter(
          "promote", "publishes to all clients and cannot be combined with targeting parameters");
    }
    return promote
        ? rollouts.promote(attribution.call(), path.key(), precondition(), allow.options())
        : rollouts.update(attribution.call(), path.key(), spec, precondition());
  }

  @DELETE
  @Path("/{item:.+}")
  @Operation(
      operationId = "dropRollout",
      summary = "Abort a rollout and return all clients to the published content")
  @Performs(Action.ROLLOUT_DELETE)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  public Uni<Versioned<Deleted>> abort(@BeanParam ItemPath path) {
    return rollouts.abort(call(), path.key(), precondition());
  }
}

package dev.muster.protocol.rest.discovery.bridge;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.service.BridgePreviewService;
import dev.muster.bridge.service.BridgePreviewService.BridgePreview;
import dev.muster.bridge.service.BridgeService;
import dev.muster.bridge.service.BridgeService.BridgeSyncStarted;
import dev.muster.bridge.service.BridgeView;
import dev.muster.bridge.service.BridgeView.BridgeList;
import dev.muster.bridge.service.FailoverService;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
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

@Path("/api/v1/namespaces/{namespace}/bridges")
@Tag(name = "Namespaces")
public class BridgesResource {
  private final BridgeService bridges;
  private final BridgePreviewService previews;
  private final FailoverService failovers;

  BridgesResource(BridgeService bridges, BridgePreviewService previews, FailoverService failovers) {
    this.failovers = failovers;
    this.bridges = bridges;
    this.previews = previews;
  }

  public record BridgePath(@RestPath String namespace, @RestPath String bridge) {
    BridgeKey key() {
      return new BridgeKey(namespace, bridge);
    }
  }

  @GET
  @Operation(operationId = "listBridges", summary = "List a namespace's bridges")
  public Uni<Versioned<BridgeList>> list(@RestPath String namespace, @BeanParam ReadParams read) {
    return bridges.list(call(), namespace, read.options());
  }

  @GET
  @Path("/{bridge}")
  @Operation(operationId = "getBridge", summary = "Get a bridge and its status")
  public Uni<Versioned<BridgeView>> get(@BeanParam BridgePath path, @BeanParam ReadParams read) {
    return bridges.get(call(), path.key(), read.options());
  }

  @GET
  @Path("/{bridge}/failover")
  @Operation(
      operationId = "checkFailover",
      summary = "List what a standby would lack after a cut-over",
      description = "To make it the primary, store the bridge without `config`.")
  public Uni<Versioned<FailoverService.FailoverCheck>> checkFailover(
      @BeanParam BridgePath path, @BeanParam ReadParams read) {
    return failovers.check(call(), path.key(), read.options());
  }

  @PUT
  @Path("/{bridge}")
  @Operation(
      operationId = "putBridge",
      summary = "Link a namespace to another registry or region",
      description =
          "Stores the bridge even if the server fails. The response waits up to "
              + BridgeService.WAIT_SECONDS
              + " seconds for the first result, which is in `status`.")
  @Performs(Action.BRIDGE_PUT)
  @Statuses(201)
  public Uni<Versioned<BridgeView>> put(@BeanParam BridgePath path, BridgeBody body) {
    return bridges.put(call(), path.key(), body.toSettings(), body.credential());
  }

  @POST
  @Path("/{bridge}/preview")
  @Operation(
      operationId = "previewBridge",
      summary = "Preview a bridge",
      description =
          "Reads the other server with these settings, and changes nothing. Fails if it cannot be"
              + " read. The namespace need not exist.")
  @Performs(Action.BRIDGE_PREVIEW)
  public Uni<Versioned<BridgePreview>> preview(
      @BeanParam BridgePath path,
      @Parameter(description = "Plans a forced sync") @RestQuery boolean force,
      BridgeBody body) {
    return previews.preview(call(), path.key(), body.toSettings(), body.credential(), force);
  }

  @POST
  @Path("/{bridge}/sync")
  @Operation(
      operationId = "syncBridge",
      summary = "Sync a bridge's configuration now",
      description =
          "Responds with 202. `status.config.state` is `syncing` until the sync has ended.")
  @Performs(Action.BRIDGE_SYNC)
  @Statuses(202)
  public Uni<Versioned<BridgeSyncStarted>> sync(
      @BeanParam BridgePath path,
      @Parameter(description = "Overwrites the edits made on Muster, and confirms a mass deletion")
          @RestQuery
          boolean force) {
    return bridges.sync(call(), path.key(), force);
  }

  @DELETE
  @Path("/{bridge}")
  @Operation(
      operationId = "deleteBridge",
      summary = "Delete a bridge and its copies on both sides",
      description =
          "202 means that some copies remain. The bridge has the state `deleting` until they are"
              + " removed.")
  @Performs(Action.BRIDGE_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  @Statuses(202)
  public Uni<Versioned<Deleted>> delete(
      @BeanParam BridgePath path,
      @Parameter(description = "Leaves the copies in the other registry, which may be gone")
          @RestQuery
          boolean force) {
    return bridges.delete(call(), path.key(), force, precondition());
  }
}

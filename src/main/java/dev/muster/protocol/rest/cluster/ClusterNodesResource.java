package dev.muster.protocol.rest.cluster;

import dev.muster.ledger.ClusterNodes;
import dev.muster.ledger.Disk;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.NodeFigures;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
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

/** How each node of the cluster does, by its own account. */
@Path("/api/v1/cluster/nodes")
@Tag(name = "Cluster")
@Produces(MediaType.APPLICATION_JSON)
public class ClusterNodesResource {
  private static final String DIGEST = "digest";

  private final Ledger ledger;
  private final ClusterNodes nodes;

  ClusterNodesResource(Ledger ledger, ClusterNodes nodes) {
    this.ledger = ledger;
    this.nodes = nodes;
  }

  /** The SHA-256 of a node's state at a position of the log. */
  public record NodeDigest(long applied, String sha256) {
    static @Nullable NodeDigest of(NodeFigures.@Nullable Digest digest) {
      return digest == null ? null : new NodeDigest(digest.applied(), digest.sha256());
    }
  }

  /**
   * A node.
   *
   * @param lag positions of the log that the leader has committed and this node not applied; absent
   *     if the leader did not answer
   */
  public record NodeShown(
      String name,
      String version,
      long startedMillis,
      boolean ready,
      long appliedPosition,
      @Nullable Long lag,
      long logBytes,
      long snapshotBytes,
      @Nullable Long diskBytes,
      @Nullable Long diskFreeBytes,
      @Nullable NodeDigest digest) {
    static NodeShown of(String name, NodeFigures node, @Nullable Long lag) {
      Disk disk = node.disk();
      return new NodeShown(
          name,
          node.version(),
          node.startedMillis(),
          node.ready(),
          node.appliedPosition(),
          lag,
          node.logBytes(),
          node.snapshotBytes(),
          disk == null ? null : disk.bytes(),
          disk == null ? null : disk.freeBytes(),
          NodeDigest.of(node.digest()));
    }
  }

  /** All of them. */
  public record NodesShown(List<NodeShown> nodes, Set<String> silentNodes) {}

  @GET
  @Operation(
      operationId = "clusterNodes",
      summary = "Returns the status of every node",
      description =
          "A node that does not respond within 2 s (30 s with `digest`) is reported as silent.")
  @Parameter(
      name = DIGEST,
      in = ParameterIn.QUERY,
      description =
          "Includes a digest of each node's state, which requires reading all of it. Nodes at"
              + " the same `applied` position must have the same digest",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description =
          "The status of each responding node, sorted by name, and the names of the others",
      content = @Content(schema = @Schema(implementation = NodesShown.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    boolean withDigest = Query.of(context, Set.of(DIGEST)).flag(DIGEST);
    return Uni.createFrom()
        .completionStage(() -> nodes.ask(withDigest))
        .map(found -> HttpResult.of(200, ledger.local()).withJson(shown(found)));
  }

  private static NodesShown shown(ClusterNodes.Found found) {
    return new NodesShown(
        found.byNode().entrySet().stream()
            .map(node -> NodeShown.of(node.getKey(), node.getValue(), found.lag(node.getValue())))
            .toList(),
        found.silent());
  }
}

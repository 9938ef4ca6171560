package dev.muster.protocol.rest.cluster;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.access.ratelimit.ClusterSettings;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ClusterService;
import dev.muster.service.cluster.ClusterService.ClusterDigest;
import dev.muster.service.cluster.ClusterService.ClusterMemberList;
import dev.muster.service.cluster.ClusterService.ClusterNodeList;
import dev.muster.service.cluster.ClusterService.ClusterStatus;
import dev.muster.service.cluster.ClusterSettingsService;
import dev.muster.service.cluster.ClusterSettingsService.ClusterSettingsInfo;
import dev.muster.service.cluster.ClusterSettingsService.RequestsPerSecond;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/cluster")
@Tag(name = "Cluster")
public class ClusterResource {
  private final ClusterService cluster;
  private final ClusterSettingsService settings;

  ClusterResource(ClusterService cluster, ClusterSettingsService settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  /** The cluster settings to change. Omitted settings keep their values. */
  @Schema(minProperties = 1)
  public record SettingsBody(
      @Schema(
              minimum = "" + Limits.DATA_BUDGET_BYTES_MIN,
              maximum = "" + Limits.DATA_BUDGET_BYTES_MAX)
          @Nullable Long dataBudgetBytes,
      @Nullable RequestsPerSecond requestsPerSecond) {
    ClusterSettings.Update toUpdate() {
      if (dataBudgetBytes == null && requestsPerSecond == null) {
        throw new MusterException(
                ErrorCode.MISSING_FIELD, "Send 'dataBudgetBytes', 'requestsPerSecond', or both.")
            .with("field", "dataBudgetBytes");
      }
      return new ClusterSettings.Update(
          dataBudgetBytes, requestsPerSecond == null ? Map.of() : requestsPerSecond.toMap());
    }
  }

  @GET
  @Operation(
      operationId = "clusterStatus",
      summary = "Read the leader, members, log positions and sizes")
  public Uni<Versioned<ClusterStatus>> status(@BeanParam ReadParams read) {
    return cluster.status(call(), read.options());
  }

  @GET
  @Path("/members")
  @Operation(operationId = "clusterMembers", summary = "List the members of the cluster")
  public Uni<Versioned<ClusterMemberList>> members() {
    return cluster.members(call());
  }

  @GET
  @Path("/nodes")
  @Operation(
      operationId = "clusterNodes",
      summary = "Read the status of every node",
      description =
          "A node that does not respond within 2 s (30 s with `digest`) is reported as silent.")
  public Uni<Versioned<ClusterNodeList>> nodes(
      @Parameter(
              description =
                  "Includes a digest of each node's state, which requires reading all of it. Nodes"
                      + " at the same `applied` position must have the same digest")
          @RestQuery
          boolean digest) {
    return cluster.nodes(call(), digest);
  }

  @GET
  @Path("/digest")
  @Operation(
      operationId = "clusterDigest",
      summary = "Hash this node's state, for comparing nodes at the same `applied` position")
  public Uni<Versioned<ClusterDigest>> digest(@BeanParam ReadParams read) {
    return cluster.digest(call(), read.options());
  }

  @GET
  @Path("/settings")
  @Operation(operationId = "clusterSettings", summary = "Read the cluster settings")
  public Uni<Versioned<ClusterSettingsInfo>> settings(@BeanParam ReadParams read) {
    return settings.get(call(), read.options());
  }

  @PUT
  @Path("/settings")
  @Operation(operationId = "setClusterSettings", summary = "Set the storage quota and rate limits")
  @Performs(Action.SETTINGS_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  public Uni<Versioned<ClusterSettingsInfo>> setSettings(SettingsBody body) {
    return settings.update(call(), body.toUpdate(), precondition());
  }
}

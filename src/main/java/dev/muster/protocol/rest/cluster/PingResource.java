package dev.muster.protocol.rest.cluster;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.service.Versioned;
import dev.muster.service.cluster.ClusterService;
import dev.muster.service.cluster.ClusterService.Pong;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

@Path("/api/v1/ping")
@Tag(name = "Ping")
public class PingResource {
  private final ClusterService cluster;

  PingResource(ClusterService cluster) {
    this.cluster = cluster;
  }

  @GET
  @Operation(operationId = "ping", summary = "Check that the API is reachable")
  public Uni<Versioned<Pong>> ping() {
    return cluster.ping(call());
  }
}

package dev.muster.protocol.rest.config.rollout;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.config.rollout.PrometheusService;
import dev.muster.service.config.rollout.PrometheusService.PrometheusBody;
import dev.muster.service.config.rollout.PrometheusService.PrometheusConnection;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

@Path("/api/v1/namespaces/{namespace}/prometheus")
@Tag(name = "Configuration")
public class PrometheusResource {
  private final PrometheusService prometheus;

  PrometheusResource(PrometheusService prometheus) {
    this.prometheus = prometheus;
  }

  @GET
  @Operation(operationId = "getPrometheus", summary = "Get the connection of metric checks")
  public Uni<Versioned<PrometheusConnection>> get(
      @RestPath String namespace, @BeanParam ReadParams read) {
    return prometheus.get(call(), namespace, read.options());
  }

  @PUT
  @Operation(operationId = "putPrometheus", summary = "Set the connection of metric checks")
  @Performs(Action.PROMETHEUS_PUT)
  public Uni<Versioned<PrometheusConnection>> put(@RestPath String namespace, PrometheusBody body) {
    return prometheus.put(call(), namespace, body);
  }

  @DELETE
  @Operation(operationId = "deletePrometheus", summary = "Remove the connection of metric checks")
  @Performs(Action.PROMETHEUS_DELETE)
  public Uni<Versioned<Deleted>> delete(@RestPath String namespace) {
    return prometheus.delete(call(), namespace);
  }
}

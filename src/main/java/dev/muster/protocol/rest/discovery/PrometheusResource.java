package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Selection;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.service.RequestLimits;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceSet;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.Views;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Serves Prometheus HTTP service discovery. Unhealthy instances are included by default. */
@Path("/api/v1/prometheus/sd")
@Tag(name = "Services")
public class PrometheusResource {
  private final CatalogService catalog;
  private final Views views;

  PrometheusResource(CatalogService catalog, Views views) {
    this.catalog = catalog;
    this.views = views;
  }

  @GET
  @Operation(
      operationId = "prometheusTargets",
      summary = "List instances as Prometheus http_sd targets")
  @Produces(HttpResult.JSON)
  @APIResponseSchema(PrometheusTarget[].class)
  public Uni<HttpResult> list(
      @Parameter(description = "Filters by namespace") @RestQuery @Nullable String namespace,
      @Parameter(description = "Filters by service. Requires `namespace`") @RestQuery
          @Nullable String service,
      @BeanParam InstanceFilter filter,
      @BeanParam PollParams poll) {
    Selection selection = filter.selection(Failover.OWN);
    var json =
        new SharedJson<ServiceSet>(
            views, "prometheus?" + poll.normalizedQuery(), all -> encode(all, selection));
    return catalog
        .services(call(), namespace, service, poll.options(), json)
        .map(SharedJson::respond);
  }

  private static byte[] encode(ServiceSet all, Selection selection) {
    var out = new ByteArrayOutputStream();
    out.write('[');
    int scanned = 0;
    String format = "prometheus " + Optional.ofNullable(selection.port());
    for (ServiceView service : all.services()) {
      scanned += service.size();
      checkLimit(scanned, RequestLimits.PROMETHEUS_INSTANCES_MAX, "instances");
      for (InstanceView instance : service.select(selection).toList()) {
        byte[] target =
            InstanceParts.encoded(
                instance, format, () -> encode(service, instance, selection.port()));
        if (target.length == 0) {
          continue;
        }
        if (out.size() > 1) {
          out.write(',');
        }
        out.writeBytes(target);
        checkLimit(out.size(), RequestLimits.PROMETHEUS_BYTES_MAX, "bytes");
      }
    }
    out.write(']');
    return out.toByteArray();
  }

  private static byte[] encode(ServiceView service, InstanceView instance, @Nullable String port) {
    var target = PrometheusTarget.of(service, instance, port);
    return target == null ? new byte[0] : Json.encode(target);
  }

  private static void checkLimit(int value, int max, String unit) {
    if (value > max) {
      throw new MusterException(
              ErrorCode.LIMIT_EXCEEDED,
              "The target list would exceed %d %s. Filter it by 'namespace' and 'service'."
                  .formatted(max, unit))
          .with("limit", "prometheus." + unit)
          .with("max", max);
    }
  }
}

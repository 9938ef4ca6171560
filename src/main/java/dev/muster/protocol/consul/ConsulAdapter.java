package dev.muster.protocol.consul;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.HttpAdapter;
import io.quarkus.arc.All;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;

/** Serves Consul's HTTP API at {@code /v1}. */
@Singleton
public class ConsulAdapter extends HttpAdapter {
  private static final String DEFAULT_NAMESPACE = "default";

  private final String datacenter;
  private final RefusedRegistrationLog refusals;

  ConsulAdapter(
      ConsulConfig config,
      Support support,
      RefusedRegistrationLog refusals,
      @All List<ConsulRoutes> groups) {
    super("consul", "/v1/", config, support);
    this.datacenter = config.datacenter();
    this.refusals = refusals;
    groups.forEach(group -> group.addTo(routes));
  }

  /** Returns a plain text response, which is Consul's error format. */
  public static HttpResult text(int status, String message) {
    return HttpResult.of(status).withBody("text/plain; charset=utf-8", Buffer.buffer(message));
  }

  @Override
  protected String token(Exchange exchange) {
    return exchange.parameter("token", exchange.header("X-Consul-Token")).trim();
  }

  @Override
  protected String namespace(Exchange exchange) {
    if (!exchange.parameter("dc", datacenter).equalsIgnoreCase(datacenter)) {
      throw new MusterException(
              ErrorCode.INVALID_PARAMETER,
              "No path to datacenter: muster.consul.datacenter is '" + datacenter + "'.")
          .withStatus(500);
    }
    for (String parameter : List.of("peer", "sameness-group")) {
      if (!exchange.parameter(parameter, "").isEmpty()) {
        throw MusterException.invalidParameter(parameter, "is not supported: Muster has no peers");
      }
    }
    String partition = exchange.parameter("partition", exchange.header("X-Consul-Partition"));
    if (!partition.isEmpty() && !partition.equals(DEFAULT_NAMESPACE)) {
      throw MusterException.invalidParameter(
          "partition", "must be default: Muster has no other partitions");
    }
    String selected = exchange.parameter("ns", exchange.header("X-Consul-Namespace"));
    return selected.isEmpty() || selected.equals(DEFAULT_NAMESPACE)
        ? exchange.namespace()
        : selected;
  }

  /** Uses the statuses and phrases by which Consul's clients classify errors. */
  @Override
  protected HttpResult encode(RoutingContext context, MusterException error) {
    var request = context.request();
    var peer = request.remoteAddress();
    String address = peer == null ? "" : String.valueOf(peer.hostAddress());
    refusals.report(String.valueOf(request.path()), address, error);
    return switch (error.code()) {
      case INVALID_TOKEN -> text(403, "ACL not found: " + error.detail());
      case TOKEN_NEEDED, NOT_ALLOWED -> text(403, "Permission denied: " + error.detail());
      // The Go client retries only a 500.
      case UNAVAILABLE, REVISION_NOT_REACHED, CONTENTION -> text(500, error.detail());
      // A 404 would be taken for a missing key.
      case UNKNOWN_NAMESPACE -> text(400, error.detail());
      // OpenTofu and Terraform split a state into chunks only if the error has this prefix.
      default ->
          text(
              error.status(),
              (error.status() == 413 ? "Request too large: " : "") + error.detail());
    };
  }
}

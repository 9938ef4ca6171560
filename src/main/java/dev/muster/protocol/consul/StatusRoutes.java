package dev.muster.protocol.consul;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.cluster.PeerService;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.function.Function;

/** The endpoints under {@code /v1/status}. */
@Singleton
class StatusRoutes implements ConsulRoutes {
  private final PeerService peers;

  StatusRoutes(PeerService peers) {
    this.peers = peers;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .get(
            "status/leader",
            Action.BROWSE,
            exchange -> respond(exchange, PeerService.Voters::leader))
        .get("status/peers", Action.BROWSE, exchange -> respond(exchange, PeerService.Voters::all));
  }

  private Uni<HttpResult> respond(Exchange exchange, Function<PeerService.Voters, Object> field) {
    return ConsulServers.voters(peers, exchange).map(voters -> ConsulJson.ok(field.apply(voters)));
  }
}

package dev.muster.protocol.consul;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.cluster.PeerService;
import io.netty.util.NetUtil;
import io.smallrye.mutiny.Uni;
import io.vertx.core.net.SocketAddress;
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
    SocketAddress local = exchange.context().request().localAddress();
    return peers
        .voters(exchange.call(), NetUtil.toSocketAddressString(local.hostAddress(), local.port()))
        .map(voters -> ConsulJson.ok(field.apply(voters.get())));
  }
}

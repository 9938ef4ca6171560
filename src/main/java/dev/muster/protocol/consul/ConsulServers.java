package dev.muster.protocol.consul;

import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.PeerService;
import io.netty.util.NetUtil;
import io.smallrye.mutiny.Uni;
import io.vertx.core.net.SocketAddress;

/** Presents the cluster's voters as Consul's servers. */
public final class ConsulServers {
  private ConsulServers() {}

  /** Returns the voters. A single node has the address at which the client reached it. */
  public static Uni<PeerService.Voters> voters(PeerService peers, Exchange exchange) {
    SocketAddress local = exchange.context().request().localAddress();
    return peers
        .voters(exchange.call(), NetUtil.toSocketAddressString(local.hostAddress(), local.port()))
        .map(Versioned::get);
  }

  /** Returns the host of a voter's {@code host:port}, without the brackets of an IPv6 address. */
  public static String host(String address) {
    return address.replaceAll("^\\[|]?:\\d+$", "");
  }
}

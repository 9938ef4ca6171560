package dev.muster.client.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.internal.transport.ServerAddresses.Route;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerAddressesTest {
  @Test
  void prefersAnAddressOnlyWhileTheNameHasIt() {
    URI server = URI.create("https://first-down.test/muster");
    Route first = new Route(new InetSocketAddress("127.0.0.2", 443), true);
    Route second = new Route(new InetSocketAddress("127.0.0.1", 443), false);
    ServerAddresses addresses = new ServerAddresses();
    addresses.prefer(server, first);
    addresses.leave(server, first);
    assertEquals(List.of(second, first), addresses.resolve(server));
    addresses.prefer(server, second);
    assertEquals(List.of(second, first), addresses.resolve(server));
    addresses.prefer(server, new Route(new InetSocketAddress("127.0.0.3", 443), false));
    assertEquals(List.of(first, second), addresses.resolve(server));
  }
}

package dev.muster.client.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.internal.transport.ServerAddresses.Route;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerAddressesTest {
  @Test
  void prefersAnAddressOnlyWhileTheNameHasIt() throws Exception {
    URI server = URI.create("https://first-down.test/muster");
    Route first = route(2, true);
    Route second = route(1, false);
    ServerAddresses addresses = new ServerAddresses();
    addresses.prefer(server, first);
    addresses.leave(server, first);
    assertEquals(List.of(second, first), addresses.resolve(server));
    addresses.prefer(server, second);
    assertEquals(List.of(second, first), addresses.resolve(server));
    addresses.prefer(server, route(3, false));
    assertEquals(List.of(first, second), addresses.resolve(server));
  }

  private static Route route(int host, boolean isDefault) throws Exception {
    InetAddress address = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
    return new Route(new InetSocketAddress(address, 443), isDefault);
  }
}
